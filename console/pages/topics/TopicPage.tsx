// SPDX-License-Identifier: Apache-2.0
import type { Topic, TopicStatistics } from "weir-api";

import { useLoad, useQuery } from "../../api/query";
import { bytes, count, idOf, timestamp } from "../../text/format";
import { ActionButton } from "../../ui/actions";
import { Caveats } from "../../ui/Figure";
import { Page, Stat, Stats, Tabs } from "../../ui/layout";
import { href, useParameter } from "../../ui/location";
import { Loaded, Notice } from "../../ui/states";
import { TopicTiering } from "../tiering/TopicTiering";
import { TopicConsumers } from "../groups/TopicConsumers";
import { RecordBrowser } from "../records/RecordBrowser";
import { TrimButton } from "../records/TrimButton";
import { TopicSchemas } from "../schemas/TopicSchemas";
import { ReplicationDialog } from "./ReplicationDialog";
import { atMost, countRecords } from "./recordCounts";
import { AddPartitionsDialog, DeleteTopicDialog } from "./topicActions";
import { Rate, Size } from "./topicFigures";
import { TopicBadges, TopicList } from "./TopicList";
import { TopicPartitions } from "./TopicPartitions";
import { TopicSettings } from "./TopicSettings";

interface TopicProps {
  topic: Topic;
  figures?: TopicStatistics;
}

function MirrorNotice({ mirror, topic }: { mirror: string; topic: string }): JSX.Element {
  return (
    <Notice tone="neutral">
      This topic is read-only until it is promoted. The mirror{" "}
      <a href={href(["mirrors", mirror, topic])}>{mirror}</a> copies it from another cluster.
    </Notice>
  );
}

function DamageNotice(): JSX.Element {
  return (
    <Notice tone="bad">
      Some records are missing or corrupt, and consumers may wait at them. The{" "}
      <a href={href(["overview"])}>health findings</a> say which, and what to do.
    </Notice>
  );
}

function KeyFigures({ topic, figures }: TopicProps): JSX.Element {
  const records = useLoad(topic.name, (signal) => countRecords(idOf(topic.name), signal));
  return (
    <Stats>
      <Stat label="Partitions" value={count(topic.partition_count)} />
      <Stat
        label="Replication factor"
        value={figures?.replication_factor ?? topic.replication_factor}
      />
      <Stat label="Records" value={atMost(records.data)} detail="Counted by offsets" />
      <Stat
        label={figures?.tiered ? "On disk" : "Size"}
        value={<Size of={figures} />}
        detail={figures?.tiered && `${bytes(figures.remote_size_bytes)} in the bucket`}
      />
      <Stat label="Produced" value={<Rate of={figures} flow="in" />} />
      <Stat label="Consumed" value={<Rate of={figures} flow="out" />} />
    </Stats>
  );
}

function TopicTabs({ topic, figures }: TopicProps): JSX.Element {
  const name = idOf(topic.name);
  const requested = useParameter("tab");
  const isReadOnly = figures?.internal || Boolean(figures?.mirror);
  const tiering = { id: "tiering", label: "Tiered storage", view: <TopicTiering topic={name} /> };
  const tabs = [
    {
      id: "records",
      label: "Records",
      view: <RecordBrowser topic={name} isReadOnly={isReadOnly} />,
    },
    {
      id: "partitions",
      label: "Partitions",
      view: <TopicPartitions topic={topic} figures={figures} />,
    },
    ...(figures?.tiered || requested === tiering.id ? [tiering] : []),
    { id: "consumers", label: "Consumers", view: <TopicConsumers topic={name} /> },
    { id: "schemas", label: "Schemas", view: <TopicSchemas topic={name} /> },
    { id: "settings", label: "Settings", view: <TopicSettings topic={name} /> },
  ].map((tab) => ({ ...tab, href: href(["topics", name], { tab: tab.id }) }));
  const current = tabs.find(({ id }) => id === requested) ?? tabs[0];
  return (
    <>
      <Tabs current={current.id} tabs={tabs} />
      {current.view}
    </>
  );
}

function TopicActions({ topic }: TopicProps): JSX.Element {
  return (
    <>
      <ActionButton label="Add partitions">
        {(close) => <AddPartitionsDialog topic={topic} onClose={close} />}
      </ActionButton>
      <ActionButton label="Change replicas">
        {(close) => <ReplicationDialog topic={topic} onClose={close} />}
      </ActionButton>
      <TrimButton topic={idOf(topic.name)} />
      <ActionButton label="Delete" kind="danger">
        {(close) => <DeleteTopicDialog topic={topic} onClose={close} />}
      </ActionButton>
    </>
  );
}

function TopicPage({ name }: { name: string }): JSX.Element {
  const query = useQuery("Topics/GetTopic", { name: `topics/${name}`, read_mask: "topic" });
  const figures = useQuery("Statistics/ListTopicStatistics", { topic: name }).data?.topics[0];
  const topic = query.data?.topic;
  return (
    <Page
      title={name}
      parent={{ label: "Topics", href: href(["topics"]) }}
      status={figures && <TopicBadges topic={figures} />}
      description={topic && `Created ${timestamp(topic.created_at_ms)}`}
      actions={topic && <TopicActions topic={topic} />}
    >
      <Loaded query={query}>
        {() =>
          topic && (
            <>
              {figures?.mirror && <MirrorNotice mirror={figures.mirror} topic={name} />}
              {Boolean(figures?.damaged_partition_count) && <DamageNotice />}
              <KeyFigures topic={topic} figures={figures} />
              {figures && <Caveats of={[figures]} />}
              <TopicTabs key={topic.topic_id} topic={topic} figures={figures} />
            </>
          )
        }
      </Loaded>
    </Page>
  );
}

export function Topics({ path }: { path: string[] }): JSX.Element {
  return path[0] ? <TopicPage name={path[0]} /> : <TopicList />;
}
