// SPDX-License-Identifier: Apache-2.0
import { useState } from "react";
import type { Topic } from "weir-api";

import { call } from "../../api/client";
import { NONE, count, idOf, plural } from "../../text/format";
import { parseCount } from "../../text/parse";
import { operands, weir } from "../../text/shell";
import { ActionDialog } from "../../ui/actions";
import { TextField } from "../../ui/controls";
import { Details } from "../../ui/layout";
import { href, navigate } from "../../ui/location";
import { Notice } from "../../ui/states";
import { topicSize } from "../tiering/bucketParts";

interface TopicDialogProps {
  topic: Topic;
  onClose: () => void;
}

export function AddPartitionsDialog({ topic, onClose }: TopicDialogProps): JSX.Element {
  const [typed, setTyped] = useState(String(topic.partition_count + 1));
  const total = parseCount(typed) ?? 0;
  const added = total - topic.partition_count;
  const request = { name: topic.name, partition_count: total };
  return (
    <ActionDialog
      title="Add partitions"
      submitLabel="Add partitions"
      onClose={onClose}
      isReady={added > 0}
      command={weir("topic", "add-partitions", operands(idOf(topic.name), total || "COUNT"))}
      preview={async (signal) => {
        await call("Topics/AddPartitions", { ...request, validate_only: true }, signal);
        return (
          <Notice tone="warning">
            This adds {plural(added, "partition")}, which cannot be removed again. New records may
            go to a different partition than earlier records with the same key.
          </Notice>
        );
      }}
      submit={async () => {
        await call("Topics/AddPartitions", request);
        return `Added ${plural(added, "partition")}`;
      }}
    >
      <TextField
        label="Total partitions"
        inputMode="numeric"
        hint={`The topic has ${count(topic.partition_count)} now.`}
        error={added <= 0 && `Enter a whole number above ${count(topic.partition_count)}.`}
        value={typed}
        onChange={setTyped}
      />
    </ActionDialog>
  );
}

const INTERNAL_LOSSES = new Map([
  ["__consumer_offsets", "Every consumer group loses its offsets."],
  ["__transaction_state", "Every open transaction is left hanging."],
]);

async function previewDeletion(topic: Topic, signal: AbortSignal): Promise<JSX.Element> {
  const name = idOf(topic.name);
  await call("Topics/DeleteTopic", { name: topic.name, validate_only: true }, signal);
  // A topic can be deleted even if these figures are unavailable.
  const [statistics, consumers] = await Promise.all([
    call("Statistics/ListTopicStatistics", { topic: name }, signal).catch(() => undefined),
    call("Statistics/ListGroupStatistics", { topic: name, page_size: 1 }, signal).catch(
      () => undefined,
    ),
  ]);
  const figures = statistics?.topics[0];
  return (
    <>
      <Notice tone="warning">
        All records and settings of <strong>{name}</strong> will be deleted permanently.{" "}
        {INTERNAL_LOSSES.get(name)}
        {figures && figures.in_bytes_per_second !== "0" && " Producers have written to it lately."}
      </Notice>
      <Details
        items={{
          Partitions: count(topic.partition_count),
          Size: figures ? topicSize(figures) : NONE,
          "Consumer groups": consumers ? count(consumers.total_size) : NONE,
        }}
      />
    </>
  );
}

export function DeleteTopicDialog({ topic, onClose }: TopicDialogProps): JSX.Element {
  const name = idOf(topic.name);
  return (
    <ActionDialog
      title="Delete topic"
      submitLabel="Delete topic"
      isDestructive
      confirmation={name}
      onClose={onClose}
      command={weir("topic", "delete", operands(name))}
      preview={(signal) => previewDeletion(topic, signal)}
      submit={async () => {
        await call("Topics/DeleteTopic", { name: topic.name });
        navigate(href(["topics"]));
        return `Deleted topic ${name}`;
      }}
    />
  );
}
