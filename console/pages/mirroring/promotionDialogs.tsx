// SPDX-License-Identifier: Apache-2.0
// The two ways to make a mirror's topics writable: with the source, and without it.
import { useState } from "react";
import type { MirrorTopic } from "weir-api";

import { call } from "../../api/client";
import { count, duration, idOf, plural } from "../../text/format";
import { ActionDialog } from "../../ui/actions";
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
      preview={async (dryRun, signal) => {
        const { topics } = await dryRun("Mirrors/PromoteMirror", request);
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
      submit={async (send) => {
        const { topics } = await send("Mirrors/PromoteMirror", request);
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
      preview={async (dryRun) => {
        const { topics } = await dryRun("Mirrors/PromoteMirror", request);
        return `${plural(topics.length, "topic")} will stay read-only, and follow the source.`;
      }}
      submit={async (send) => {
        const { topics } = await send("Mirrors/PromoteMirror", request);
        return `Cancelled the promotion of ${plural(topics.length, "topic")}`;
      }}
      onClose={onClose}
    />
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
      preview={async (dryRun) => {
        const { topics, account } = await dryRun("Mirrors/FailOverMirror", request);
        return (
          <>
            <p>
              {plural(topics.length, "topic")} will become writable at once.{" "}
              {request.topics.length === 0 && FINISHES}
            </p>
            <TopicTable topics={topics} />
            <AccountReport account={account} />
          </>
        );
      }}
      submit={async (send) => {
        const { topics } = await send("Mirrors/FailOverMirror", request);
        return `Failing over ${plural(topics.length, "topic")}`;
      }}
      onClose={onClose}
    >
      <p>A failover is for a source that is lost. If it still works, promote the topics instead.</p>
      <TopicsField value={typed} onChange={setTyped} />
    </ActionDialog>
  );
}
