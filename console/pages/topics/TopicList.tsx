// SPDX-License-Identifier: Apache-2.0
import type { ListTopicStatisticsResponse, TopicStatistics } from "weir-api";

import { useQuery, useSteady } from "../../api/query";
import { useSession } from "../../api/session";
import { NONE, bytes, count, plural } from "../../text/format";
import { Checkbox, Search } from "../../ui/controls";
import { Caveats, Figure } from "../../ui/Figure";
import { Badge, Card, Page } from "../../ui/layout";
import { href, setParameters, useParameter } from "../../ui/location";
import { Empty, Loaded } from "../../ui/states";
import { PAGE_SIZE, SkipPager, Table, useSkip } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { CreateTopicButton, CreateTopicDialog } from "./CreateTopicButton";
import { atMost, useRecordCounts } from "./recordCounts";
import { Rate, Size, hasStaleState } from "./topicFigures";

export function TopicBadges({ topic }: { topic: TopicStatistics }): JSX.Element {
  const offline = topic.offline_partition_count;
  const underReplicated = topic.under_replicated_partition_count;
  const damaged = topic.damaged_partition_count;
  const isStale = hasStaleState(topic);
  return (
    <>
      {offline > 0 && <Badge tone="bad">{count(offline)} offline</Badge>}
      {damaged > 0 && <Badge tone="bad">{count(damaged)} damaged</Badge>}
      {underReplicated > 0 && (
        <Badge tone="warning">{count(underReplicated)} under-replicated</Badge>
      )}
      {isStale && <Badge tone="warning">State unknown</Badge>}
      {offline + damaged + underReplicated === 0 && !isStale && <Badge tone="good">Healthy</Badge>}
      {topic.internal && <Badge>Internal</Badge>}
      {topic.tiered && <Badge>Tiered</Badge>}
      {topic.mirror && <Badge>Mirrored</Badge>}
    </>
  );
}

function RateCell({ topic, flow }: { topic: TopicStatistics; flow: "in" | "out" }): JSX.Element {
  return (
    <span className={topic[`${flow}_bytes_per_second`] === "0" ? "muted" : undefined}>
      <Rate of={topic} flow={flow} />
    </span>
  );
}

const COLUMNS: Column<TopicStatistics>[] = [
  {
    title: "Name",
    sortBy: "name",
    cell: ({ topic }) => <a href={href(["topics", topic])}>{topic}</a>,
  },
  {
    title: "Status",
    cell: (topic) => (
      <span className="row">
        <TopicBadges topic={topic} />
      </span>
    ),
  },
  {
    title: "Partitions",
    sortBy: "partition_count",
    isNumeric: true,
    cell: (topic) => count(topic.partition_count),
  },
  { title: "Replication", isNumeric: true, cell: (topic) => topic.replication_factor },
  { title: "Size", sortBy: "size_bytes", isNumeric: true, cell: (each) => <Size of={each} /> },
  {
    title: "Produced",
    sortBy: "in_bytes_per_second",
    isNumeric: true,
    cell: (topic) => <RateCell topic={topic} flow="in" />,
  },
  {
    title: "Consumed",
    sortBy: "out_bytes_per_second",
    isNumeric: true,
    cell: (topic) => <RateCell topic={topic} flow="out" />,
  },
];

// Where some topics are tiered, each size says where its bytes are.
const TIERED_COLUMNS = COLUMNS.flatMap((column): Column<TopicStatistics>[] => {
  if (column.sortBy !== "size_bytes") return [column];
  const inBucket: Column<TopicStatistics> = {
    title: "In bucket",
    sortBy: "remote_size_bytes",
    isNumeric: true,
    cell: (topic) => (topic.tiered ? bytes(topic.remote_size_bytes) : NONE),
  };
  return [{ ...column, title: "On disk" }, inBucket];
});

function withRecords(
  columns: Column<TopicStatistics>[],
  counts?: Map<string, bigint>,
): Column<TopicStatistics>[] {
  const records: Column<TopicStatistics> = {
    title: "Records",
    isNumeric: true,
    cell: ({ topic }) => atMost(counts?.get(topic)),
  };
  return columns.flatMap((column) => (column.sortBy === "size_bytes" ? [records, column] : column));
}

function NoTopics(props: { search: string; list: ListTopicStatisticsResponse }): JSX.Element {
  const { search, list } = props;
  if (list.total_size > 0) return <Empty title="This page is past the end of the list" />;
  if (list.caveats.length > 0) {
    return <Empty icon="lock" title={`No topic that you may see${search && " matches"}`} />;
  }
  if (search) {
    return (
      <Empty icon="search" title="No topic matches">
        No topic has “{search}” in its name.
      </Empty>
    );
  }
  return (
    <Empty icon="topics" title="No topics yet" action={<CreateTopicButton />}>
      A topic stores a stream of records. Create one, and then produce a record to it.
    </Empty>
  );
}

export function TopicList(): JSX.Element {
  const search = useParameter("q").trim();
  const showsInternal = useParameter("internal") !== "";
  const query = useSteady(
    useQuery("Statistics/ListTopicStatistics", {
      search,
      order_by: useParameter("sort"),
      include_internal: showsInternal,
      page_size: PAGE_SIZE,
      skip: useSkip(),
    }),
  );
  const counts = useRecordCounts(query.data?.topics ?? []);
  // The overview links here to create the first topic.
  const isCreating = useParameter("create") !== "";
  const isReadOnly = useSession().read_only;
  const totals = query.data?.totals;
  return (
    <Page title="Topics" actions={<CreateTopicButton />}>
      {isCreating && !isReadOnly && (
        <CreateTopicDialog onClose={() => setParameters({ create: "" })} />
      )}
      {totals && <Caveats of={[totals]} />}
      <Card
        flush
        filters={
          <>
            <Search label="Search topics" />
            <Checkbox
              label="Show internal topics"
              value={showsInternal}
              onChange={(show) => setParameters({ internal: show ? "1" : "", page: "" })}
            />
          </>
        }
        actions={
          totals &&
          totals.partition_count > 0 && (
            <span className="muted">
              <Figure
                of={totals}
                field="partition_count"
                format={(all) => plural(all, "partition")}
              />{" "}
              · <Size of={totals} />
              {totals.tiered && ` on disk · ${bytes(totals.remote_size_bytes)} in the bucket`}
            </span>
          )
        }
      >
        <Loaded query={query}>
          {(list) => (
            <>
              <Table
                label="Topics"
                columns={withRecords(totals?.tiered ? TIERED_COLUMNS : COLUMNS, counts)}
                rows={list.topics}
                rowKey={({ topic }) => topic}
                defaultSort="name"
                empty={<NoTopics search={search} list={list} />}
              />
              <SkipPager total={list.total_size} noun="topic" />
            </>
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
