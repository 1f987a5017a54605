// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import type { PurgeQueueResponse, RedriveRange } from "weir-api";

import type { Call } from "../../api/consent";
import { plural } from "../../text/format";
import { operands, weir } from "../../text/shell";
import { ActionDialog } from "../../ui/actions";
import { Notice } from "../../ui/states";

interface QueueDialogProps {
  queue: string;
  onClose: () => void;
}

function purgedRecords({ partitions }: PurgeQueueResponse): string {
  const total = partitions.reduce((sum, each) => sum + BigInt(each.purged_count), BigInt(0));
  return plural(total, "record");
}

export function PurgeDialog({ queue, onClose }: QueueDialogProps): JSX.Element {
  const name = `queues/${queue}`;
  const preview = async (dryRun: Call): Promise<ReactNode> => {
    const { effect } = await dryRun("Queues/PurgeQueue", { name });
    return (
      <p>
        {effect?.losses.length === 0
          ? "There is nothing to discard."
          : "They do not become dead letters, and stay in their topics for other groups."}{" "}
        Records that arrive from now on stay in the queue.
      </p>
    );
  };
  return (
    <ActionDialog
      title="Purge queue"
      submitLabel="Purge queue"
      isDestructive
      confirmation={queue}
      command={weir("queue", "purge", operands(queue))}
      preview={preview}
      submit={async (send) => `Purged ${purgedRecords(await send("Queues/PurgeQueue", { name }))}`}
      onClose={onClose}
    />
  );
}

export function RedriveDialog({ queue, onClose }: QueueDialogProps): JSX.Element {
  const name = `queues/${queue}`;
  const preview = async (dryRun: Call): Promise<ReactNode> => {
    const found = await dryRun("Queues/RedriveQueue", { name });
    const isPartial = found.remaining.length > 0;
    if (!isPartial && found.redriven_count === "0" && found.skipped_count === "0") {
      throw new Error(`${found.dead_letter_topic} has no dead letters left to send back.`);
    }
    return (
      <>
        <p>
          This sends {isPartial && "at least "}
          {plural(found.redriven_count, "dead letter")} from{" "}
          <span className="mono">{found.dead_letter_topic}</span> back to the queue’s topics.
          {found.skipped_count !== "0" &&
            ` It skips ${plural(found.skipped_count, "other")}, without a copy of the record or` +
              " from a topic that the queue does not read."}
        </p>
        <Notice tone="warning">Every group that reads these topics will see them again.</Notice>
      </>
    );
  };
  const submit = async (send: Call): Promise<string> => {
    let sent = BigInt(0);
    let remaining: RedriveRange[] = [];
    do {
      const step = await send("Queues/RedriveQueue", { name, remaining });
      sent += BigInt(step.redriven_count);
      remaining = [...step.remaining];
    } while (remaining.length > 0);
    return `Sent ${plural(sent, "dead letter")} back`;
  };
  return (
    <ActionDialog
      title="Redrive dead letters"
      submitLabel="Redrive dead letters"
      command={weir("queue", "redrive", operands(queue))}
      preview={preview}
      submit={submit}
      onClose={onClose}
    />
  );
}
