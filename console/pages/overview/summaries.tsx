// SPDX-License-Identifier: Apache-2.0
// The overview's short lists of nodes and topics.
import type { ListTopicStatisticsResponse, Node, TopicStatistics } from "weir-api";

import { useQuery } from "../../api/query";
import type { Query } from "../../api/query";
import { bytes } from "../../text/format";
import { Card } from "../../ui/layout";
import { href } from "../../ui/location";
import { Empty, Loaded } from "../../ui/states";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { DiskUsage, NODE_AND_STATUS } from "../nodes/nodeStatus";
import { Rate, Size } from "../topics/topicFigures";

export const SUMMARY_ROWS = 5;

const NODE_COLUMNS: Column<Node>[] = [
  ...NODE_AND_STATUS,
  { title: "Disk", cell: (node) => <DiskUsage directories={node.directories} /> },
];

export function NodeSummary({ activeController }: { activeController?: number }): JSX.Element {
  const nodes = useQuery("Nodes/ListNodes", { page_size: SUMMARY_ROWS });
  return (
    <Card title="Nodes" actions={<a href={href(["nodes"])}>All nodes</a>} flush>
      <Loaded query={nodes}>
        {(page) => (
          <Table
            label="Nodes"
            columns={NODE_COLUMNS}
            rows={page.nodes}
            rowKey={(node) => node.node_id}
          />
        )}
      </Loaded>
      {activeController !== undefined && (
        <footer className="pager">
          <span className="muted">Controller {activeController} leads the metadata quorum</span>
          <a href={href(["quorum"])}>See the quorum</a>
        </footer>
      )}
    </Card>
  );
}

const TOPIC_COLUMNS: Column<TopicStatistics>[] = [
  { title: "Topic", cell: ({ topic }) => <a href={href(["topics", topic])}>{topic}</a> },
  { title: "Produced", isNumeric: true, cell: (topic) => <Rate of={topic} flow="in" /> },
  { title: "Consumed", isNumeric: true, cell: (topic) => <Rate of={topic} flow="out" /> },
  {
    title: "Size",
    isNumeric: true,
    cell: (topic) => (
      <>
        <Size of={topic} />
        {topic.tiered && ` on disk, ${bytes(topic.remote_size_bytes)} in the bucket`}
      </>
    ),
  },
];

export function BusiestTopics(props: { topics: Query<ListTopicStatisticsResponse> }): JSX.Element {
  const all = href(["topics"], { sort: "in_bytes_per_second desc" });
  return (
    <Card title="Busiest topics" actions={<a href={all}>All topics</a>} flush>
      <Loaded query={props.topics}>
        {(page) => (
          <Table
            label="Busiest topics"
            columns={TOPIC_COLUMNS}
            rows={page.topics}
            rowKey={(row) => row.topic}
            empty={<Empty icon="topics" title="No topics to show" />}
          />
        )}
      </Loaded>
    </Card>
  );
}
