// SPDX-License-Identifier: Apache-2.0
// One consumer group: its lag, partitions and members.
import type { GetGroupLagResponse, GetGroupLagResponse_Partition, Group } from "weir-api";

import { useQuery, useSteady } from "../../api/query";
import { NONE, compact, count, duration, plural } from "../../text/format";
import { Chart } from "../../ui/Chart";
import { Caveats, Figure, caveatsOf } from "../../ui/Figure";
import { Card, Page, Stat, Stats, Tabs } from "../../ui/layout";
import { href, useParameter } from "../../ui/location";
import { Empty, Loaded } from "../../ui/states";
import { PAGE_SIZE, SkipPager, Table, useSkip } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { OpenTransactionNotice } from "../transactions/OpenTransactionNotice";
import { DeleteGroupButton } from "./DeleteGroup";
import { DeleteOffsetsButton } from "./DeleteOffsets";
import { GroupState } from "./GroupTable";
import { Members } from "./Members";
import { ResetOffsetsButton } from "./ResetOffsets";
import { ShiftOffsetsButton } from "./ShiftOffsets";

type Partition = GetGroupLagResponse_Partition;

const DEFAULT_SORT = "lag desc";
// A group may have thousands of positions, which GetGroupLag returns in pages.
const WITHOUT_POSITIONS = "state,protocol,coordinator,assignor,members";

function TimeLag({ partition }: { partition: Partition }): JSX.Element {
  if (partition.lag_ms === "-1") return <span className="muted">Unknown</span>;
  if (partition.lag === "0") return <span className="muted">{NONE}</span>;
  return <>{duration(partition.lag_ms)}</>;
}

function partitionColumns(group: Group): Column<Partition>[] {
  const clients = new Map(group.members.map((member) => [member.id, member.client_id]));
  return [
    {
      title: "Topic",
      sortBy: "partition",
      cell: ({ topic }) => <a href={href(["topics", topic])}>{topic}</a>,
    },
    { title: "Partition", isNumeric: true, cell: (row) => row.partition },
    { title: "Committed offset", isNumeric: true, cell: (row) => count(row.committed) },
    { title: "End offset", isNumeric: true, cell: (row) => count(row.high_watermark) },
    {
      title: "Lag",
      sortBy: "lag",
      isNumeric: true,
      cell: (row) => <Figure of={row} field="lag" />,
    },
    { title: "Time lag", isNumeric: true, cell: (row) => <TimeLag partition={row} /> },
    {
      title: "Consumer",
      cell: ({ member_id: id }) => <bdi title={id}>{clients.get(id) || id || NONE}</bdi>,
    },
  ];
}

function Partitions({ group, lag }: { group: Group; lag: GetGroupLagResponse }): JSX.Element {
  return (
    <Card flush>
      <Table
        label="Partitions"
        columns={partitionColumns(group)}
        rows={lag.partitions}
        rowKey={(row) => `${row.topic}/${row.partition}`}
        defaultSort={DEFAULT_SORT}
        empty={<Empty title="No committed offsets or assigned partitions to show" />}
      />
      <SkipPager total={lag.total_size} noun="partition" />
    </Card>
  );
}

function GroupStats({ group, lag }: { group: Group; lag: GetGroupLagResponse }): JSX.Element {
  const ages = lag.partitions.map((partition) => Number(partition.lag_ms));
  const oldest = Math.max(0, ...ages);
  const isPartial = ages.length < lag.total_size || ages.includes(-1);
  const protocol = `${group.protocol.charAt(0).toUpperCase()}${group.protocol.slice(1)} protocol`;
  return (
    <Stats>
      <Stat
        label="Lag"
        value={<Figure of={lag} field="lag" />}
        detail={`Unread records in ${plural(lag.topics.length, "topic")}`}
      />
      <Stat
        label="Time lag"
        value={oldest > 0 ? duration(oldest) : ages.includes(-1) ? "Unknown" : NONE}
        detail={isPartial ? "Highest known on this page" : "Age of the oldest unread record"}
      />
      <Stat
        label="Members"
        value={count(group.members.length)}
        detail={group.assignor ? `${protocol}, ${group.assignor}` : protocol}
      />
      <Stat
        label="Coordinator"
        value={`Node ${group.coordinator}`}
        detail={<a href={href(["nodes", String(group.coordinator)])}>Show the node</a>}
      />
    </Stats>
  );
}

