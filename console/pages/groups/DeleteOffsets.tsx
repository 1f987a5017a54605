// SPDX-License-Identifier: Apache-2.0
// Deletes a group's committed offsets in one topic.
import { useState } from "react";
import type { ReactNode } from "react";
import type { DeleteGroupOffsetsResponse_Partition as Partition } from "weir-api";

import { ApiError, call } from "../../api/client";
import type { Call } from "../../api/consent";
import { count, plural } from "../../text/format";
import { operands, weir } from "../../text/shell";
import { ActionButton, ActionDialog } from "../../ui/actions";
import { SelectField } from "../../ui/controls";
import { href, navigate } from "../../ui/location";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { parsePartitions } from "./partitionLists";
import { PartitionsField } from "./PartitionsField";
import { explainMembers } from "./refusals";

const ROWS_MAX = 200;

const COLUMNS: Column<Partition>[] = [
  { title: "Partition", isNumeric: true, cell: (row) => row.partition },
  { title: "Committed offset", isNumeric: true, cell: (row) => count(row.committed) },
];

function DeletionPreview({ rows }: { rows: Partition[] }): JSX.Element {
  return (
    <>
      <p>
        No records are deleted. A consumer that reads these partitions later starts where its{" "}
        <code>auto.offset.reset</code> says.
        {rows.length > ROWS_MAX && ` The table shows the first ${ROWS_MAX} partitions.`}
      </p>
      <Table
        label="Preview"
        columns={COLUMNS}
        rows={rows.slice(0, ROWS_MAX)}
        rowKey={(row) => String(row.partition)}
      />
    </>
  );
}

function isDeleted(name: string): Promise<boolean> {
  return call("Groups/GetGroup", { name, read_mask: "state" }).then(
    () => false,
    (thrown) => ApiError.from(thrown).reason === "GROUP_ID_NOT_FOUND",
  );
}

interface Props {
  group: string;
  // Those in which the group has offsets or assigned partitions.
  topics: string[];
}

function DeleteOffsetsDialog(props: Props & { onClose: () => void }): JSX.Element {
  const [topic, setTopic] = useState(props.topics[0] ?? "");
  const [typedPartitions, setPartitions] = useState("");
  const partitions = parsePartitions(typedPartitions);
  const request = { name: `groups/${props.group}`, topic, partitions };
  const explain = explainMembers("the topics that they read are unknown");
  // --partition takes any number of words, so another option has to follow it.
  const command = weir(
    ["group", "delete-offsets"],
    (partitions ?? []).map((partition) => `--partition=${partition}`),
    `--topic=${topic || "TOPIC"}`,
    operands(props.group),
  );

  const preview = async (dryRun: Call): Promise<ReactNode> => {
    const found = await dryRun("Groups/DeleteGroupOffsets", request).catch(explain);
    if (found.partitions.length === 0) {
      throw new Error("The group has no committed offset in these partitions.");
    }
    return <DeletionPreview rows={found.partitions} />;
  };
  const submit = async (send: Call): Promise<string> => {
    const deleted = await send("Groups/DeleteGroupOffsets", request).catch(explain);
    // A group that has never had members is deleted with its last offset.
    if (await isDeleted(request.name)) navigate(href(["groups"]));
    return `Deleted the offsets of ${plural(deleted.partitions.length, "partition")}`;
  };

  return (
    <ActionDialog
      title="Delete offsets"
      submitLabel="Delete offsets"
      isDestructive
      isReady={Boolean(topic && partitions)}
      command={command}
      preview={preview}
      submit={submit}
      onClose={props.onClose}
    >
      <SelectField
        label="Topic"
        options={Object.fromEntries(props.topics.map((each) => [each, each]))}
        value={topic}
        onChange={setTopic}
      />
      <PartitionsField value={typedPartitions} onChange={setPartitions} />
    </ActionDialog>
  );
}

export function DeleteOffsetsButton(props: Props): JSX.Element {
  return (
    <ActionButton label="Delete offsets" disabled={props.topics.length === 0}>
      {(close) => <DeleteOffsetsDialog {...props} onClose={close} />}
    </ActionButton>
  );
}
