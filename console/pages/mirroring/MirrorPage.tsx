// SPDX-License-Identifier: Apache-2.0
// One mirror: its problems, its lag and its topics.
import type { Mirror, MirrorTopic } from "weir-api";

import { useQuery } from "../../api/query";
import { NONE, count, duration, plural } from "../../text/format";
import { Search } from "../../ui/controls";
import { Caveats, figureText } from "../../ui/Figure";
import { Card, Page, Stat, Stats, Tabs } from "../../ui/layout";
import { href, useParameter } from "../../ui/location";
import { Empty, Loaded, Notice } from "../../ui/states";
import { PAGE_SIZE, SkipPager, Table, useSkip } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { MirrorActions } from "./MirrorActions";
import { MirrorSettings, SyncStatus, ago } from "./mirrorDetails";
import { MirrorState, Problems, TopicState, hasCopies, isWritable, lagOf } from "./mirrorParts";

const TABS = { topics: "Topics", sync: "Sync status", settings: "Settings" };

interface ContentsProps {
  id: string;
  mirror: Mirror;
  topics: MirrorTopic[];
}

function noteOf(topic: MirrorTopic): string {
  const notes = [
    topic.waiting_for && `Waits for ${topic.waiting_for}`,
    topic.stuck_partition_count > 0 && `${plural(topic.stuck_partition_count, "partition")} stuck`,
    topic.skipped_offsets !== "0" && `${plural(topic.skipped_offsets, "offset")} skipped`,
    topic.state === "STATE_FAILED_OVER" &&
      `Offsets left at the source: ${figureText(topic, "lag")}`,
  ];
  return notes.filter(Boolean).join("; ");
}

function topicColumns(id: string, mirror: Mirror): Column<MirrorTopic>[] {
  return [
    { title: "Topic", cell: ({ topic }) => <a href={href(["mirrors", id, topic])}>{topic}</a> },
    { title: "State", cell: (topic) => <TopicState mirror={mirror} topic={topic} /> },
    { title: "Lag", isNumeric: true, cell: (topic) => (isWritable(topic) ? NONE : lagOf(topic)) },
    {
      title: "Lag in time",
      isNumeric: true,
      cell: (topic) => (isWritable(topic) ? NONE : duration(topic.lag_ms)),
    },
    { title: "Partitions", isNumeric: true, cell: (topic) => count(topic.partition_count) },
    { title: "Notes", cell: (topic) => noteOf(topic) || NONE },
  ];
}

function NoTopics({ isFiltered }: { isFiltered: boolean }): JSX.Element {
  if (isFiltered) return <Empty icon="search" title="No topic matches" />;
  return (
    <Empty icon="topics" title="No topics yet">
      The mirror creates each topic of the source that its filters match. A topic that exists here
      already is copied only after a failback.
    </Empty>
  );
}

function Topics({ id, mirror, topics }: ContentsProps): JSX.Element {
  const search = useParameter("q").trim().toLowerCase();
  const skip = useSkip();
  const found = topics.filter(({ topic }) => topic.toLowerCase().includes(search));
  return (
    <Card flush filters={<Search label="Search topics" />}>
      <Table
        label="Mirrored topics"
        columns={topicColumns(id, mirror)}
        rows={found.slice(skip, skip + PAGE_SIZE)}
        rowKey={({ topic }) => topic}
        empty={<NoTopics isFiltered={search !== ""} />}
      />
      <SkipPager total={found.length} noun="topic" />
    </Card>
  );
}

function Figures({ mirror }: { mirror: Mirror }): JSX.Element {
  const isCopying = hasCopies(mirror);
  const groupsAge = mirror.state === "STATE_FINISHED" ? undefined : mirror.sync?.groups_age_ms;
  return (
    <Stats>
      <Stat label="Lag" value={isCopying ? lagOf(mirror) : NONE} detail="Offsets yet to copy" />
      <Stat
        label="Lag in time"
        value={isCopying ? duration(mirror.lag_ms) : NONE}
        detail="What a failover would lose"
      />
      <Stat
        label="Topics"
        value={count(mirror.topic_count)}
        detail={`${count(mirror.promoted_topic_count)} promoted`}
      />
      <Stat label="Group offsets" value={groupsAge ? ago(groupsAge) : NONE} detail="Last copied" />
    </Stats>
  );
}

function Contents({ id, mirror, topics }: ContentsProps): JSX.Element {
  const chosen = useParameter("tab");
  const tab = Object.keys(TABS).includes(chosen) ? chosen : "topics";
  const tabs = Object.entries(TABS).map(([each, label]) => ({
    id: each,
    label,
    href: href(["mirrors", id], { tab: each }),
  }));
  return (
    <div className="stack">
      <Problems problems={mirror.problems} />
      {mirror.state === "STATE_FINISHED" && (
        <Notice tone="neutral">
          All its topics are writable, and it copies nothing any more. Delete it when the source is
          out of use.
        </Notice>
      )}
      <Caveats of={[mirror]} />
      <Figures mirror={mirror} />
      <Tabs current={tab} tabs={tabs} />
      {tab === "topics" && <Topics id={id} mirror={mirror} topics={topics} />}
      {tab === "sync" && <SyncStatus mirror={mirror} />}
      {tab === "settings" && <MirrorSettings mirror={mirror} />}
    </div>
  );
}

export function MirrorPage({ id }: { id: string }): JSX.Element {
  const query = useQuery("Mirrors/GetMirror", { name: `mirrors/${id}` });
  const { mirror, topics = [] } = query.data ?? {};
  return (
    <Page
      title={id}
      parent={{ label: "Mirrors", href: href(["mirrors"]) }}
      status={mirror && <MirrorState mirror={mirror} />}
      actions={mirror && <MirrorActions mirror={mirror} topics={topics} />}
    >
      <Loaded query={query}>
        {() => mirror && <Contents id={id} mirror={mirror} topics={topics} />}
      </Loaded>
    </Page>
  );
}
