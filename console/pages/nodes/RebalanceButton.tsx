// SPDX-License-Identifier: Apache-2.0
import { useRef, useState } from "react";
import type { PartitionMove, RebalancePlan, RebalancePlan_Load } from "weir-api";
import type { RebalancePlan_Node } from "weir-api";

import { byteRate, bytes, count, duration, idOf, plural } from "../../text/format";
import type { Integer } from "../../text/format";
import { parseByteRate } from "../../text/parse";
import { weir } from "../../text/shell";
import { ActionButton, ActionDialog } from "../../ui/actions";
import { Checkbox, TextField } from "../../ui/controls";
import { Details } from "../../ui/layout";
import { Notice } from "../../ui/states";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { NodeLinks, PartitionLink } from "./replicas";

const MOVES_SHOWN = 100;

export function parseThrottle(text: string): string | undefined {
  const rate = parseByteRate(text);
  return rate !== undefined && BigInt(rate) >= 1024n ? rate : undefined;
}

export function ThrottleField(props: {
  value: string;
  onChange: (value: string) => void;
}): JSX.Element {
  return (
    <TextField
      label="Throttle"
      hint="Bytes per second that each node may send, and may receive, such as 100 MB"
      error={!parseThrottle(props.value) && "Enter at least 1 KiB, with a unit, as in 100 MB."}
      {...props}
    />
  );
}

function loadColumn(
  title: string,
  field: keyof RebalancePlan_Load,
  format: (value: Integer) => string,
): Column<RebalancePlan_Node> {
  return {
    title,
    isNumeric: true,
    cell: (node) => {
      const [before, after] = [node.before, node.after].map((load) => format(load?.[field] ?? 0));
      return (
        <>
          {before !== after && <span className="muted">{before} → </span>}
          {after}
        </>
      );
    },
  };
}

const NODE_COLUMNS: Column<RebalancePlan_Node>[] = [
  { title: "Node", cell: ({ node_id, rack }) => `${node_id}${rack && ` (${rack})`}` },
  loadColumn("Replicas", "replica_count", count),
  loadColumn("Leaders", "leader_count", count),
  loadColumn("Size", "size_bytes", bytes),
  loadColumn("In", "in_bytes_per_second", byteRate),
  loadColumn("Out", "out_bytes_per_second", byteRate),
];

const MOVE_COLUMNS: Column<PartitionMove>[] = [
  { title: "Partition", cell: ({ name }) => <PartitionLink name={name} /> },
  { title: "From", cell: ({ origin }) => <NodeLinks ids={origin} /> },
  { title: "To", cell: ({ target }) => <NodeLinks ids={target} /> },
  { title: "Copies", isNumeric: true, cell: ({ copy_bytes }) => bytes(copy_bytes) },
];

function Plan({ plan }: { plan: RebalancePlan }): JSX.Element {
  const moves = plan.moves.slice(0, MOVES_SHOWN);
  return (
    <>
      {plan.move_count === 0 ? (
        <Notice tone="good">The cluster is balanced. There is nothing to reassign.</Notice>
      ) : (
        <Details
          items={{
            "Partitions to copy": count(plan.copy_count),
            "Leader changes only": count(plan.move_count - plan.copy_count),
            "Data to copy": bytes(plan.copy_bytes),
            "Estimated time": duration(Math.max(1000, Number(plan.duration_ms))),
          }}
        />
      )}
      {plan.warnings.map((warning) => (
        <Notice key={warning} tone="warning">
          {warning}
        </Notice>
      ))}
      <Table label="Plan" columns={NODE_COLUMNS} rows={plan.nodes} rowKey={(row) => row.node_id} />
      {moves.length > 0 && (
        <details>
          <summary>
            Show {moves.length < plan.move_count && "the first "}
            {plural(moves.length, "reassignment")}
          </summary>
          <Table label="Moves" columns={MOVE_COLUMNS} rows={moves} rowKey={({ name }) => name} />
        </details>
      )}
    </>
  );
}

function RebalanceDialog({ onClose }: { onClose: () => void }): JSX.Element {
  const [throttle, setThrottle] = useState("50 MiB");
  const [leadersOnly, setLeadersOnly] = useState(false);
  const approvedBytes = useRef(0n);
  const rate = parseThrottle(throttle);
  const request = { pace: { bytes_per_second: rate }, leaders_only: leadersOnly };
  return (
    <ActionDialog
      isWide
      title="Rebalance the cluster"
      submitLabel="Start rebalance"
      onClose={onClose}
      isReady={rate !== undefined}
      command={weir(
        ["cluster", "rebalance", "--throttle", rate ?? "RATE"],
        leadersOnly && "--leaders-only",
      )}
      preview={async (dryRun) => {
        const { plan } = await dryRun("Operations/Rebalance", request);
        approvedBytes.current = BigInt(plan?.copy_bytes ?? 0);
        return plan && <Plan plan={plan} />;
      }}
      submit={async (send) => {
        // The cluster plans anew. Like the command, this allows for growth since the preview.
        const max_copy_bytes = String((approvedBytes.current * 5n) / 4n + 2n ** 30n);
        const { operation } = await send("Operations/Rebalance", { ...request, max_copy_bytes });
        return operation ? `Started operation ${idOf(operation)}` : "The cluster is balanced";
      }}
    >
      <p className="muted">
        A rebalance evens out replicas, leaders, data and traffic, and spreads replicas over racks.
      </p>
      <ThrottleField value={throttle} onChange={setThrottle} />
      <Checkbox label="Only change leaders" value={leadersOnly} onChange={setLeadersOnly} />
    </ActionDialog>
  );
}

export function RebalanceButton(): JSX.Element {
  return (
    <ActionButton label="Rebalance" kind="primary">
      {(close) => <RebalanceDialog onClose={close} />}
    </ActionButton>
  );
}
