// SPDX-License-Identifier: Apache-2.0
// One page of consumer groups, sorted and paged by the URL's parameters.
import type { ReactNode } from "react";
import type { GroupStatistics } from "weir-api";

import { useQuery, useSteady } from "../../api/query";
import { NONE, count, plural } from "../../text/format";
import { Caveats, Figure, NoneVisible } from "../../ui/Figure";
import { Badge } from "../../ui/layout";
import type { Tone } from "../../ui/layout";
import { href, useParameter } from "../../ui/location";
import { Loaded, Notice } from "../../ui/states";
import { PAGE_SIZE, SkipPager, Table, useSkip } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import "./groups.css";

const TOPICS_SHOWN = 3;

export function GroupState({ state }: { state: string }): JSX.Element {
  const tones: Record<string, Tone> = { Stable: "good", Empty: "neutral" };
  return <Badge tone={tones[state] ?? "warning"}>{state}</Badge>;
}

// `total` also counts the topics that are not given.
export function TopicLinks(props: { topics: string[]; total?: number }): JSX.Element {
  const { topics, total = topics.length } = props;
  const more = total - TOPICS_SHOWN;
  return (
    <span className="topic-links">
      {topics.slice(0, TOPICS_SHOWN).map((topic) => (
        <a key={topic} href={href(["topics", topic])}>
          {topic}
        </a>
      ))}
      {more > 0 && <span className="muted">and {count(more)} more</span>}
      {total === 0 && NONE}
    </span>
  );
}

export function MissingCoordinators(props: {
  noun: string;
  unavailable: number;
}): JSX.Element | null {
  if (props.unavailable === 0) return null;
  return (
    <div className="group-notice">
      <Notice tone="warning">
        Some {props.noun} may be missing: {plural(props.unavailable, "coordinator")} did not
        respond.
      </Notice>
    </div>
  );
}

const COLUMNS: Column<GroupStatistics>[] = [
  {
    title: "Group",
    sortBy: "name",
    cell: ({ group }) => (
      <a href={href(["groups", group])}>
        <bdi>{group}</bdi>
      </a>
    ),
  },
  { title: "State", sortBy: "state", cell: (group) => <GroupState state={group.state} /> },
  {
    title: "Topics",
    cell: (group) => <TopicLinks topics={group.topics} total={group.topic_count} />,
  },
  {
    title: "Members",
    sortBy: "member_count",
    isNumeric: true,
    cell: (group) => count(group.member_count),
  },
  { title: "Lag", isNumeric: true, cell: (group) => <Figure of={group} field="lag" /> },
];

interface GroupTableProps {
  filter: { search?: string; state?: string; topic?: string };
  empty: ReactNode;
}

export function GroupTable({ filter, empty }: GroupTableProps): JSX.Element {
  const paging = { order_by: useParameter("sort"), skip: useSkip(), page_size: PAGE_SIZE };
  const groups = useSteady(useQuery("Statistics/ListGroupStatistics", { ...filter, ...paging }));
  const columns = COLUMNS.filter(({ title }) => !filter.topic || title !== "Topics");
  return (
    <Loaded query={groups}>
      {({
        groups: rows,
        total_size: total,
        unavailable_coordinator_count: unavailable,
        caveats,
      }) => (
        <>
          <MissingCoordinators noun="groups" unavailable={unavailable} />
          {unavailable === 0 && <Caveats of={[{ caveats }]} />}
          <Table
            label="Consumer groups"
            columns={columns}
            rows={rows}
            rowKey={(row) => row.group}
            defaultSort="name"
            empty={
              total === 0 &&
              unavailable === 0 &&
              (caveats.length > 0 ? <NoneVisible noun="group" /> : empty)
            }
          />
          <SkipPager total={total} noun="group" />
        </>
      )}
    </Loaded>
  );
}