function laggingPartitions(lag: GetGroupLagResponse): Map<string, number[]> {
  const byTopic = new Map<string, number[]>();
  for (const { topic, partition } of lag.partitions.filter((each) => each.lag !== "0")) {
    byTopic.set(topic, [...(byTopic.get(topic) ?? []), partition]);
  }
  return byTopic;
}

function chartTitle(lag: GetGroupLagResponse): string {
  const kinds = caveatsOf(lag, "lag").map(({ kind }) => kind);
  if (kinds.includes("unknown")) return "Lag over time, while it was known";
  if (kinds.includes("partial")) return "Lag over time, in part";
  return kinds.includes("upper_bound") ? "Lag over time, at most" : "Lag over time";
}

function LagChart({ lag }: { lag: GetGroupLagResponse }): JSX.Element {
  const hint = <small className="muted">Sampled from the first time this page is opened</small>;
  // The line ends at the current lag, which is newer than the last sample.
  const current = lag.lag === "-1" ? [] : [{ time_ms: lag.now_ms, lag: lag.lag }];
  return (
    <Card title={chartTitle(lag)} actions={hint}>
      <Chart
        label="Lag"
        series={["Unread records"]}
        points={[...lag.history, ...current].map((point) => ({
          time: Number(point.time_ms),
          values: [Number(point.lag)],
        }))}
        intervalMs={Number(lag.interval_ms)}
        now={Number(lag.now_ms)}
        format={compact}
        empty="No samples yet"
      />
    </Card>
  );
}

export function GroupPage({ id }: { id: string }): JSX.Element {
  const name = `groups/${id}`;
  const tab = useParameter("tab") === "members" ? "members" : "partitions";
  const skip = useSkip();
  const group = useQuery("Groups/GetGroup", { name, read_mask: WITHOUT_POSITIONS });
  const lag = useSteady(
    useQuery("Statistics/GetGroupLag", {
      name,
      order_by: useParameter("sort", DEFAULT_SORT),
      skip: tab === "partitions" ? skip : 0,
      page_size: PAGE_SIZE,
    }),
  );
  const tabs = [
    { id: "partitions", label: "Partitions", href: href(["groups", id]) },
    { id: "members", label: "Members", href: href(["groups", id], { tab: "members" }) },
  ];
  const actions = (
    <>
      <ResetOffsetsButton group={id} topics={lag.data?.topics ?? []} />
      <ShiftOffsetsButton group={id} />
      {group.data?.protocol !== "share" && (
        <DeleteOffsetsButton group={id} topics={lag.data?.topics ?? []} />
      )}
      <DeleteGroupButton group={id} />
    </>
  );
  return (
    <Page
      title={id}
      parent={{ label: "Consumer groups", href: href(["groups"]) }}
      status={group.data && <GroupState state={group.data.state} />}
      actions={group.data && actions}
    >
      <Loaded query={{ data: group.data && lag.data, error: group.error ?? lag.error }}>
        {(data) =>
          group.data && (
            <>
              <OpenTransactionNotice
                partitions={laggingPartitions(data)}
                isPartial={data.lag !== "0" && data.partitions.length < data.total_size}
                consequence="Consumers with isolation.level=read_committed cannot read further until it ends."
              />
              <Caveats of={[data]} />
              <GroupStats group={group.data} lag={data} />
              <LagChart lag={data} />
              <Tabs current={tab} tabs={tabs} />
              {tab === "members" ? (
                <Members id={id} />
              ) : (
                <Partitions group={group.data} lag={data} />
              )}
            </>
          )
        }
      </Loaded>
    </Page>
  );
}
