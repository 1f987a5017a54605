// SPDX-License-Identifier: Apache-2.0
import type { Node } from "weir-api";

import { useQuery, useSteady } from "../../api/query";
import { NONE, count } from "../../text/format";
import { Card, Page } from "../../ui/layout";
import { useParameter } from "../../ui/location";
import { Empty, Loaded } from "../../ui/states";
import { PAGE_SIZE, Pager, Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { CrossRackCard } from "./CrossRackCard";
import { DiskUsage, NODE_AND_STATUS } from "./nodeStatus";
import { Operations } from "./Operations";
import { RebalanceButton } from "./RebalanceButton";

const COLUMNS: Column<Node>[] = [
  ...NODE_AND_STATUS,
  { title: "Rack", cell: ({ rack }) => rack || <span className="muted">{NONE}</span> },
  { title: "Version", cell: ({ version }) => version },
  { title: "Disk", cell: ({ directories }) => <DiskUsage directories={directories} /> },
  { title: "Replicas", isNumeric: true, cell: (node) => count(node.replica_count) },
  { title: "Leaders", isNumeric: true, cell: (node) => count(node.leader_count) },
];

export function NodeList(): JSX.Element {
  const page_token = useParameter("page");
  const query = useSteady(useQuery("Nodes/ListNodes", { page_size: PAGE_SIZE, page_token }));
  return (
    <Page
      title="Nodes"
      description="Storage nodes hold the partitions. Kafka clients see them as brokers."
      actions={<RebalanceButton />}
    >
      <Card flush>
        <Loaded query={query}>
          {({ nodes, next_page_token }) => (
            <>
              <Table
                label="Nodes"
                columns={COLUMNS}
                rows={nodes}
                rowKey={({ name }) => name}
                empty={<Empty icon="nodes" title="No nodes" />}
              />
              <Pager next={next_page_token} />
            </>
          )}
        </Loaded>
      </Card>
      {query.data?.nodes.some(({ rack }) => rack !== "") && <CrossRackCard />}
      <Operations />
    </Page>
  );
}
