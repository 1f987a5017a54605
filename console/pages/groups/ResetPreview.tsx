// SPDX-License-Identifier: Apache-2.0
// Where a reset would put a group in each partition.
import type { SeekGroupResponse_Move } from "weir-api";

import { count, plural } from "../../text/format";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";

type Move = SeekGroupResponse_Move;

const ROWS_MAX = 200;

// How many offsets the group skips; negative if it reads some again. Not each has a record: it may
// be deleted or compacted, or be a transaction marker.
// As the lag does, it counts from the log start offset where nothing is committed.
function distanceOf({ before, after, log_start = "0" }: Move): bigint {
  return BigInt(after) - BigInt(BigInt(before) < BigInt(log_start) ? log_start : before);
}

function effectOf(move: Move): string {
  const distance = distanceOf(move);
  if (distance > 0) return `Skips ${count(distance)}`;
  if (distance < 0) return `Reads ${count(-distance)} again`;
  return move.before === "-1" ? "Starts here" : "No change";
}

const COLUMNS: Column<Move>[] = [
  { title: "Topic", cell: (move) => move.topic },
  { title: "Partition", isNumeric: true, cell: (move) => move.partition },
  { title: "Current offset", isNumeric: true, cell: (move) => count(move.before) },
  { title: "New offset", isNumeric: true, cell: (move) => count(move.after) },
  { title: "Effect", cell: (move) => <span className="nowrap">{effectOf(move)}</span> },
];

export function ResetPreview({ moves }: { moves: Move[] }): JSX.Element {
  const distances = moves.map(distanceOf);
  const skipped = distances.reduce((sum, each) => (each > 0 ? sum + each : sum), 0n);
  const reread = distances.reduce((sum, each) => (each < 0 ? sum - each : sum), 0n);
  return (
    <>
      <p>
        This sets the offsets of {plural(moves.length, "partition")}.
        {reread > 0 && ` The group will read up to ${plural(reread, "record")} again.`}
        {skipped > 0 && <strong> The group will skip up to {plural(skipped, "record")}.</strong>}
        {moves.length > ROWS_MAX && ` The table shows the first ${ROWS_MAX} partitions.`}
      </p>
      <Table
        label="Preview"
        columns={COLUMNS}
        rows={moves.slice(0, ROWS_MAX)}
        rowKey={(move) => `${move.topic}/${move.partition}`}
      />
    </>
  );
}
