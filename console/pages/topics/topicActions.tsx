// SPDX-License-Identifier: Apache-2.0
import { useState } from "react";
import type { Topic } from "weir-api";

import { count, idOf, plural } from "../../text/format";
import { parseCount } from "../../text/parse";
import { operands, weir } from "../../text/shell";
import { ActionDialog } from "../../ui/actions";
import { TextField } from "../../ui/controls";
import { href, navigate } from "../../ui/location";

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
      confirmation={idOf(topic.name)}
      command={weir("topic", "add-partitions", operands(idOf(topic.name), total || "COUNT"))}
      preview={async (dryRun) => {
        await dryRun("Topics/AddPartitions", request);
        return (
          <p>
            This adds {plural(added, "partition")}, which cannot be removed again. New records may
            go to a different partition than earlier records with the same key.
          </p>
        );
      }}
      submit={async (send) => {
        await send("Topics/AddPartitions", request);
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
      preview={async (dryRun) => {
        await dryRun("Topics/DeleteTopic", { name: topic.name });
        return null;
      }}
      submit={async (send) => {
        await send("Topics/DeleteTopic", { name: topic.name });
        navigate(href(["topics"]));
        return `Deleted topic ${name}`;
      }}
    />
  );
}
