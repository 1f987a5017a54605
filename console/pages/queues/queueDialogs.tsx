// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import type { PurgeQueueResponse, RedriveRange } from "weir-api";

import { call } from "../../api/client";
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
  const preview = async (signal: AbortSignal): Promise<ReactNode> => {
    const purged = await call("Queues/PurgeQueue", { name, validate_only: true }, signal);
    return (
      <Notice tone="warning">
        <bdi className="mono">{queue}</bdi> will discard {purgedRecords(purged)}, including those in
        flight and the delayed ones. They do not become dead letters, and stay in their topics for
        other groups.
      </Notice>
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
      submit={async () => `Purged ${purgedRecords(await call("Queues/PurgeQueue", { name }))}`}
      onClose={onClose}
    />
  );
}

export function RedriveDialog({ queue, onClose }: QueueDialogProps): JSX.Element {
  const name = `queues/${queue}`;
  const preview = async (signal: AbortSignal): Promise<ReactNode> => {
    const found = await call("Queues/RedriveQueue", { name, validate_only: true }, signal);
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
  const submit = async (): Promise<string> => {
    let sent = BigInt(0);
    let remaining: RedriveRange[] = [];
    do {
      const step = await call("Queues/RedriveQueue", { name, remaining });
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
