// SPDX-License-Identifier: Apache-2.0
// Where a reset would put a group in each partition.
import type { SeekGroupResponse_Move } from "weir-api";

import { count, plural } from "../../text/format";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";

type Move = SeekGroupResponse_Move;

const ROWS_MAX = 200;

const COLUMNS: Column<Move>[] = [
  { title: "Topic", cell: (move) => move.topic },
  { title: "Partition", isNumeric: true, cell: (move) => move.partition },
  { title: "Current offset", isNumeric: true, cell: (move) => count(move.before) },
  { title: "New offset", isNumeric: true, cell: (move) => count(move.after) },
];

export function ResetPreview({ moves }: { moves: Move[] }): JSX.Element {
  return (
    <>
      <p>
        This sets the offsets of {plural(moves.length, "partition")}.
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
