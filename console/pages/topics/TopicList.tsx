// SPDX-License-Identifier: Apache-2.0
import type { TopicStatistics } from "weir-api";

import { useQuery, useSteady } from "../../api/query";
import { useSession } from "../../api/session";
import { NONE, byteRate, bytes, count, plural } from "../../text/format";
import { Checkbox, Search } from "../../ui/controls";
import { Badge, Card, Page } from "../../ui/layout";
import { href, setParameters, useParameter } from "../../ui/location";
import { Empty, Loaded, Notice } from "../../ui/states";
import { PAGE_SIZE, SkipPager, Table, useSkip } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { CreateTopicButton, CreateTopicDialog } from "./CreateTopicButton";
import { atMost, useRecordCounts } from "./recordCounts";

export function TopicBadges({ topic }: { topic: TopicStatistics }): JSX.Element {
  const offline = topic.offline_partition_count;
  const underReplicated = topic.under_replicated_partition_count;
  return (
    <>
      {offline > 0 && <Badge tone="bad">{count(offline)} offline</Badge>}
      {underReplicated > 0 && (
        <Badge tone="warning">{count(underReplicated)} under-replicated</Badge>
      )}
      {offline + underReplicated === 0 && <Badge tone="good">Healthy</Badge>}
      {topic.internal && <Badge>Internal</Badge>}
      {topic.tiered && <Badge>Tiered</Badge>}
      {topic.mirror && <Badge>Mirrored</Badge>}
    </>
  );
}

function Rate({ value }: { value: string }): JSX.Element {
  return <span className={value === "0" ? "muted" : undefined}>{byteRate(value)}</span>;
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
  { title: "Size", sortBy: "size_bytes", isNumeric: true, cell: (each) => bytes(each.size_bytes) },
  {
    title: "Produced",
    sortBy: "in_bytes_per_second",
    isNumeric: true,
    cell: (topic) => <Rate value={topic.in_bytes_per_second} />,
  },
  {
    title: "Consumed",
    sortBy: "out_bytes_per_second",
    isNumeric: true,
    cell: (topic) => <Rate value={topic.out_bytes_per_second} />,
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

function NoTopics({ search, total }: { search: string; total: number }): JSX.Element {
  if (total > 0) return <Empty title="This page is past the end of the list" />;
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
  const unavailable = query.data?.unavailable_nodes ?? [];
  return (
    <Page title="Topics" actions={<CreateTopicButton />}>
      {isCreating && !isReadOnly && (
        <CreateTopicDialog onClose={() => setParameters({ create: "" })} />
      )}
      {unavailable.length > 0 && (
        <Notice tone="warning">
          Sizes and rates leave out nodes that did not respond: {unavailable.join(", ")}.
        </Notice>
      )}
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
              {plural(totals.partition_count, "partition")} · {bytes(totals.size_bytes)}
              {totals.tiered && ` on disk · ${bytes(totals.remote_size_bytes)} in the bucket`}
            </span>
          )
        }
      >
        <Loaded query={query}>
          {({ topics, total_size }) => (
            <>
              <Table
                label="Topics"
                columns={withRecords(totals?.tiered ? TIERED_COLUMNS : COLUMNS, counts)}
                rows={topics}
                rowKey={({ topic }) => topic}
                defaultSort="name"
                empty={<NoTopics search={search} total={total_size} />}
              />
              <SkipPager total={total_size} noun="topic" />
            </>
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
