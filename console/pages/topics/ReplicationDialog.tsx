// SPDX-License-Identifier: Apache-2.0
// Changes a topic's replication factor. The cluster chooses the nodes.
import { useState } from "react";
import type { Topic } from "weir-api";

import { bytes, duration, idOf, plural } from "../../text/format";
import { parseCount } from "../../text/parse";
import { operands, weir } from "../../text/shell";
import { ActionDialog } from "../../ui/actions";
import { TextField } from "../../ui/controls";
import { Notice } from "../../ui/states";
import { ThrottleField, parseThrottle } from "../nodes/RebalanceButton";

export function ReplicationDialog(props: { topic: Topic; onClose: () => void }): JSX.Element {
  const { name, replication_factor: present } = props.topic;
  const [typed, setTyped] = useState(String(present));
  const [throttle, setThrottle] = useState("50 MiB");
  const factor = parseCount(typed);
  const isValid = factor !== undefined && factor <= 32;
  const rate = parseThrottle(throttle);
  const request = {
    topics: [{ name, replication_factor: factor }],
    pace: { bytes_per_second: rate },
  };
  return (
    <ActionDialog
      title="Change the replication factor"
      submitLabel="Change replicas"
      onClose={props.onClose}
      isReady={isValid && rate !== undefined}
      command={weir(
        ["topic", "set-replicas", "--throttle", rate ?? "RATE"],
        operands(idOf(name), factor ?? "COUNT"),
      )}
      preview={async (dryRun) => {
        const { plan } = await dryRun("Operations/ChangeReplication", request);
        if (!plan?.move_count) return "Each partition has that many replicas already.";
        const durationMs = Math.max(1000, Number(plan.duration_ms));
        return (
          <>
            <p>
              {plural(plan.move_count, "partition")} will change. That copies{" "}
              {bytes(plan.copy_bytes)} in about {duration(durationMs)}.
            </p>
            {plan.warnings.map((warning) => (
              <Notice key={warning} tone="warning">
                {warning}
              </Notice>
            ))}
          </>
        );
      }}
      submit={async (send) => {
        const { operation } = await send("Operations/ChangeReplication", request);
        return operation ? `Started operation ${idOf(operation)}` : "Nothing had to change";
      }}
    >
      <TextField
        label="Replication factor"
        value={typed}
        onChange={setTyped}
        error={!isValid && "Enter a number from 1 to 32."}
      />
      <ThrottleField value={throttle} onChange={setThrottle} />
    </ActionDialog>
  );
}
