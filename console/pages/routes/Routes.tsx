// SPDX-License-Identifier: Apache-2.0
// #/routes and #/routes/NAME.
import type { Route } from "weir-api";

import { call, searchFilter } from "../../api/client";
import { fillPage } from "../../api/pages";
import { useLoad, useSteady } from "../../api/query";
import { count, idOf } from "../../text/format";
import { Search } from "../../ui/controls";
import { Caveats, Figure, NoneVisible } from "../../ui/Figure";
import { Card, Page, Tabs } from "../../ui/layout";
import { href, useParameter } from "../../ui/location";
import { Empty, Loaded } from "../../ui/states";
import { PAGE_SIZE, Pager, Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { CreateRouteButton } from "./CreateRouteButton";
import { PatternTest } from "./PatternTest";
import { RoutePage } from "./RoutePage";
import { RouteState, TopicList } from "./routeParts";

const COLUMNS: Column<Route>[] = [
  { title: "Route", cell: ({ name }) => <a href={href(["routes", idOf(name)])}>{idOf(name)}</a> },
  { title: "State", cell: (route) => <RouteState route={route} /> },
  { title: "Source", cell: ({ source }) => <TopicList topics={[source]} /> },
  {
    title: "Targets",
    cell: ({ rules, invalid_target }) => (
      <TopicList topics={[...rules.map(({ target }) => target), invalid_target]} />
    ),
  },
  { title: "Rules", isNumeric: true, cell: ({ rules }) => count(rules.length) },
  { title: "Lag", isNumeric: true, cell: (route) => <Figure of={route} field="lag" /> },
];

function NoRoutes({ isFiltered }: { isFiltered: boolean }): JSX.Element {
  if (isFiltered) return <Empty icon="search" title="No route matches" />;
  return (
    <Empty icon="routes" title="No routes yet">
      Test a pattern on the recent records of a topic, and then create a route from it.
    </Empty>
  );
}

function RouteTable(): JSX.Element {
  const search = useParameter("q").trim();
  const page = useParameter("page");
  const filter = searchFilter("routes", search);
  const query = useSteady(
    useLoad(JSON.stringify([filter, page]), (signal) =>
      fillPage(page, PAGE_SIZE, async (paging) => {
        const listed = await call("Routes/ListRoutes", { filter, ...paging }, signal);
        return { items: listed.routes, next: listed.next_page_token, caveats: listed.caveats };
      }),
    ),
  );
  return (
    <Card flush filters={<Search label="Search routes" />}>
      <Loaded query={query}>
        {({ items, caveats = [], next }) => (
          <>
            <Caveats of={[{ caveats }]} />
            <Table
              label="Routes"
              columns={COLUMNS}
              rows={items}
              rowKey={({ name }) => name}
              empty={
                caveats.length > 0 ? (
                  <NoneVisible noun="route" />
                ) : (
                  <NoRoutes isFiltered={search !== ""} />
                )
              }
            />
            <Pager next={next} />
          </>
        )}
      </Loaded>
    </Card>
  );
}

function RouteList(): JSX.Element {
  const tab = useParameter("tab") === "test" ? "test" : "all";
  const tabs = [
    { id: "all", label: "All routes", href: href(["routes"]) },
    { id: "test", label: "Test a pattern", href: href(["routes"], { tab: "test" }) },
  ];
  return (
    <Page
      title="Routes"
      description="A route copies each record that matches a pattern to another topic, exactly once."
      actions={<CreateRouteButton />}
    >
      <Tabs current={tab} tabs={tabs} />
      {tab === "test" ? <PatternTest /> : <RouteTable />}
    </Page>
  );
}

export function Routes({ path }: { path: string[] }): JSX.Element {
  return path[0] ? <RoutePage id={path[0]} /> : <RouteList />;
}
