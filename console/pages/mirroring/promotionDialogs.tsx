// SPDX-License-Identifier: Apache-2.0
// The two ways to make a mirror's topics writable: with the source, and without it.
import { useState } from "react";
import type { MirrorTopic } from "weir-api";

import { call } from "../../api/client";
import { count, duration, idOf, plural } from "../../text/format";
import { ActionDialog } from "../../ui/actions";
import { Notice } from "../../ui/states";
import type { Column } from "../../ui/Table";
import { AccountReport } from "./AccountReport";
import { PreviewTable, TopicsField, lagOf, topicCommand, wordsOf } from "./mirrorParts";
import type { MirrorDialogProps } from "./mirrorParts";

const FINISHES = "The mirror is then finished, and takes up no new topics.";

const COLUMNS: Column<MirrorTopic>[] = [
  { title: "Topic", cell: ({ topic }) => topic },
  { title: "Lag", isNumeric: true, cell: lagOf },
  { title: "Lag in time", isNumeric: true, cell: ({ lag_ms }) => duration(lag_ms) },
  { title: "Open transactions", isNumeric: true, cell: (topic) => count(topic.open_transactions) },
];

function sumOf(topics: MirrorTopic[], of: (topic: MirrorTopic) => string | number): bigint {
  return topics.reduce((sum, topic) => sum + BigInt(of(topic)), 0n);
}

function TopicTable({ topics }: { topics: MirrorTopic[] }): JSX.Element {
  const byLag = [...topics].sort((a, b) => Number(BigInt(b.lag) - BigInt(a.lag)));
  return <PreviewTable label="Topics" columns={COLUMNS} rows={byLag} rowKey={(row) => row.topic} />;
}

export function PromoteDialog({ mirror, topic = "", onClose }: MirrorDialogProps): JSX.Element {
  const [typed, setTyped] = useState(topic);
  const request = { name: mirror.name, topics: wordsOf(typed) };
  return (
    <ActionDialog
      isWide
      title="Promote topics"
      submitLabel="Promote topics"
      command={topicCommand("promote", mirror, request.topics)}
      preview={async (signal) => {
        const dryRun = { ...request, validate_only: true };
        const { topics } = await call("Mirrors/PromoteMirror", dryRun, signal);
        const { account } = await call("Mirrors/AccountForMirror", request, signal);
        return (
          <>
            <p>
              Stop the producers and consumers of {plural(topics.length, "topic")} at the source
              first. Each topic becomes writable here when it has all of the source’s records, group
              offsets and schemas, and no transaction is open. Nothing is copied to it after that.{" "}
              {request.topics.length === 0 && FINISHES}
            </p>
            <TopicTable topics={topics} />
            <AccountReport account={account} />
          </>
        );
      }}
      submit={async () => {
        const { topics } = await call("Mirrors/PromoteMirror", request);
        return `Promoting ${plural(topics.length, "topic")}`;
      }}
      onClose={onClose}
    >
      <TopicsField value={typed} onChange={setTyped} />
    </ActionDialog>
  );
}

export function CancelPromotionDialog({ mirror, topic, onClose }: MirrorDialogProps): JSX.Element {
  const request = { name: mirror.name, topics: topic ? [topic] : [], cancel: true };
  return (
    <ActionDialog
      title="Cancel promotion"
      submitLabel="Keep mirroring"
      command={topicCommand("promote", mirror, request.topics, "--cancel")}
      preview={async (signal) => {
        const dryRun = { ...request, validate_only: true };
        const { topics } = await call("Mirrors/PromoteMirror", dryRun, signal);
        return `${plural(topics.length, "topic")} will stay read-only, and follow the source.`;
      }}
      submit={async () => {
        const { topics } = await call("Mirrors/PromoteMirror", request);
        return `Cancelled the promotion of ${plural(topics.length, "topic")}`;
      }}
      onClose={onClose}
    />
  );
}

function Loss({ topics }: { topics: MirrorTopic[] }): JSX.Element {
  const lag = sumOf(topics, (topic) => topic.lag);
  const unknown = sumOf(topics, (topic) => topic.unknown_partition_count);
  const open = sumOf(topics, (topic) => topic.open_transactions);
  const longestMs = topics.reduce((most, topic) => Math.max(most, Number(topic.lag_ms)), 0);
  return (
    <>
      {plural(topics.length, "topic")} will become writable at once, and may lack what the source
      received in the last {duration(longestMs)}. When it last responded, it was{" "}
      {plural(lag, "offset")} ahead.{" "}
      {topics.some((topic) => topic.never_caught_up) &&
        "The first copy is not known to be complete, so older records may be missing too. "}
      {unknown > 0 && `That leaves out ${plural(unknown, "partition")} whose lag is not known. `}
      {open > 0 && `${plural(open, "open transaction")} will be aborted. `}
    </>
  );
}

export function FailOverDialog({ mirror, topic = "", onClose }: MirrorDialogProps): JSX.Element {
  const [typed, setTyped] = useState(topic);
  const request = { name: mirror.name, topics: wordsOf(typed) };
  return (
    <ActionDialog
      isWide
      title="Fail over"
      submitLabel="Fail over"
      isDestructive
      confirmation={idOf(mirror.name)}
      command={topicCommand("failover", mirror, request.topics)}
      preview={async (signal) => {
        const dryRun = { ...request, validate_only: true };
        const { topics, account } = await call("Mirrors/FailOverMirror", dryRun, signal);
        return (
          <>
            <Notice tone="warning">
              <Loss topics={topics} />
              {request.topics.length === 0 && FINISHES}
            </Notice>
            <TopicTable topics={topics} />
            <AccountReport account={account} />
          </>
        );
      }}
      submit={async () => {
        const { topics } = await call("Mirrors/FailOverMirror", request);
        return `Failing over ${plural(topics.length, "topic")}`;
      }}
      onClose={onClose}
    >
      <p>A failover is for a source that is lost. If it still works, promote the topics instead.</p>
      <TopicsField value={typed} onChange={setTyped} />
    </ActionDialog>
  );
}
