// SPDX-License-Identifier: Apache-2.0
import type { BucketCheck } from "weir-api";

import { useQuery } from "../../api/query";
import { weir } from "../../text/shell";
import { ActionButton, ActionDialog, Dialog } from "../../ui/actions";
import { Command } from "../../ui/Command";
import { Badge } from "../../ui/layout";
import { Loaded } from "../../ui/states";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { toastFailure } from "../../ui/toasts";
import { PROBLEM_COLUMN } from "./bucketParts";

interface CheckRow {
  node: number;
  failed: string[];
  error: string;
}

const CHECK_COLUMNS: Column<CheckRow>[] = [
  { title: "Node", cell: ({ node }) => `Node ${node}` },
  {
    title: "Result",
    cell: ({ failed }) =>
      failed.length === 0 ? (
        <Badge tone="good">Works</Badge>
      ) : (
        <Badge tone="bad">Failed: {failed.join(", ")}</Badge>
      ),
  },
  PROBLEM_COLUMN,
];

function rowOf({ node_id, steps }: BucketCheck): CheckRow {
  const failures = steps.filter(({ error }) => error);
  return {
    node: node_id,
    failed: failures.map(({ name }) => name),
    error: failures[0]?.error ?? "",
  };
}

function CheckDialog({ onClose }: { onClose: () => void }): JSX.Element {
  const query = useQuery("Tiering/CheckBucket", {}, 0);
  return (
    <Dialog title="Check bucket" isWide onClose={onClose}>
      <form className="stack">
        <p className="muted">Each node stores, reads, lists and deletes a test object.</p>
        <Loaded query={query}>
          {({ nodes }) => (
            <Table
              label="Checks"
              columns={CHECK_COLUMNS}
              rows={nodes.map(rowOf)}
              rowKey={({ node }) => node}
            />
          )}
        </Loaded>
        <div className="field">
          <span className="muted">Equivalent command</span>
          <Command line={weir("check", "bucket")} />
        </div>
      </form>
    </Dialog>
  );
}

function ScrubDialog({ onClose }: { onClose: () => void }): JSX.Element {
  return (
    <ActionDialog
      title="Scrub bucket"
      submitLabel="Start scrub"
      command={weir("bucket", "scrub")}
      preview={async (dryRun) => {
        const { node_id } = await dryRun("Tiering/StartScrub", {});
        return `Node ${node_id} will download every object and verify its checksums.`;
      }}
      submit={async (send) => {
        await send("Tiering/StartScrub", {});
        return "Started the scrub";
      }}
      onClose={onClose}
    />
  );
}

const NAMED_TOPICS_MAX = 10;

function warnOfIncomplete(topics: string[]): void {
  const more = topics.length - NAMED_TOPICS_MAX;
  toastFailure(
    "The backup lacks records of these topics, which are not tiered or not uploaded yet: " +
      `${topics.slice(0, NAMED_TOPICS_MAX).join(", ")}${more > 0 ? ` and ${more} more` : ""}.`,
  );
}

function BackUpDialog({ onClose }: { onClose: () => void }): JSX.Element {
  return (
    <ActionDialog
      title="Back up now"
      submitLabel="Take backup"
      command={weir("bucket", "backup")}
      preview={async (dryRun) => {
        await dryRun("Restores/CreateBackup", {});
        return "This uploads what tiered topics have so far, and backs up the metadata. It can take minutes, and goes on if you close this dialog.";
      }}
      submit={async (send) => {
        const { backup, incomplete_topics } = await send("Restores/CreateBackup", {});
        if (incomplete_topics.length > 0) warnOfIncomplete(incomplete_topics);
        return `Took the backup ${backup}`;
      }}
      onClose={onClose}
    />
  );
}

export function BucketActions(): JSX.Element {
  return (
    <>
      <ActionButton label="Check">{(close) => <CheckDialog onClose={close} />}</ActionButton>
      <ActionButton label="Scrub">{(close) => <ScrubDialog onClose={close} />}</ActionButton>
      <ActionButton label="Back up now">{(close) => <BackUpDialog onClose={close} />}</ActionButton>
    </>
  );
}
