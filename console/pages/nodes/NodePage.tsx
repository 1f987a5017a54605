// SPDX-License-Identifier: Apache-2.0
import type { Directory, Node, Partition, metadata_Listener } from "weir-api";

import { call } from "../../api/client";
import { fillPage } from "../../api/pages";
import { useLoad, useQuery, useSteady } from "../../api/query";
import { NONE, count } from "../../text/format";
import { Checkbox } from "../../ui/controls";
import { Caveats } from "../../ui/Figure";
import { Badge, Card, Details, Page, Stat, Stats } from "../../ui/layout";
import { href, setParameters, useParameter } from "../../ui/location";
import { Empty, Loaded } from "../../ui/states";
import { PAGE_SIZE, Pager, Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { HistoryCharts } from "../overview/HistoryCharts";
import { NodeActions } from "./NodeActions";
import { NodeList } from "./NodeList";
import { DiskUsage, NodeBadges } from "./nodeStatus";
import { Operations } from "./Operations";
import { PartitionLink, REPLICA_COLUMNS } from "./replicas";

function DirectoryStatus({ directory, node }: { directory: Directory; node: Node }): JSX.Element {
  if (directory.state === "gone") return <Badge tone="bad">Missing</Badge>;
  if (directory.state === "failed") return <Badge tone="bad">Failed</Badge>;
  if (node.state === "fenced") return <Badge tone="neutral">Unknown</Badge>;
  return directory.full ? <Badge tone="bad">Full</Badge> : <Badge tone="good">Online</Badge>;
}

function directoryColumns(node: Node): Column<Directory>[] {
  return [
    {
      title: "Path",
      cell: ({ path, failure }) => (
        <div className="described">
          <code>{path || NONE}</code>
          {failure && <small>{failure}</small>}
        </div>
      ),
    },
    { title: "Status", cell: (directory) => <DirectoryStatus directory={directory} node={node} /> },
    { title: "Disk", cell: (directory) => <DiskUsage directories={[directory]} /> },
    { title: "Replicas", isNumeric: true, cell: ({ replica_count }) => count(replica_count) },
  ];
}

const PARTITION_COLUMNS: Column<Partition>[] = [
  { title: "Partition", cell: ({ name }) => <PartitionLink name={name} /> },
  ...REPLICA_COLUMNS,
];

function address({ host, port }: metadata_Listener): string {
  return `${host.includes(":") && !host.startsWith("[") ? `[${host}]` : host}:${port}`;
}

function NoReplicas(props: { onlyLagging: boolean; isPartial: boolean }): JSX.Element {
  if (props.isPartial) return <Empty icon="lock" title="None in the topics that you may see" />;
  if (props.onlyLagging) return <Empty icon="check" title="All replicas are in sync" />;
  return <Empty title="This node holds no replicas" />;
}

function Replicas({ id }: { id: number }): JSX.Element {
  const page = useParameter("page");
  const onlyLagging = useParameter("lagging") !== "";
  const filter = `replicas:${id}${onlyLagging ? ` AND NOT isr:${id}` : ""}`;
  const query = useSteady(
    useLoad(`${filter} ${page}`, (signal) =>
      fillPage(page, PAGE_SIZE, async (paging) => {
        const request = { parent: "topics/-", filter, ...paging };
        const listed = await call("Partitions/ListPartitions", request, signal);
        return { items: listed.partitions, next: listed.next_page_token, caveats: listed.caveats };
      }),
    ),
  );
  return (
    <Card
      flush
      title="Replicas"
      actions={
        <Checkbox
          label="Only those not in sync"
          value={onlyLagging}
          onChange={(only) => setParameters({ lagging: only ? "1" : "", page: "" })}
        />
      }
    >
      <Loaded query={query}>
        {({ items, next, caveats = [] }) => (
          <>
            {caveats.length > 0 && (
              <div className="card-body">
                <Caveats of={[{ caveats }]} />
              </div>
            )}
            <Table
              label="Replicas"
              columns={PARTITION_COLUMNS}
              rows={items}
              rowKey={({ name }) => name}
              empty={<NoReplicas onlyLagging={onlyLagging} isPartial={caveats.length > 0} />}
            />
            <Pager next={next} />
          </>
        )}
      </Loaded>
    </Card>
  );
}

function NodeDetails({ node }: { node: Node }): JSX.Element {
  const listeners = node.listeners.map((each) => [each.name, <code key="">{address(each)}</code>]);
  return (
    <>
      <Stats>
        <Stat label="Replicas" value={count(node.replica_count)} />
        <Stat label="Leaders" value={count(node.leader_count)} />
        <Stat label="Rack" value={node.rack || NONE} />
        <Stat label="Version" value={node.version || NONE} />
      </Stats>
      <Operations node={node.name} />
      <HistoryCharts nodeId={node.node_id} />
      <Card flush title="Data directories">
        <Table
          label="Data directories"
          columns={directoryColumns(node)}
          rows={node.directories}
          rowKey={({ directory_id }) => directory_id}
        />
      </Card>
      <Card title="Listeners">
        <Details items={Object.fromEntries(listeners)} />
      </Card>
      <Replicas id={node.node_id} />
    </>
  );
}

function NodePage({ id }: { id: string }): JSX.Element {
  const query = useQuery("Nodes/GetNode", { name: `nodes/${id}` });
  const node = query.data?.node;
  return (
    <Page
      title={`Node ${id}`}
      parent={{ label: "Nodes", href: href(["nodes"]) }}
      status={node && <NodeBadges node={node} />}
      actions={node && <NodeActions node={node} />}
    >
      <Loaded query={query}>{() => node && <NodeDetails node={node} />}</Loaded>
    </Page>
  );
}

export function Nodes({ path }: { path: string[] }): JSX.Element {
  return path[0] ? <NodePage id={path[0]} /> : <NodeList />;
}
