// SPDX-License-Identifier: Apache-2.0
// The bucket of tiered storage: who owns it, its backups, and what is damaged.
import type { Bucket } from "weir-api";

import { useQuery } from "../../api/query";
import { NONE, bytes, count, plural, timestamp } from "../../text/format";
import { Caveats, Figure } from "../../ui/Figure";
import { Badge, Card, Details, Page, Stat, Stats } from "../../ui/layout";
import type { Tone } from "../../ui/layout";
import { href } from "../../ui/location";
import { Empty, Loaded, Notice } from "../../ui/states";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { BucketActions } from "./BucketActions";
import { PROBLEM_COLUMN, UnavailableNodes, UsageCard } from "./bucketParts";

type NodeState = Bucket["nodes"][number];
type DamagedObject = Bucket["damaged_objects"][number];
type Maintenance = NonNullable<Bucket["maintenance"]>;

function statusOf({ location, claim, error }: NodeState): [Tone, string] {
  if (!location) return ["bad", "No bucket"];
  if (claim === "CLAIM_FOREIGN") return ["bad", "Another cluster's"];
  if (claim === "CLAIM_SUPERSEDED") return ["bad", "Taken over"];
  if (claim === "CLAIM_MARKER_MISSING") return ["bad", "Wrong bucket"];
  if (error) return ["warning", "Failing"];
  return claim === "CLAIM_OWNED" ? ["good", "Connected"] : ["neutral", "Checking"];
}

const NODE_COLUMNS: Column<NodeState>[] = [
  {
    title: "Node",
    cell: ({ node_id }) => <a href={href(["nodes", String(node_id)])}>Node {node_id}</a>,
  },
  {
    title: "Status",
    cell: (node) => {
      const [tone, label] = statusOf(node);
      return <Badge tone={tone}>{label}</Badge>;
    },
  },
  { title: "Location", cell: ({ location }) => <bdi className="mono">{location || NONE}</bdi> },
  PROBLEM_COLUMN,
];

const DAMAGED_COLUMNS: Column<DamagedObject>[] = [
  {
    title: "Topic",
    cell: ({ topic }) => <a href={href(["topics", topic], { tab: "tiering" })}>{topic}</a>,
  },
  { title: "Partition", isNumeric: true, cell: ({ partition }) => partition },
  { title: "Start offset", isNumeric: true, cell: ({ start_offset }) => count(start_offset) },
  { title: "End offset", isNumeric: true, cell: ({ end_offset }) => count(end_offset) },
  {
    title: "Status",
    cell: ({ missing, unreadable }) => (
      <Badge tone="bad">{missing ? "Missing" : unreadable ? "Unreadable" : "Corrupt"}</Badge>
    ),
  },
  { title: "Key", cell: ({ key }) => <bdi className="mono">{key}</bdi> },
];

function timeOrNever(milliseconds = "0"): string {
  return milliseconds === "0" ? "Not yet" : timestamp(milliseconds);
}

function scrubDetails({ scrub }: Maintenance): Record<string, string> {
  if (!scrub || scrub.started_at_ms === "0") return { "Last scrub": "Not yet" };
  const ended = scrub.error ? "Interrupted" : timestamp(scrub.completed_at_ms);
  return {
    "Last scrub": scrub.running ? "Running" : ended,
    Scrubbed: `${plural(scrub.checked_objects, "object")}, ${bytes(scrub.checked_bytes)}`,
  };
}

function Problems({ bucket }: { bucket: Bucket }): JSX.Element {
  const { backup_error, sweep_error, scrub } = bucket.maintenance ?? {};
  return (
    <>
      <UnavailableNodes nodes={bucket.unavailable_nodes} />
      {bucket.restoring && (
        <Notice tone="bad">
          A restore has not finished. If it was interrupted, run weir cluster restore again.
        </Notice>
      )}
      {backup_error && <Notice tone="warning">The last backup failed: {backup_error}</Notice>}
      {sweep_error && <Notice tone="warning">The last sweep failed: {sweep_error}</Notice>}
      {scrub?.error && <Notice tone="warning">The last scrub failed: {scrub.error}</Notice>}
    </>
  );
}

function Contents({ bucket }: { bucket: Bucket }): JSX.Element {
  const { maintenance, damaged_object_count: damaged } = bucket;
  return (
    <div className="stack">
      <Problems bucket={bucket} />
      <Stats>
        <Stat label="In bucket" value={bytes(bucket.remote_bytes)} />
        <Stat label="Tiered partitions" value={count(bucket.partition_count)} />
        <Stat
          label="Damaged objects"
          value={<Figure of={bucket} field="damaged_object_count" />}
          tone={damaged ? "bad" : bucket.caveats.length > 0 ? "warning" : "neutral"}
        />
      </Stats>
      <Caveats of={[bucket]} />
      {bucket.damaged_objects.length > 0 && (
        <Card title="Damaged objects" flush>
          <Table
            label="Damaged objects"
            columns={DAMAGED_COLUMNS}
            rows={bucket.damaged_objects}
            rowKey={({ key }) => key}
          />
        </Card>
      )}
      <Card title="Nodes" flush>
        <Table
          label="Nodes"
          columns={NODE_COLUMNS}
          rows={bucket.nodes}
          rowKey={({ node_id }) => node_id}
        />
      </Card>
      {maintenance && (
        <Card title="Maintenance">
          <Details
            items={{
              "Runs on": `Node ${maintenance.node_id}`,
              "Last backup": timeOrNever(maintenance.backed_up_at_ms),
              "Last sweep": timeOrNever(maintenance.swept_at_ms),
              ...scrubDetails(maintenance),
            }}
          />
        </Card>
      )}
      <UsageCard usage={bucket.usage} />
    </div>
  );
}

function isConfigured({ nodes, partition_count }: Bucket): boolean {
  return partition_count > 0 || nodes.some(({ location }) => location);
}

export function BucketPage(): JSX.Element {
  const query = useQuery("Tiering/GetBucket", {});
  return (
    <Page
      title="Tiered storage"
      actions={query.data && isConfigured(query.data) && <BucketActions />}
    >
      <Loaded query={query}>
        {(bucket) =>
          isConfigured(bucket) ? (
            <Contents bucket={bucket} />
          ) : (
            <Card flush>
              <Empty icon="bucket" title="No bucket yet">
                Tiered storage keeps old records in a bucket of S3 or Azure. Start the storage nodes
                with --bucket. New topics are then tiered, and remote.storage.enable turns it on for
                an existing one.
              </Empty>
            </Card>
          )
        }
      </Loaded>
    </Page>
  );
}
