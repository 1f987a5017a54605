// SPDX-License-Identifier: Apache-2.0
// #/queues and #/queues/ID.
import type { Queue } from "weir-api";

import { call, searchFilter } from "../../api/client";
import { fillPage } from "../../api/pages";
import { useLoad, useSteady } from "../../api/query";
import { count, idOf } from "../../text/format";
import { Search } from "../../ui/controls";
import { Caveats, NoneVisible } from "../../ui/Figure";
import { Badge, Card, Page } from "../../ui/layout";
import { href, useParameter } from "../../ui/location";
import { Empty, Loaded } from "../../ui/states";
import { PAGE_SIZE, Pager, Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { MissingCoordinators, TopicLinks } from "../groups/GroupTable";
import { backlogColumns, backlogOf } from "./backlog";
import { QueuePage } from "./QueuePage";

function QueueLink({ queue }: { queue: Queue }): JSX.Element {
  return (
    <span className="row nowrap">
      <a href={href(["queues", idOf(queue.name)])}>
        <bdi>{idOf(queue.name)}</bdi>
      </a>
      {backlogOf(queue).dead_letter_error && <Badge tone="bad">Dead letters failing</Badge>}
    </span>
  );
}

const COLUMNS: Column<Queue>[] = [
  { title: "Queue", cell: (queue) => <QueueLink queue={queue} /> },
  ...backlogColumns<Queue>(),
  { title: "Members", isNumeric: true, cell: (queue) => count(queue.member_count) },
  {
    title: "Topics",
    cell: ({ topics }) => <TopicLinks topics={topics.map(({ topic }) => topic)} />,
  },
];

function NoQueues({ isFiltered }: { isFiltered: boolean }): JSX.Element {
  if (isFiltered) return <Empty icon="search" title="No queue matches" />;
  return (
    <Empty icon="queues" title="No queues yet">
      A queue appears here when a share consumer joins it, or with the first{" "}
      <code>weir queue receive</code>.
    </Empty>
  );
}

function QueueList(): JSX.Element {
  const search = useParameter("q").trim();
  const page = useParameter("page");
  const filter = searchFilter("queues", search);
  const query = useSteady(
    useLoad(JSON.stringify([filter, page]), async (signal) => {
      let unavailable = 0;
      const filled = await fillPage(page, PAGE_SIZE, async (paging) => {
        const listed = await call("Queues/ListQueues", { filter, ...paging }, signal);
        unavailable = Math.max(unavailable, listed.unavailable_coordinator_count);
        return { items: listed.queues, next: listed.next_page_token, caveats: listed.caveats };
      });
      return { ...filled, unavailable };
    }),
  );
  return (
    <Page
      title="Queues"
      description="A queue is a share group: each record goes to one consumer at a time, until one accepts it."
    >
      <Card flush filters={<Search label="Search queues" />}>
        <Loaded query={query}>
          {({ items, caveats = [], next, unavailable }) => (
            <>
              <MissingCoordinators noun="queues" unavailable={unavailable} />
              <Caveats of={[{ caveats }]} />
              <Table
                label="Queues"
                columns={COLUMNS}
                rows={items}
                rowKey={({ name }) => name}
                empty={
                  unavailable === 0 &&
                  (caveats.length > 0 ? (
                    <NoneVisible noun="queue" />
                  ) : (
                    <NoQueues isFiltered={search !== ""} />
                  ))
                }
              />
              <Pager next={next} />
            </>
          )}
        </Loaded>
      </Card>
    </Page>
  );
}

export function Queues({ path }: { path: string[] }): JSX.Element {
  const id = path.join("/");
  return id ? <QueuePage id={id} /> : <QueueList />;
}
