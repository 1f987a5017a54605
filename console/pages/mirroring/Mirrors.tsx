// SPDX-License-Identifier: Apache-2.0
// #/mirrors, #/mirrors/NAME and #/mirrors/NAME/TOPIC.
import type { Mirror } from "weir-api";

import { call, searchFilter } from "../../api/client";
import { fillPage } from "../../api/pages";
import { useLoad, useSteady } from "../../api/query";
import { NONE, count, duration, idOf } from "../../text/format";
import { Search } from "../../ui/controls";
import { Card, Page } from "../../ui/layout";
import { href, useParameter } from "../../ui/location";
import { Empty, Loaded } from "../../ui/states";
import { PAGE_SIZE, Pager, Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { CreateMirrorButton } from "./CreateMirrorButton";
import { MirrorPage } from "./MirrorPage";
import { MirrorState, hasCopies, lagOf } from "./mirrorParts";
import { MirrorTopicPage } from "./MirrorTopicPage";

function Source({ mirror }: { mirror: Mirror }): JSX.Element {
  const [first, ...others] = mirror.spec?.source?.bootstrap_servers ?? [];
  return (
    <>
      <bdi>{first}</bdi>
      {others.length > 0 && <span className="muted"> and {count(others.length)} more</span>}
    </>
  );
}

const COLUMNS: Column<Mirror>[] = [
  { title: "Mirror", cell: ({ name }) => <a href={href(["mirrors", idOf(name)])}>{idOf(name)}</a> },
  { title: "State", cell: (mirror) => <MirrorState mirror={mirror} /> },
  { title: "Lag", isNumeric: true, cell: (mirror) => (hasCopies(mirror) ? lagOf(mirror) : NONE) },
  {
    title: "Lag in time",
    isNumeric: true,
    cell: (mirror) => (hasCopies(mirror) ? duration(mirror.lag_ms) : NONE),
  },
  { title: "Topics", isNumeric: true, cell: ({ topic_count }) => count(topic_count) },
  { title: "Promoted", isNumeric: true, cell: (mirror) => count(mirror.promoted_topic_count) },
  { title: "Problems", isNumeric: true, cell: ({ problems }) => count(problems.length) },
  { title: "Source", cell: (mirror) => <Source mirror={mirror} /> },
];

function NoMirrors({ isFiltered }: { isFiltered: boolean }): JSX.Element {
  if (isFiltered) return <Empty icon="search" title="No mirror matches" />;
  return (
    <Empty icon="mirrors" title="No mirrors yet">
      Create one to move in from Kafka, or to keep a copy of another cluster for disaster recovery.
    </Empty>
  );
}

function MirrorList(): JSX.Element {
  const search = useParameter("q").trim();
  const page = useParameter("page");
  const filter = searchFilter("mirrors", search);
  const query = useSteady(
    useLoad(JSON.stringify([filter, page]), (signal) =>
      fillPage(page, PAGE_SIZE, async (paging) => {
        const listed = await call("Mirrors/ListMirrors", { filter, ...paging }, signal);
        return { items: listed.mirrors, next: listed.next_page_token };
      }),
    ),
  );
  return (
    <Page
      title="Mirrors"
      description="A mirror copies the topics of another cluster, and keeps their offsets."
      actions={<CreateMirrorButton />}
    >
      <Card flush filters={<Search label="Search mirrors" />}>
        <Loaded query={query}>
          {({ items, next }) => (
            <>
              <Table
                label="Mirrors"
                columns={COLUMNS}
                rows={items}
                rowKey={({ name }) => name}
                empty={<NoMirrors isFiltered={search !== ""} />}
              />
              <Pager next={next} />
            </>
          )}
        </Loaded>
      </Card>
    </Page>
  );
}

export function Mirrors({ path }: { path: string[] }): JSX.Element {
  const [id, topic] = path;
  if (!id) return <MirrorList />;
  return topic ? <MirrorTopicPage id={id} name={topic} /> : <MirrorPage id={id} />;
}
