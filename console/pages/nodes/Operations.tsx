// SPDX-License-Identifier: Apache-2.0
// Rebalances, drains and other work that the cluster carries out in the background.
import { useState } from "react";
import type { Operation } from "weir-api";

import { useQuery } from "../../api/query";
import {
  byteRate,
  bytes,
  count,
  duration,
  exactBytes,
  idOf,
  plural,
  timestamp,
} from "../../text/format";
import { weir } from "../../text/shell";
import { ActionButton, ActionDialog } from "../../ui/actions";
import { Button } from "../../ui/controls";
import { Badge, Card, Meter } from "../../ui/layout";
import type { Tone } from "../../ui/layout";
import { setParameters, useParameter } from "../../ui/location";
import { Empty, Loaded } from "../../ui/states";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { ThrottleField, parseThrottle } from "./RebalanceButton";

const RECENT = 5;
const STATES: Record<string, [string, Tone]> = {
  running: ["Running", "accent"],
  cancelling: ["Cancelling", "warning"],
  succeeded: ["Succeeded", "good"],
  cancelled: ["Cancelled", "neutral"],
  failed: ["Failed", "bad"],
};
const KINDS: Record<string, string> = {
  move: "Reassignment",
  drain: "Drain",
  decommission: "Decommission",
  rebalance: "Rebalance",
  upgrade: "Upgrade",
};

interface OperationDialogProps {
  operation: Operation;
  onClose: () => void;
}

function CancelDialog({ operation, onClose }: OperationDialogProps): JSX.Element {
  const { name, node, description } = operation;
  return (
    <ActionDialog
      title={`Cancel operation ${idOf(name)}`}
      submitLabel="Cancel operation"
      isDestructive
      onClose={onClose}
      command={weir("operation", "cancel", idOf(name))}
      preview={async (dryRun) => {
        await dryRun("Operations/CancelOperation", { name });
        return (
          <p>
            Partitions that have been reassigned stay where they are.{" "}
            {node
              ? `Node ${idOf(node)} can receive replicas again.`
              : "Those that are being copied return to their previous nodes."}
          </p>
        );
      }}
      submit={async (send) => {
        await send("Operations/CancelOperation", { name });
        return `Cancelled operation ${idOf(name)}`;
      }}
    >
      <p className="muted">{description}</p>
    </ActionDialog>
  );
}

function ThrottleDialog({ operation, onClose }: OperationDialogProps): JSX.Element {
  const { name, pace } = operation;
  const [typed, setTyped] = useState(pace ? exactBytes(pace.bytes_per_second) : "");
  const rate = parseThrottle(typed);
  return (
    <ActionDialog
      title={`Throttle operation ${idOf(name)}`}
      submitLabel="Save"
      isReady={rate !== undefined}
      onClose={onClose}
      command={weir("operation", "throttle", idOf(name), rate ?? "RATE")}
      submit={async (send) => {
        await send("Operations/UpdateOperation", {
          operation: { name, pace: { bytes_per_second: rate } },
        });
        return `Throttled to ${byteRate(rate ?? 0)}`;
      }}
    >
      <ThrottleField value={typed} onChange={setTyped} />
    </ActionDialog>
  );
}

function Progress({ operation }: { operation: Operation }): JSX.Element | null {
  const { progress, state } = operation;
  if (!progress || progress.total_count === 0) return null;
  const { done_count, total_count, failed_count, done_bytes, total_bytes } = progress;
  return (
    <span className="row nowrap">
      <Meter share={done_count / total_count} label="Progress" tone={STATES[state]?.[1]} />
      <span>
        {count(done_count)} of {plural(total_count, "partition")}
        {total_bytes !== "0" && `, ${bytes(done_bytes)} of ${bytes(total_bytes)}`}
        {failed_count > 0 && `, ${count(failed_count)} failed`}
      </span>
    </span>
  );
}

function OperationActions({ operation }: { operation: Operation }): JSX.Element | null {
  if (operation.state !== "running") return null;
  return (
    <div className="row">
      {operation.pace && (
        <ActionButton label="Throttle" kind="quiet">
          {(close) => <ThrottleDialog operation={operation} onClose={close} />}
        </ActionButton>
      )}
      <ActionButton label="Cancel" kind="quiet">
        {(close) => <CancelDialog operation={operation} onClose={close} />}
      </ActionButton>
    </div>
  );
}

const COLUMNS: Column<Operation>[] = [
  { title: "ID", cell: ({ name }) => idOf(name) },
  {
    title: "Operation",
    cell: ({ kind, description, note }) => (
      <div className="described">
        <strong>{KINDS[kind] ?? kind}</strong>
        <small className="muted">{description}</small>
        {note && <small>{note}</small>}
      </div>
    ),
  },
  {
    title: "Status",
    cell: ({ state }) => <Badge tone={STATES[state]?.[1]}>{STATES[state]?.[0] ?? state}</Badge>,
  },
  { title: "Progress", cell: (operation) => <Progress operation={operation} /> },
  {
    title: "Started",
    cell: ({ start_time_ms, end_time_ms, done }) => (
      <div className="nowrap">
        {timestamp(start_time_ms)}
        {done && (
          <div className="muted">took {duration(Number(end_time_ms) - Number(start_time_ms))}</div>
        )}
      </div>
    ),
  },
  { title: "Actions", isNumeric: true, cell: (each) => <OperationActions operation={each} /> },
];

// With `node`, as in "nodes/3", only that node's, and nothing if it has none.
export function Operations({ node }: { node?: string }): JSX.Element | null {
  // One page holds them all: the cluster keeps only the last 200 that have ended.
  const filter = node && `node = "${node}"`;
  const query = useQuery("Operations/ListOperations", { page_size: 1000, filter }, 2000);
  const showsAll = useParameter("operations") === "all";
  const all = [...(query.data?.operations ?? [])].reverse();
  const shown = all.filter(({ done }, index) => showsAll || !done || index < RECENT);
  if (node && all.length === 0) return null;
  return (
    <Card
      flush
      title="Operations"
      actions={
        all.length > RECENT && (
          <Button onClick={() => setParameters({ operations: showsAll ? "" : "all" })}>
            {showsAll ? "Show recent" : "Show all"}
          </Button>
        )
      }
    >
      <Loaded query={query}>
        {() => (
          <Table
            label="Operations"
            columns={COLUMNS}
            rows={shown}
            rowKey={({ name }) => name}
            empty={
              <Empty title="No operations yet">
                Rebalances, drains and reassignments appear here with their progress.
              </Empty>
            }
          />
        )}
      </Loaded>
    </Card>
  );
}
