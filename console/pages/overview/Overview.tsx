// SPDX-License-Identifier: Apache-2.0
// The first page: health, key figures and recent history.
import { useEffect, useState } from "react";
import type { GetHealthResponse, ListTopicStatisticsResponse } from "weir-api";

import type { ApiError } from "../../api/client";
import { useQuery } from "../../api/query";
import type { Query } from "../../api/query";
import { useSession } from "../../api/session";
import { NONE, bytes, count } from "../../text/format";
import { Caveats, Figure } from "../../ui/Figure";
import { Icon } from "../../ui/Icon";
import { Page, Stat, Stats } from "../../ui/layout";
import { href } from "../../ui/location";
import { Notice, WhyDenied } from "../../ui/states";
import { hasStaleState } from "../topics/topicFigures";
import { Addresses } from "./Addresses";
import { Findings, HealthBadge } from "./Findings";
import { HistoryCharts } from "./HistoryCharts";
import { BusiestTopics, NodeSummary, SUMMARY_ROWS } from "./summaries";
import "./overview.css";

function useBusiestTopics(): Query<ListTopicStatisticsResponse> {
  const request = { order_by: "in_bytes_per_second desc", page_size: SUMMARY_ROWS };
  return useQuery("Statistics/ListTopicStatistics", request);
}

function NodeStat({ health }: { health: Query<GetHealthResponse> }): JSX.Element {
  const cluster = health.data?.cluster;
  if (!cluster) return <Stat label="Nodes online" value={health.error ? "Unknown" : NONE} />;
  const { active_node_count: online, node_count: all } = cluster;
  const isOld = health.error !== undefined;
  return (
    <Stat
      label="Nodes online"
      value={`${count(online)} of ${count(all)}${isOld ? " (old)" : ""}`}
      tone={online < all ? "bad" : "neutral"}
      detail={online < all ? `${count(all - online)} offline` : !isOld && "No node is offline"}
    />
  );
}

interface ContentProps {
  topics: Query<ListTopicStatisticsResponse>;
  // For a user who may describe the cluster.
  health?: Query<GetHealthResponse>;
}

// The trouble is counted as in the findings above it, which include the internal topics.
function PartitionStat({ topics, health }: ContentProps): JSX.Element {
  const totals = topics.data?.totals;
  if (!totals) return <Stat label="Partitions" value={NONE} />;
  const cluster = health?.data?.cluster;
  const stat = { label: "Partitions", value: <Figure of={totals} field="partition_count" /> };
  const offline = cluster?.leaderless_partition_count ?? totals.offline_partition_count;
  const lagging =
    cluster?.under_replicated_partition_count ?? totals.under_replicated_partition_count;
  const all = cluster?.partition_count ?? totals.partition_count;
  const scope = all > totals.partition_count ? ` of ${count(all)} in the whole cluster` : "";
  if (offline > 0) {
    return <Stat {...stat} tone="bad" detail={`${count(offline)} offline${scope}`} />;
  }
  if (lagging > 0) {
    return <Stat {...stat} tone="warning" detail={`${count(lagging)} under-replicated${scope}`} />;
  }
  if (health?.error || topics.error || hasStaleState(totals)) {
    return <Stat {...stat} detail="Their state is unknown" />;
  }
  return <Stat {...stat} detail={cluster ? "All replicas in sync" : "Yours are in sync"} />;
}

// These count only what the user may describe, and no internal topics.
function ContentStats(props: ContentProps): JSX.Element {
  const groups = useQuery("Statistics/ListGroupStatistics", { page_size: 1 }).data;
  const topics = props.topics.data;
  const totals = topics?.totals;
  return (
    <>
      <Stat
        label="Topics"
        value={topics ? <Figure of={topics} field="total_size" /> : NONE}
        detail={<a href={href(["topics"])}>Browse topics</a>}
      />
      <PartitionStat {...props} />
      <Stat
        label="Consumer groups"
        value={groups ? <Figure of={groups} field="total_size" /> : NONE}
        detail={
          groups?.unavailable_coordinator_count ? (
            "Some may be missing"
          ) : (
            <a href={href(["groups"])}>See their lag</a>
          )
        }
      />
      <Stat
        label={totals?.tiered ? "On disk" : "Stored"}
        value={totals ? <Figure of={totals} field="size_bytes" format={bytes} /> : NONE}
        detail={
          totals && (
            <>
              <Figure
                of={totals}
                field={totals.tiered ? "remote_size_bytes" : "replicated_size_bytes"}
                format={bytes}
              />
              {totals.tiered ? " in the bucket" : " with replicas"}
            </>
          )
        }
      />
    </>
  );
}

function TopicCaveats({ topics }: ContentProps): JSX.Element {
  return <Caveats of={topics.data?.totals ? [topics.data.totals] : []} />;
}

function Welcome(): JSX.Element | null {
  const session = useSession();
  if (session.read_only) return null;
  return (
    <section className="card welcome">
      <Icon name="topics" />
      <div>
        <h2>There are no topics yet</h2>
        <p className="muted">Create one, then produce and browse its records in the console.</p>
      </div>
      <a className="button primary" href={href(["topics"], { create: "1" })}>
        Create a topic
      </a>
    </section>
  );
}

function ClusterOverview({ onDenied }: { onDenied: (error: ApiError) => void }): JSX.Element {
  const query = useQuery("Cluster/GetHealth", {});
  const { data: health, error } = query;
  const topics = useBusiestTopics();
  useEffect(() => {
    if (error?.code === "permission_denied") onDenied(error);
  }, [error, onDenied]);
  return (
    <Page title="Overview" status={<HealthBadge query={query} />}>
      {error && !health && (
        <Notice tone="bad">The health of the cluster is unknown: {error.message}</Notice>
      )}
      {health && <Findings findings={health.findings} />}
      {topics.data?.total_size === 0 && topics.data.caveats.length === 0 && <Welcome />}
      <Stats>
        <NodeStat health={query} />
        <ContentStats topics={topics} health={query} />
      </Stats>
      <TopicCaveats topics={topics} />
      <Addresses />
      <HistoryCharts />
      <div className="summaries">
        <NodeSummary activeController={error ? undefined : health?.cluster?.active_controller} />
        <BusiestTopics topics={topics} />
      </div>
    </Page>
  );
}

function RestrictedOverview({ denial }: { denial: ApiError }): JSX.Element {
  const topics = useBusiestTopics();
  return (
    <Page title="Overview" description="The topics and consumer groups that you have access to.">
      <Stats>
        <ContentStats topics={topics} />
      </Stats>
      <TopicCaveats topics={topics} />
      <Addresses />
      <BusiestTopics topics={topics} />
      <Notice tone="neutral">
        Health, nodes and charts need the DESCRIBE permission on the cluster.{" "}
        <WhyDenied error={denial} />
      </Notice>
    </Page>
  );
}

// After one denial it stops asking, which would fill the audit log.
export function Overview(): JSX.Element {
  const [denial, setDenial] = useState<ApiError>();
  return denial ? <RestrictedOverview denial={denial} /> : <ClusterOverview onDenied={setDenial} />;
}
