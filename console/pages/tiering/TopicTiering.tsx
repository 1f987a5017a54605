// SPDX-License-Identifier: Apache-2.0
// What a topic has on disk and in the bucket.
import type { TopicTiering as Tiering } from "weir-api";

import { useQuery } from "../../api/query";
import { NONE, bytes, count, duration, plural } from "../../text/format";
import { Badge, Card } from "../../ui/layout";
import { href } from "../../ui/location";
import { Loaded, Notice } from "../../ui/states";
import { PAGE_SIZE, SkipPager, Table, useSkip } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { UnavailableNodes, UsageCard } from "./bucketParts";

type Partition = Tiering["partitions"][number];

const NOTES: Partial<Record<Tiering["state"], string>> = {
  STATE_OFF: "This topic is not tiered.",
  STATE_COPY_DISABLED:
    "Uploads are disabled by remote.log.copy.disable. The records in the bucket stay readable.",
  STATE_TURNING_OFF: "Tiering is being turned off.",
};

// The end is exclusive.
function offsets(start: string, end: string): string {
  return BigInt(start) < 0 || start === end ? NONE : `${count(start)}–${count(BigInt(end) - 1n)}`;
}

function figure(title: string, cell: (partition: Partition) => string): Column<Partition> {
  return { title, isNumeric: true, cell };
}

function Problem({ partition }: { partition: Partition }): JSX.Element {
  const isDamaged = partition.damaged_ranges.length > 0;
  if (!isDamaged && !partition.error) return <>{NONE}</>;
  return (
    <span className="row">
      {isDamaged && <Badge tone="bad">Damaged</Badge>}
      {partition.error && <Badge tone="warning">Cannot upload</Badge>}
    </span>
  );
}

const COLUMNS: Column<Partition>[] = [
  { title: "Partition", cell: ({ partition }) => partition },
  figure("Offsets in bucket", (each) => offsets(each.remote_start_offset, each.remote_end_offset)),
  figure("In bucket", ({ remote_bytes }) => bytes(remote_bytes)),
  figure("Offsets on disk", (each) => offsets(each.local_start_offset, each.high_watermark)),
  figure("On disk", ({ local_bytes }) => bytes(local_bytes)),
  figure("Upload lag", ({ upload_lag_bytes }) => bytes(upload_lag_bytes)),
  figure("Waiting for", ({ upload_lag_ms: ms }) => (ms === "0" ? NONE : duration(ms))),
  { title: "Problem", cell: (partition) => <Problem partition={partition} /> },
];

// Partitions mostly fail for the same reason, and an error is too long for a column.
function FirstError({ partitions }: { partitions: Partition[] }): JSX.Element | null {
  const failing = partitions.find(({ error }) => error);
  if (!failing) return null;
  return (
    <Notice tone="warning">
      Partition {failing.partition} cannot upload: {failing.error}
    </Notice>
  );
}

function Damage({ partitions }: { partitions: Partition[] }): JSX.Element | null {
  const damaged = partitions.filter(({ damaged_ranges }) => damaged_ranges.length > 0);
  if (damaged.length === 0) return null;
  const [{ partition, damaged_ranges }] = damaged;
  const ranges = damaged_ranges.map((each) => offsets(each.start_offset, each.end_offset));
  return (
    <Notice tone="bad">
      Offsets {ranges.join(", ")} of partition {partition} have damaged objects in the bucket
      {damaged.length > 1 && `, as do ${plural(damaged.length - 1, "more partition")}`}. Consumers
      wait there unless a replica has the records. <a href={href(["bucket"])}>Tiered storage</a>{" "}
      lists the objects.
    </Notice>
  );
}

export function TopicTiering({ topic }: { topic: string }): JSX.Element {
  const query = useQuery("Tiering/GetTopicTiering", { name: `topics/${topic}` });
  const skip = useSkip();
  return (
    <Loaded query={query}>
      {({ state, partitions, usage, unavailable_nodes }) => (
        <div className="stack">
          {NOTES[state] && <Notice tone="neutral">{NOTES[state]}</Notice>}
          <UnavailableNodes nodes={unavailable_nodes} />
          <Damage partitions={partitions} />
          <FirstError partitions={partitions} />
          <Card flush>
            <Table
              label="Tiered partitions"
              columns={COLUMNS}
              rows={partitions.slice(skip, skip + PAGE_SIZE)}
              rowKey={({ partition }) => partition}
            />
            <SkipPager total={partitions.length} noun="partition" />
          </Card>
          <UsageCard usage={usage} />
        </div>
      )}
    </Loaded>
  );
}
