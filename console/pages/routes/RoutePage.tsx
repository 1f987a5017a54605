// SPDX-License-Identifier: Apache-2.0
// One route: its rules, its progress, and what it makes of recent records.
import type { GetRouteResponse, Route, RoutePartition, RouteRule } from "weir-api";

import { useQuery } from "../../api/query";
import { NONE, count, plural, timestamp } from "../../text/format";
import { Caveats, Figure } from "../../ui/Figure";
import { Card, Details, Page, Stat, Stats, Tabs } from "../../ui/layout";
import { href, useParameter } from "../../ui/location";
import { Empty, Loaded, Notice } from "../../ui/states";
import { PAGE_SIZE, SkipPager, Table, useSkip } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { TestResults } from "./PatternTest";
import { RouteActions } from "./RouteActions";
import { RouteState, TopicList } from "./routeParts";

const TABS = { rules: "Rules", partitions: "Partitions", records: "Recent records" };

const RULE_COLUMNS: Column<RouteRule & { number: number }>[] = [
  { title: "Rule", cell: ({ number }) => number },
  { title: "Target", cell: ({ target }) => <TopicList topics={[target]} /> },
  { title: "Pattern", cell: ({ pattern }) => <bdi className="route-pattern mono">{pattern}</bdi> },
];

function figure(
  title: string,
  of: (row: RoutePartition) => string | undefined,
): Column<RoutePartition> {
  return {
    title,
    isNumeric: true,
    cell: (row) => (row.position === "-1" ? NONE : count(of(row) ?? 0)),
  };
}

const PARTITION_COLUMNS: Column<RoutePartition>[] = [
  { title: "Partition", cell: ({ partition }) => partition },
  figure("Position", ({ position }) => position),
  { title: "Lag", isNumeric: true, cell: (row) => <Figure of={row} field="lag" /> },
  figure("Matched", ({ counts }) => counts?.matched),
  figure("Unmatched", ({ counts }) => counts?.unmatched),
  figure("Not JSON", ({ counts }) => counts?.invalid),
  {
    title: "Problem",
    cell: ({ stuck_reason }) =>
      stuck_reason ? <div className="described">{stuck_reason}</div> : NONE,
  },
];

function Problems({ route }: { route: Route }): JSX.Element {
  const { rejected = "0", expired = "0" } = route.counts ?? {};
  return (
    <>
      {route.stuck_reason && (
        <Notice tone="bad">
          The route waits: {route.stuck_reason}. {route.next_step && `${route.next_step}.`}
        </Notice>
      )}
      <Caveats of={[route]} />
      {rejected !== "0" && (
        <Notice tone="warning">
          It has skipped {plural(rejected, "record")} that it could not copy.
        </Notice>
      )}
      {expired !== "0" && (
        <Notice tone="warning">
          The source deleted {plural(expired, "offset")} that the route had not read yet.
        </Notice>
      )}
    </>
  );
}

function Figures({ route }: { route: Route }): JSX.Element {
  const { matched = "0", unmatched = "0", invalid = "0" } = route.counts ?? {};
  return (
    <Stats>
      <Stat label="Lag" value={<Figure of={route} field="lag" />} detail="Records yet to route" />
      <Stat label="Matched" value={count(matched)} detail="Copied to a target" />
      <Stat label="Unmatched" value={count(unmatched)} detail="No rule applied" />
      <Stat
        label="Not JSON"
        value={count(invalid)}
        detail={route.invalid_target ? `Copied to ${route.invalid_target}` : "Only counted"}
      />
    </Stats>
  );
}

function Rules({ route }: { route: Route }): JSX.Element {
  const skip = useSkip();
  const rules = route.rules.map((rule, index) => ({ ...rule, number: index + 1 }));
  return (
    <Card flush>
      <Table
        label="Rules"
        columns={RULE_COLUMNS}
        rows={rules.slice(skip, skip + PAGE_SIZE)}
        rowKey={({ number }) => number}
      />
      <SkipPager total={rules.length} noun="rule" />
    </Card>
  );
}

function Partitions({ partitions }: { partitions: RoutePartition[] }): JSX.Element {
  const skip = useSkip();
  return (
    <Card flush>
      <Table
        label="Partitions"
        columns={PARTITION_COLUMNS}
        rows={partitions.slice(skip, skip + PAGE_SIZE)}
        rowKey={({ partition }) => partition}
        empty={<Empty title="No partitions to show" />}
      />
      <SkipPager total={partitions.length} noun="partition" />
    </Card>
  );
}

function Contents({
  id,
  response,
}: {
  id: string;
  response: GetRouteResponse;
}): JSX.Element | null {
  const chosen = useParameter("tab");
  const tab = Object.keys(TABS).includes(chosen) ? chosen : "rules";
  const { route, partitions } = response;
  if (!route) return null;
  const tabs = Object.entries(TABS).map(([each, label]) => ({
    id: each,
    label,
    href: href(["routes", id], { tab: each }),
  }));
  return (
    <div className="stack">
      <Problems route={route} />
      <Figures route={route} />
      <Card>
        <Details
          items={{
            Source: <TopicList topics={[route.source]} />,
            "Runs as": <bdi>{route.owner}</bdi>,
            Created: timestamp(route.create_time_ms),
          }}
        />
      </Card>
      <Tabs current={tab} tabs={tabs} />
      {tab === "rules" && <Rules route={route} />}
      {tab === "partitions" && <Partitions partitions={partitions} />}
      {tab === "records" && <TestResults topic={route.source} request={{ name: route.name }} />}
    </div>
  );
}

export function RoutePage({ id }: { id: string }): JSX.Element {
  const query = useQuery("Routes/GetRoute", { name: `routes/${id}` });
  const route = query.data?.route;
  const held = query.data?.partitions.filter((each) => each.held) ?? [];
  return (
    <Page
      title={id}
      parent={{ label: "Routes", href: href(["routes"]) }}
      status={route && <RouteState route={route} />}
      actions={route && <RouteActions route={route} held={held} />}
    >
      <Loaded query={query}>{(response) => <Contents id={id} response={response} />}</Loaded>
    </Page>
  );
}
