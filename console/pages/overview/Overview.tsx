// SPDX-License-Identifier: Apache-2.0
// The first page: health, key figures and recent history.
import { useEffect, useState } from "react";
import type { GetClusterResponse, ListTopicStatisticsResponse } from "weir-api";

import type { ApiError } from "../../api/client";
import { useQuery } from "../../api/query";
import type { Query } from "../../api/query";
import { useSession } from "../../api/session";
import { NONE, bytes, count } from "../../text/format";
import { Icon } from "../../ui/Icon";
import { Page, Stat, Stats } from "../../ui/layout";
import { href } from "../../ui/location";
import { Notice, WhyDenied } from "../../ui/states";
import { Addresses } from "./Addresses";
import { Findings, HealthBadge } from "./Findings";
import { HistoryCharts } from "./HistoryCharts";
import { BusiestTopics, NodeSummary, SUMMARY_ROWS } from "./summaries";
import "./overview.css";

function useBusiestTopics(): Query<ListTopicStatisticsResponse> {
  const request = { order_by: "in_bytes_per_second desc", page_size: SUMMARY_ROWS };
  return useQuery("Statistics/ListTopicStatistics", request);
}

function NodeStat({ cluster }: { cluster?: GetClusterResponse }): JSX.Element {
  if (!cluster) return <Stat label="Nodes online" value={NONE} />;
  const { active_node_count: online, node_count: all } = cluster;
  return (
    <Stat
      label="Nodes online"
      value={`${count(online)} of ${count(all)}`}
      tone={online < all ? "bad" : "neutral"}
      detail={online < all ? `${count(all - online)} offline` : "No node is offline"}
    />
  );
}

interface ContentProps {
  topics?: ListTopicStatisticsResponse;
  // For a user who may describe the cluster.
  cluster?: GetClusterResponse;
}

// The trouble is counted as in the findings above it, which include the internal topics.
function PartitionStat({ topics, cluster }: ContentProps): JSX.Element {
  const totals = topics?.totals;
  if (!totals) return <Stat label="Partitions" value={NONE} />;
  const stat = { label: "Partitions", value: count(totals.partition_count) };
  const offline = cluster?.leaderless_partition_count ?? totals.offline_partition_count;
  const lagging =
    cluster?.under_replicated_partition_count ?? totals.under_replicated_partition_count;
  const all = cluster?.partition_count ?? totals.partition_count;
  const scope = all > totals.partition_count ? ` of ${count(all)} with internal ones` : "";
  if (offline > 0) {
    return <Stat {...stat} tone="bad" detail={`${count(offline)} offline${scope}`} />;
  }
  if (lagging === 0) return <Stat {...stat} detail="All replicas in sync" />;
  return <Stat {...stat} tone="warning" detail={`${count(lagging)} under-replicated${scope}`} />;
}

// These count only what the user may describe, and no internal topics.
function ContentStats({ topics, cluster }: ContentProps): JSX.Element {
  const groups = useQuery("Statistics/ListGroupStatistics", { page_size: 1 }).data;
  const totals = topics?.totals;
  return (
    <>
      <Stat
        label="Topics"
        value={topics ? count(topics.total_size) : NONE}
        detail={<a href={href(["topics"])}>Browse topics</a>}
      />
      <PartitionStat topics={topics} cluster={cluster} />
      <Stat
        label="Consumer groups"
        value={groups ? count(groups.total_size) : NONE}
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
        value={totals ? bytes(totals.size_bytes) : NONE}
        detail={
          totals?.tiered
            ? `${bytes(totals.remote_size_bytes)} in the bucket`
            : totals && `${bytes(totals.replicated_size_bytes)} with replicas`
        }
      />
    </>
  );
}

function Welcome(): JSX.Element | null {
  const session = useSession();
  if (session.read_only) return null;
  // ACLs may hide the topics of others.
  const hasAcls = session.authorization === "enforce";
  return (
    <section className="card welcome">
      <Icon name="topics" />
      <div>
        <h2>{hasAcls ? "You have no topics yet" : "There are no topics yet"}</h2>
        <p className="muted">Create one, then produce and browse its records in the console.</p>
      </div>
      <a className="button primary" href={href(["topics"], { create: "1" })}>
        Create a topic
      </a>
    </section>
  );
}

function ClusterOverview({ onDenied }: { onDenied: (error: ApiError) => void }): JSX.Element {
  const { data: health, error } = useQuery("Cluster/GetHealth", {});
  const topics = useBusiestTopics();
  useEffect(() => {
    if (error?.code === "permission_denied") onDenied(error);
  }, [error, onDenied]);
  return (
    <Page title="Overview" status={health && !error && <HealthBadge health={health} />}>
      {error && !health && (
        <Notice tone="bad">The health of the cluster is unknown: {error.message}</Notice>
      )}
      {health && <Findings findings={health.findings} />}
      {topics.data?.total_size === 0 && <Welcome />}
      <Stats>
        <NodeStat cluster={health?.cluster} />
        <ContentStats topics={topics.data} cluster={health?.cluster} />
      </Stats>
      {health && <Addresses />}
      <HistoryCharts />
      <div className="summaries">
        <NodeSummary activeController={health?.cluster?.active_controller} />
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
        <ContentStats topics={topics.data} />
      </Stats>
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
