// SPDX-License-Identifier: Apache-2.0
// Deletes the oldest records of a topic.
import { useState } from "react";
import type { ReactNode } from "react";
import type { TrimRecordsResponse_Partition as Trimmed } from "weir-api";

import type { RequestOf } from "../../api/client";
import type { Call } from "../../api/consent";
import { count, plural } from "../../text/format";
import { operands, weir } from "../../text/shell";
import { timeZoneHint } from "../../text/timeZone";
import { ActionButton, ActionDialog } from "../../ui/actions";
import { SelectField, TextField } from "../../ui/controls";
import { Notice } from "../../ui/states";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { parsePartitions } from "../groups/partitionLists";
import { OFFSET_ERROR, anHourAgo, localTime, parseOffset, parseTime } from "./positions";
import { TimeField } from "./TimeField";

const TARGETS = {
  time: "Records before a time",
  offset: "Records before an offset",
  end: "All records",
};
type Target = keyof typeof TARGETS;

const PREVIEW_ROWS_MAX = 200;

const COLUMNS: Column<Trimmed>[] = [
  { title: "Partition", isNumeric: true, cell: (row) => row.partition },
  { title: "Starts at", isNumeric: true, cell: (row) => count(row.old_log_start_offset) },
  { title: "Will start at", isNumeric: true, cell: (row) => count(row.new_log_start_offset) },
];

function changedOf(partitions: Trimmed[]): Trimmed[] {
  return partitions.filter((row) => row.new_log_start_offset !== row.old_log_start_offset);
}

function TrimPreview({ changed }: { changed: Trimmed[] }): JSX.Element {
  if (changed.length === 0) return <Notice tone="neutral">There is nothing to delete.</Notice>;
  return (
    <>
      <p>It cannot be undone. Records that arrive from now on stay.</p>
      <Table
        label="Preview"
        columns={COLUMNS}
        rows={changed.slice(0, PREVIEW_ROWS_MAX)}
        rowKey={(row) => row.partition}
      />
      {changed.length > PREVIEW_ROWS_MAX && (
        <p className="muted">And {plural(changed.length - PREVIEW_ROWS_MAX, "more partition")}.</p>
      )}
    </>
  );
}

// For the API and for `--before`.
interface Boundary {
  fields: RequestOf<"Records/TrimRecords">;
  word: string;
}

function boundaryOf(target: Target, typedTime: string, typedOffset: string): Boundary | undefined {
  if (target === "end") return { fields: { end: true }, word: "end" };
  if (target === "offset") {
    const offset = parseOffset(typedOffset);
    return offset === undefined ? undefined : { fields: { offset }, word: offset };
  }
  const time = parseTime(typedTime);
  return time && { fields: { timestamp_ms: String(time.getTime()) }, word: time.toISOString() };
}

function TrimDialog({ topic, onClose }: { topic: string; onClose: () => void }): JSX.Element {
  const [target, setTarget] = useState<Target>("time");
  const [time, setTime] = useState(() => localTime(anHourAgo()));
  const [offset, setOffset] = useState("");
  const [typedPartitions, setPartitions] = useState("");
  const partitions = parsePartitions(typedPartitions);
  const boundary = boundaryOf(target, time, offset);
  const request = { name: `topics/${topic}`, partitions, ...boundary?.fields };
  const command = weir(
    ["topic", "trim", `--before=${boundary?.word ?? target.toUpperCase()}`],
    partitions?.length !== 0 && `--partition=${partitions?.join(",") ?? "PARTITIONS"}`,
    operands(topic),
  );

  const preview = async (dryRun: Call): Promise<ReactNode> => {
    const plan = await dryRun("Records/TrimRecords", request);
    return <TrimPreview changed={changedOf(plan.partitions)} />;
  };
  const submit = async (send: Call): Promise<string> => {
    const changed = changedOf((await send("Records/TrimRecords", request)).partitions);
    return changed.length > 0
      ? `Trimmed ${plural(changed.length, "partition")}`
      : "Nothing was deleted";
  };

  return (
    <ActionDialog
      title="Trim records"
      submitLabel="Delete records"
      isDestructive
      isReady={Boolean(partitions && boundary)}
      confirmation={topic}
      command={command}
      preview={preview}
      submit={submit}
      onClose={onClose}
    >
      <div className="fields">
        <SelectField label="Delete" options={TARGETS} value={target} onChange={setTarget} />
        {target === "time" && (
          <TimeField label="Time" hint={timeZoneHint()} value={time} onChange={setTime} />
        )}
        {target === "offset" && (
          <TextField
            label="Offset"
            inputMode="numeric"
            hint="The first offset to keep."
            error={offset !== "" && !boundary && OFFSET_ERROR}
            value={offset}
            onChange={setOffset}
          />
        )}
      </div>
      <TextField
        label="Partitions"
        placeholder="All partitions"
        error={!partitions && "Enter numbers or ranges, as in 0, 2, 5-7."}
        value={typedPartitions}
        onChange={setPartitions}
      />
    </ActionDialog>
  );
}

export function TrimButton({ topic }: { topic: string }): JSX.Element {
  return (
    <ActionButton label="Trim">
      {(close) => <TrimDialog topic={topic} onClose={close} />}
    </ActionButton>
  );
}
