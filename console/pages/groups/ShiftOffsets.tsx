// SPDX-License-Identifier: Apache-2.0
// Moves a group's committed offsets by the same amount. SeekGroup takes only absolute offsets, so
// this makes one call for each partition, and repeating it after a failure does not shift twice.
import { useState } from "react";
import type { ReactNode } from "react";
import type { Group_Position as Position, SeekGroupResponse_Move as Move } from "weir-api";

import { ApiError } from "../../api/client";
import type { Call } from "../../api/consent";
import { useQuery } from "../../api/query";
import { plural } from "../../text/format";
import { operands, weir } from "../../text/shell";
import { ActionButton, ActionDialog } from "../../ui/actions";
import { TextField } from "../../ui/controls";
import { Loaded, Notice } from "../../ui/states";
import { parseOffset } from "../records/positions";
import { parsePartitions } from "./partitionLists";
import { explainMembers } from "./refusals";
import { TopicsField } from "./ResetOffsets";
import { ResetPreview } from "./ResetPreview";

const PARTITIONS_MAX = 200;

function parseShift(text: string): bigint | undefined {
  const amount = parseOffset(text.trim().replace(/^[-+]/, ""));
  if (amount === undefined) return undefined;
  return text.trim().startsWith("-") ? -BigInt(amount) : BigInt(amount);
}

// As in Kafka's tool, a shift stops at either end of the log.
function moveOf(position: Position, shift: bigint): Move {
  const { topic, partition, committed, log_start, high_watermark } = position;
  const wanted = BigInt(committed) + shift;
  let after = String(wanted);
  if (wanted > BigInt(high_watermark)) after = high_watermark;
  if (wanted < BigInt(log_start)) after = log_start;
  return { topic, partition, before: committed, after, log_start };
}

function problemOf(chosen: Position[], topics: string[]): string | undefined {
  const lacking = topics.find((topic) => !chosen.some((each) => each.topic === topic));
  if (lacking) return `The group has no committed offset in these partitions of ${lacking}.`;
  if (chosen.length === 0) return "The group has no committed offset in these partitions.";
  if (chosen.length > PARTITIONS_MAX) return `Choose at most ${PARTITIONS_MAX} partitions.`;
  const offline = chosen.find((each) => each.high_watermark === "-1" || each.log_start === "-1");
  return offline && `The leader of ${offline.topic}/${offline.partition} is unavailable.`;
}

function commandOf(group: string, moves: Move[]): string {
  if (moves.length === 0) return weir("group", "seek", "--to=OFFSET", operands(group));
  const lines = moves.map(({ topic, partition, after }) =>
    weir(
      ["group", "seek", `--topic=${topic}`, `--partition=${partition}`, `--to=${after}`],
      operands(group),
    ),
  );
  return lines.join(" &&\n");
}

async function seek(send: Call, group: string, move: Move): Promise<Move> {
  const request = { name: `groups/${group}`, topics: [move.topic], partitions: [move.partition] };
  const explain = explainMembers("they would overwrite the new offsets with their next commit");
  const { moves } = await send("Groups/SeekGroup", { ...request, offset: move.after }).catch(
    explain,
  );
  return moves[0];
}

async function previewShift(dryRun: Call, group: string, moves: Move[]): Promise<ReactNode> {
  for (const move of moves) {
    const { before } = await seek(dryRun, group, move);
    // An attempt that failed midway has shifted some partitions already.
    if (before !== move.before && before !== move.after) {
      throw new Error("The group’s offsets have changed. Close this dialog and open it again.");
    }
  }
  return <ResetPreview moves={moves} />;
}

async function shiftAll(send: Call, group: string, moves: Move[]): Promise<string> {
  for (const [done, move] of moves.entries()) {
    await seek(send, group, move).catch((thrown) => {
      const { code, message, reason, metadata } = ApiError.from(thrown);
      const progress = `Stopped after ${done} of ${plural(moves.length, "partition")}`;
      throw new ApiError(code, `${progress}: ${message}`, reason, metadata);
    });
  }
  return `Shifted the offsets of ${plural(moves.length, "partition")}`;
}

function ShiftDialog({ group, onClose }: { group: string; onClose: () => void }): JSX.Element {
  const [typedShift, setShift] = useState("");
  const [typedTopics, setTopics] = useState("");
  const [typedPartitions, setPartitions] = useState("");
  // They are loaded once, so the new offsets stay the same if only some of them could be set.
  const query = useQuery("Groups/GetGroup", { name: `groups/${group}`, read_mask: "positions" }, 0);
  const committed = query.data?.positions.filter((each) => each.committed !== "-1") ?? [];

  const shift = parseShift(typedShift);
  const topics = typedTopics.split(/[\s,]+/).filter(Boolean);
  const partitions = parsePartitions(typedPartitions);
  const chosen = committed
    .filter(({ topic }) => topics.length === 0 || topics.includes(topic))
    .filter(({ partition }) => partitions?.length === 0 || partitions?.includes(partition));
  const problem = partitions && problemOf(chosen, topics);
  const moves = shift === undefined || problem ? [] : chosen.map((each) => moveOf(each, shift));
  return (
    <ActionDialog
      title="Shift offsets"
      submitLabel="Shift offsets"
      isWide
      isDestructive
      isReady={moves.length > 0}
      command={commandOf(group, moves)}
      preview={(dryRun) => previewShift(dryRun, group, moves)}
      submit={(send) => shiftAll(send, group, moves)}
      onClose={onClose}
    >
      <TextField
        label="Shift by"
        hint="-100 reads 100 offsets of each partition again, and 100 skips them. A shift stops at either end of the log."
        error={typedShift !== "" && shift === undefined && "Enter a whole number, as in -100."}
        value={typedShift}
        onChange={setShift}
      />
      <div className="grid">
        <TopicsField
          value={typedTopics}
          onChange={setTopics}
          current={committed.map(({ topic }) => topic)}
        />
        <TextField
          label="Partitions"
          placeholder="All with a committed offset"
          hint="For example 0, 2, 5-7."
          error={!partitions && "Enter numbers or ranges, as in 0, 2, 5-7."}
          value={typedPartitions}
          onChange={setPartitions}
        />
      </div>
      {(!query.data || problem) && (
        <Loaded query={query}>{() => <Notice tone="bad">{problem}</Notice>}</Loaded>
      )}
    </ActionDialog>
  );
}

export function ShiftOffsetsButton({ group }: { group: string }): JSX.Element {
  return (
    <ActionButton label="Shift offsets">
      {(close) => <ShiftDialog group={group} onClose={close} />}
    </ActionButton>
  );
}
