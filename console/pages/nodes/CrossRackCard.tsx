// SPDX-License-Identifier: Apache-2.0
// The topics that send the most bytes between racks, by cause.
import type { CrossRackTraffic, TopicStatistics } from "weir-api";

import { useQuery } from "../../api/query";
import { byteRate } from "../../text/format";
import { Caveats, Figure, caveatsOf } from "../../ui/Figure";
import { Card } from "../../ui/layout";
import { href } from "../../ui/location";
import { Empty, Loaded } from "../../ui/states";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";

const CAUSES: [string, keyof CrossRackTraffic][] = [
  ["Replication", "replication_bytes_per_second"],
  ["Reassignment", "reassignment_bytes_per_second"],
  ["Produce", "produce_bytes_per_second"],
  ["Fetch", "fetch_bytes_per_second"],
  ["Unknown rack", "unknown_bytes_per_second"],
];

function rateOf(topic: TopicStatistics, cause: keyof CrossRackTraffic): string {
  return topic.cross_rack?.[cause] ?? "0";
}

function hasTraffic(topic?: TopicStatistics): topic is TopicStatistics {
  return topic !== undefined && CAUSES.some(([, cause]) => rateOf(topic, cause) !== "0");
}

const COLUMNS: Column<TopicStatistics>[] = [
  {
    title: "Topic",
    cell: ({ topic }) =>
      topic ? <a href={href(["topics", topic])}>{topic}</a> : <strong>All topics</strong>,
  },
  ...CAUSES.map(([title, cause]): Column<TopicStatistics> => ({
    title,
    isNumeric: true,
    cell: (topic) => (
      <Figure
        of={{ cross_rack: rateOf(topic, cause), caveats: topic.caveats }}
        field="cross_rack"
        format={byteRate}
      />
    ),
  })),
];

export function CrossRackCard(): JSX.Element {
  const query = useQuery("Statistics/ListTopicStatistics", {
    order_by: "cross_rack desc",
    include_internal: true,
    page_size: 10,
  });
  const caveats = query.data?.totals ? caveatsOf(query.data.totals, "cross_rack") : [];
  const none = caveats.length > 0 ? "No traffic between racks is known" : "No records cross racks";
  return (
    <Card
      flush
      title="Cross-rack traffic"
      actions={<span className="muted">The ten busiest topics, averaged over the last minute</span>}
    >
      {caveats.length > 0 && (
        <div className="card-body">
          <Caveats of={[{ caveats }]} />
        </div>
      )}
      <Loaded query={query}>
        {({ totals, topics }) => (
          <Table
            label="Cross-rack traffic"
            columns={COLUMNS}
            rows={[totals, ...topics].filter(hasTraffic)}
            rowKey={({ topic }) => topic}
            empty={<Empty icon="nodes" title={none} />}
          />
        )}
      </Loaded>
    </Card>
  );
}
