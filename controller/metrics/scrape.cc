// SPDX-License-Identifier: Apache-2.0
#include "controller/metrics/scrape.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "common/metadata/topic_config.h"

namespace weir::controller {
namespace {

using metadata::Image;
using telemetry::Detail;
using telemetry::Labels;
using telemetry::Sheet;
using Quorum = quorum::Quorum::Description;

void PutQuorum(Sheet& sheet, const Quorum& quorum) {
  sheet.Gauge("weir_quorum_has_leader", "1 while this controller knows the quorum's leader.",
              quorum.leader.has_value());
  sheet.Gauge("weir_quorum_term", "Its Raft term, which grows with each election.",
              quorum.term.value());
  sheet.Gauge("weir_quorum_commit_index", "The last entry that it knows to be committed.",
              quorum.commit.value());
  sheet.Gauge("weir_quorum_last_index", "The last entry of its log.", quorum.last.value());
  sheet.Gauge("weir_quorum_snapshot_index", "The last entry in this controller's latest snapshot.",
              quorum.snapshot.value());
  sheet.Gauge("weir_quorum_uncommitted_age_seconds",
              "On the leader, how long the oldest uncommitted entry has waited; 0 without one.",
              quorum.uncommitted_age);
}

void PutControllerDisk(Sheet& sheet, const service::ControllerDisks::Disk& disk) {
  sheet.Gauge("weir_controller_disk_full", "1 while its metadata log waits for free space.",
              disk.is_full());
  if (disk.total_bytes() == 0) return sheet.Caveat("weir_controller_disk_free_bytes", "unknown");
  sheet.Gauge("weir_controller_disk_free_bytes", "Free space on its data directory's file system.",
              disk.free_bytes());
  sheet.Gauge("weir_controller_disk_size_bytes", "The size of that file system.",
              disk.total_bytes());
}

void PutMembers(Sheet& sheet, const Quorum& quorum) {
  for (const auto& member : quorum.voters) {
    const Labels labels = {{"controller", std::to_string(member.voter.id.controller.value())}};
    sheet.Gauge("weir_quorum_member_lag_entries",
                "How many entries a controller lags behind the leader.",
                quorum.last.value() - member.match.value(), labels);
    sheet.Gauge("weir_quorum_member_silence_seconds",
                "Time since the leader last heard from a controller.", member.silence, labels);
  }
}

void PutFindings(Sheet& sheet, const service::Findings& findings) {
  auto is_unhealthy = [](const auto& each) {
    return each.severity() == admin::v1::Finding::SEVERITY_UNHEALTHY;
  };
  sheet.Gauge("weir_cluster_healthy", "1 while weir cluster health reports a healthy cluster.",
              std::ranges::none_of(findings, is_unhealthy));
  for (const auto& finding : findings) {
    sheet.Gauge(
        "weir_cluster_findings",
        "1 for each current finding of weir cluster health; the level is unhealthy or warning.", 1,
        {{"reason", finding.reason()}, {"level", is_unhealthy(finding) ? "unhealthy" : "warning"}});
  }
}

void PutStuckPartitions(Sheet& sheet, const service::Findings& findings) {
  std::set<std::string> partitions;
  std::set<std::string> stalled_leaders;
  for (const auto& finding : findings) {
    const std::string& reason = finding.reason();
    if (reason == "hanging_transaction" || reason == "last_stable_offset_stuck") {
      partitions.insert(finding.subject());
    }
    if (reason == "partitions_stalled") stalled_leaders.insert(finding.subject());
  }
  sheet.Gauge("weir_cluster_stalled_leaders",
              "Nodes that lead a partition which has made no progress for five seconds.",
              stalled_leaders.size());
  sheet.Gauge(
      "weir_cluster_stuck_lso_partitions",
      "Partitions whose last stable offset is stuck, which blocks read_committed consumers.",
      partitions.size());
}

void PutNodes(Sheet& sheet, const Image& image) {
  using enum metadata::NodeState;
  for (const auto state : {kActive, kFenced, kStopping}) {
    const auto count =
        std::ranges::count(image.nodes, state, [](const auto& each) { return each.second.state; });
    sheet.Gauge("weir_cluster_nodes", "Storage nodes: active, fenced, stopping.", count,
                {{"state", std::string(NameOf(state))}});
    if (state == kActive) sheet.Gauge("kafka_brokers", "Storage nodes that are active.", count);
  }
}

// Of one partition, a topic or the cluster.
struct Census {
  size_t leaderless = 0;
  size_t under_replicated = 0;
  size_t under_min_isr = 0;
  size_t moving = 0;
  size_t with_suspected_loss = 0;
  size_t replicas = 0;
  size_t in_sync = 0;
  size_t led_by_preferred = 0;

