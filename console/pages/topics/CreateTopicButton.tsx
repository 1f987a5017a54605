// SPDX-License-Identifier: Apache-2.0
import { useState } from "react";

import { plural } from "../../text/format";
import { parseCount } from "../../text/parse";
import { operands, weir } from "../../text/shell";
import { ActionButton, ActionDialog } from "../../ui/actions";
import { SelectField, TextField } from "../../ui/controls";
import { href, navigate } from "../../ui/location";
import { parseSetting, readable } from "./settings";

const POLICIES = {
  "": "Cluster default",
  delete: "Delete old records",
  compact: "Compact by key",
  "compact,delete": "Compact and delete",
};

export function CreateTopicDialog({ onClose }: { onClose: () => void }): JSX.Element {
  const [typedName, setName] = useState("");
  const [typedPartitions, setPartitions] = useState("");
  const [typedReplicas, setReplicas] = useState("");
  const [typedRetention, setRetention] = useState("");
  const [policy, setPolicy] = useState<keyof typeof POLICIES>("");

  const topic = typedName.trim();
  const partitions = typedPartitions.trim() ? parseCount(typedPartitions) : 0;
  const replicas = typedReplicas.trim() ? parseCount(typedReplicas) : 0;
  const retention = typedRetention.trim() && parseSetting("retention.ms", typedRetention);
  const configs = [
    { key: "cleanup.policy", value: policy },
    { key: "retention.ms", value: retention },
  ].filter(({ value }) => value);
  const request = { topic, partition_count: partitions, replication_factor: replicas, configs };
  const command = weir(
    ["topic", "create"],
    partitions ? ["--partitions", partitions] : [],
    replicas ? ["--replicas", replicas] : [],
    configs.flatMap(({ key, value }) => ["--config", `${key}=${value}`]),
    // --config takes every word up to the next option or "--".
    configs.length > 0 && "--",
    operands(topic || "NAME"),
  );

  return (
    <ActionDialog
      title="Create a topic"
      submitLabel="Create topic"
      onClose={onClose}
      isReady={topic !== "" && ![partitions, replicas, retention].includes(undefined)}
      command={command}
      preview={async (dryRun) => {
        const planned = await dryRun("Topics/CreateTopic", request);
        return (
          <p>
            The topic will have {plural(planned.topic?.partition_count ?? 0, "partition")} and a
            replication factor of {planned.topic?.replication_factor}.
            {retention &&
              ` Its retention will be ${readable("retention.ms", retention) ?? retention}.`}
          </p>
        );
      }}
      submit={async (send) => {
        await send("Topics/CreateTopic", request);
        navigate(href(["topics", topic]));
        return `Created topic ${topic}`;
      }}
    >
      <TextField
        label="Name"
        hint="Letters, digits, dots, dashes and underscores"
        value={typedName}
        onChange={setName}
      />
      <div className="fields">
        <TextField
          label="Partitions"
          inputMode="numeric"
          placeholder="Cluster default"
          error={partitions === undefined && "Enter a whole number, 1 or more."}
          value={typedPartitions}
          onChange={setPartitions}
        />
        <TextField
          label="Replication factor"
          inputMode="numeric"
          placeholder="Cluster default"
          error={replicas === undefined && "Enter a whole number, 1 or more."}
          value={typedReplicas}
          onChange={setReplicas}
        />
        <SelectField
          label="Cleanup policy"
          options={POLICIES}
          value={policy}
          onChange={setPolicy}
        />
        <TextField
          label="Retention"
          placeholder="Cluster default"
          hint="Such as 12h, 7 days or unlimited"
          error={
            retention === undefined &&
            "Enter a time with its unit, such as 12h or 7 days, or unlimited."
          }
          value={typedRetention}
          onChange={setRetention}
        />
      </div>
    </ActionDialog>
  );
}

export function CreateTopicButton(): JSX.Element {
  return (
    <ActionButton label="Create topic" kind="primary" icon="plus">
      {(close) => <CreateTopicDialog onClose={close} />}
    </ActionButton>
  );
}
