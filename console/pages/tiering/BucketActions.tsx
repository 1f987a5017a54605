// SPDX-License-Identifier: Apache-2.0
import type { BucketCheck } from "weir-api";

import { call } from "../../api/client";
import { useQuery } from "../../api/query";
import { weir } from "../../text/shell";
import { ActionButton, ActionDialog, Dialog } from "../../ui/actions";
import { Command } from "../../ui/Command";
import { Badge } from "../../ui/layout";
import { Loaded } from "../../ui/states";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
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
      preview={async (signal) => {
        const { node_id } = await call("Tiering/StartScrub", { validate_only: true }, signal);
        return `Node ${node_id} will download every object and verify its checksums.`;
      }}
      submit={async () => {
        await call("Tiering/StartScrub", {});
        return "Started the scrub";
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
    </>
  );
}
