// SPDX-License-Identifier: Apache-2.0
// Gives one partition other replicas, or another preferred leader.
import { useState } from "react";
import type { Partition } from "weir-api";

import { NONE, idOf } from "../../text/format";
import { operands, weir } from "../../text/shell";
import { ActionButton, ActionDialog } from "../../ui/actions";
import { TextField } from "../../ui/controls";
import { Details } from "../../ui/layout";
import { Notice } from "../../ui/states";

function parseNodes(text: string): number[] | undefined {
  const ids = text.split(/[\s,]+/).filter(Boolean);
  return ids.length > 0 && ids.every((id) => /^\d{1,9}$/.test(id)) ? ids.map(Number) : undefined;
}

function without(ids: number[], others: number[]): number[] {
  return ids.filter((id) => !others.includes(id));
}

function ReassignPreview(props: { partition: Partition; target: number[] }): JSX.Element {
  const { partition, target } = props;
  const original = without(partition.replicas, partition.adding);
  const added = without(target, original);
  return (
    <>
      <Details
        items={{
          "Copied to": added.join(", ") || NONE,
          "Deleted from": without(partition.replicas, target).join(", ") || NONE,
          "Preferred leader": `Node ${target[0]}`,
        }}
      />
      {added.length > 0 && (
        <p>The old replicas stay until the new ones are in sync. This sets no throttle.</p>
      )}
      {partition.leader < 0 && added.length > 0 && (
        <Notice tone="warning">
          The partition is offline, so nothing is copied until it has a leader again.
        </Notice>
      )}
      {target.length !== original.length && (
        <Notice tone="warning">
          The replication factor of this partition changes from {original.length} to {target.length}
          .
        </Notice>
      )}
      {partition.adding.length + partition.removing.length > 0 && (
        <Notice tone="warning">This replaces the reassignment that is in progress.</Notice>
      )}
    </>
  );
}

function ReassignDialog(props: { partition: Partition; onClose: () => void }): JSX.Element {
  const { name, replicas, removing } = props.partition;
  const [, topic, , index] = name.split("/");
  const current = without(replicas, removing);
  const [typed, setTyped] = useState(current.join(", "));
  const target = parseNodes(typed);
  const request = { moves: [{ name, replicas: target }] };
  const move = `${topic}/${index}=${target?.join(",") ?? "NODES"}`;
  return (
    <ActionDialog
      title={`Reassign ${topic}/${index}`}
      submitLabel="Reassign"
      isReady={target !== undefined && target.join() !== current.join()}
      command={weir("partition", "reassign", operands(move))}
      preview={async (dryRun) => {
        await dryRun("Partitions/ReassignPartitions", request);
        return target && <ReassignPreview partition={props.partition} target={target} />;
      }}
      submit={async (send) => {
        const { operation } = await send("Partitions/ReassignPartitions", request);
        return operation ? `Started operation ${idOf(operation)}` : "Accepted the reassignment";
      }}
      onClose={props.onClose}
    >
      <TextField
        label="Replicas"
        hint={`Node IDs, with the preferred leader first. Now: ${current.join(", ")}.`}
        error={!target && "Enter node IDs, as in 1, 2, 3."}
        value={typed}
        onChange={setTyped}
      />
    </ActionDialog>
  );
}

export function ReassignButton({ partition }: { partition: Partition }): JSX.Element {
  return (
    <ActionButton label="Reassign" kind="quiet">
      {(close) => <ReassignDialog partition={partition} onClose={close} />}
    </ActionButton>
  );
}