  void Add(const Image& image, const metadata::Partition& partition,
           const metadata::ElectionConfig& config) {
    leaderless += partition.leader == kNoNode;
    under_replicated += partition.is_under_replicated();
    under_min_isr += std::ssize(partition.isr) < EffectiveMinInsync(config, partition);
    moving += partition.is_moving();
    with_suspected_loss += !partition.suspected_losses.empty();
    replicas += partition.replicas.size();
    in_sync += partition.isr.size();
    led_by_preferred += partition.leader == config.leader_racks.PreferredLeaderOf(image, partition);
  }
};

void PutReplicas(Sheet& sheet, const Census& census, const Labels& labels) {
  sheet.Gauge("kafka_topic_partition_replicas", "Replicas.", census.replicas, labels);
  sheet.Gauge("kafka_topic_partition_in_sync_replica", "Replicas that are in sync.", census.in_sync,
              labels);
  sheet.Gauge("kafka_topic_partition_under_replicated_partition",
              "Partitions of which a replica is not in sync.", census.under_replicated, labels);
  sheet.Gauge("kafka_topic_partition_leader_is_preferred",
              "Partitions led by their preferred replica.", census.led_by_preferred, labels);
}

void PutTopic(Sheet& sheet, const Image& image, const metadata::Topic& topic, Detail detail,
              Census* all) {
  const metadata::ElectionConfig config = ElectionConfigOf(image, topic.id);
  sheet.Gauge("kafka_topic_partitions", "Partitions of the topic.", image.PartitionCount(topic.id),
              {{"topic", topic.name}});
  Census untold;
  image.ForEachPartition(topic.id, [&](const PartitionId& id,
                                       const metadata::Partition& partition) {
    all->Add(image, partition, config);
    untold.Add(image, partition, config);
    if (detail == Detail::kTopics) return;
    const Labels labels = {{"topic", topic.name}, {"partition", std::to_string(id.index.value())}};
    PutReplicas(sheet, std::exchange(untold, {}), labels);
    sheet.Gauge("kafka_topic_partition_leader",
                "The leader's node id, or -1. Only with per-partition series.",
                partition.leader.value(), labels);
  });
  if (detail == Detail::kTopics) PutReplicas(sheet, untold, {{"topic", topic.name}});
}

void PutTopics(Sheet& sheet, const Image& image, Detail detail) {
  Census all;
  for (const auto& [id, topic] : image.topics) PutTopic(sheet, image, topic, detail, &all);
  sheet.Gauge("weir_cluster_topics", "Topics, the internal ones too.", image.topics.size());
  sheet.Gauge("weir_cluster_partitions", "Partitions of all topics.", image.partitions.size());
  sheet.Gauge("weir_cluster_leaderless_partitions",
              "Partitions without a leader, which cannot be read or written.", all.leaderless);
  sheet.Gauge("weir_cluster_under_replicated_partitions",
              "Partitions with an out-of-sync replica, not counting replicas that a reassignment "
              "is adding.",
              all.under_replicated);
  sheet.Gauge("weir_cluster_under_min_isr_partitions",
              "Partitions with fewer in-sync replicas than min.insync.replicas.",
              all.under_min_isr);
  sheet.Gauge("weir_cluster_moving_partitions", "Partitions that are being reassigned.",
              all.moving);
  sheet.Gauge("weir_cluster_suspected_loss_partitions",
              "Partitions that may have lost acknowledged records, until an operator accepts that.",
              all.with_suspected_loss);
}

void PutOperations(Sheet& sheet, const Image& image) {
  int64_t running = 0;
  int64_t left = 0;
  for (const auto& [id, operation] : image.operations) {
    if (operation.has_ended()) continue;
    ++running;
    left += operation.left();
  }
  sheet.Gauge("weir_cluster_operations",
              "Reassignments, drains, decommissions and rebalances in progress.", running);
  sheet.Gauge("weir_cluster_operation_partitions_left",
              "Partitions that running operations have yet to reassign.", left);
}

}  // namespace

host::Task<telemetry::Reading> Scrape(const Controller& controller) {
  const auto disk = co_await host::Await<service::ControllerDisks::Disk>(
      [&](auto done) { controller.disks().ReadOwn(std::move(done)); });
  const bool was_active = controller.machine().is_active();
  service::Findings findings;
  if (was_active) {
    findings = co_await host::Await<service::Findings>(
        [&](auto done) { controller.FindHealth(std::move(done)); });
  }
  co_return [findings = std::move(findings), disk,
             is_active = was_active && controller.machine().is_active(), image = controller.image(),
             quorum = controller.quorum() ? controller.quorum()->Describe() : Quorum(),
             sessions = controller.session_count()](Sheet& sheet, Detail detail) {
    sheet.Gauge("weir_controller_active", "1 on the active controller.", is_active);
    sheet.Gauge("weir_controller_sessions", "Storage nodes that have a session with it.", sessions);
    sheet.Gauge("weir_metadata_index",
                "The last entry of the cluster's metadata that it has applied.",
                image.index.value());
    sheet.Gauge("weir_quorum_voters", "Controllers that vote, running or not.",
                std::ranges::count(image.voters, false, &metadata::Voter::is_learner));
    PutQuorum(sheet, quorum);
    PutControllerDisk(sheet, disk);
    if (!is_active) return;
    PutMembers(sheet, quorum);
    PutFindings(sheet, findings);
    PutStuckPartitions(sheet, findings);
    PutNodes(sheet, image);
    PutTopics(sheet, image, detail);
    PutOperations(sheet, image);
  };
}

}  // namespace weir::controller
