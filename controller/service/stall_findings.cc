// SPDX-License-Identifier: Apache-2.0
#include "controller/service/stall_findings.h"

#include <chrono>
#include <cstdint>
#include <map>
#include <ranges>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "common/base/concat.h"
#include "common/base/planted_bug.h"
#include "common/base/strings.h"
#include "common/metadata/topic_config.h"
#include "controller/service/report_entries.h"

namespace weir::service {
namespace {

using StalledPartition = node::v1::HealthReport::StalledPartition;

constexpr Duration kMetadataStallMin = std::chrono::seconds(5);
constexpr size_t kStalledNamedMax = 3;

// What the stalled partitions of one leader wait for.
enum class StallCause : uint8_t { kNotServing, kOwnDisk, kFollowers };

struct Stall {
  std::vector<decide::PartitionName> partitions;
  std::set<int32_t> awaited_nodes;
};

StallCause CauseOf(const StalledPartition& stalled, int32_t leader) {
  if (!stalled.is_serving()) return StallCause::kNotServing;
  for (const int32_t node : stalled.awaited_nodes()) {
    if (node == leader) return StallCause::kOwnDisk;
  }
  return StallCause::kFollowers;
}

// Nothing commits below min.insync.replicas, which has a finding of its own.
bool IsUnexplained(const metadata::Image& image, const StalledPartition& stalled) {
  const TopicId topic = TopicId::FromBytes(stalled.topic_id()).value_or(TopicId());
  const metadata::Partition& record =
      *image.partitions.Find({topic, PartitionIndex(stalled.partition())});
  return record.leader_epoch == LeaderEpoch(stalled.leader_epoch()) &&
         std::ssize(record.isr) >=
             metadata::EffectiveMinInsync(metadata::ElectionConfigOf(image, topic), record);
}

// As in "node 2, node 3".
std::string EachNamed(const char* noun, const std::set<int32_t>& ids) {
  std::string names;
  for (const int32_t id : ids) names += Concat(names.empty() ? "" : ", ", noun, " ", id);
  return names;
}

void AddStall(int32_t leader, StallCause cause, const Stall& stall, Findings& findings) {
  std::ostringstream message;
  message << "node " << leader
          << (cause == StallCause::kNotServing ? " has not begun to serve as the leader of"
                                               : " has committed no record of");
  message << " "
          << Joined(stall.partitions | std::views::take(kStalledNamedMax), ", ",
                    Concat<decide::PartitionName>);
  if (stall.partitions.size() > kStalledNamedMax) message << " and others";
  message << " for several seconds, so ";
  if (cause == StallCause::kNotServing) {
    message << "producers and consumers wait. Check its log and its disks";
  } else if (cause == StallCause::kOwnDisk) {
    message << "producers wait. It has not stored the records itself. Check its disks";
  } else {
    message << "producers wait. The records have not been stored by "
            << (stall.awaited_nodes.empty() ? "a follower" : EachNamed("node", stall.awaited_nodes))
            << ". Check the disks there, and the network path to node " << leader;
  }
  AddFinding(findings, admin::v1::Finding::SEVERITY_UNHEALTHY, "partitions_stalled",
             Concat("nodes/", leader), message);
}

}  // namespace

bool IsMetadataStalled(const HealthFacts& facts) {
  return facts.quorum.commit_stall >= kMetadataStallMin;
}

void FindStalledMetadata(const HealthFacts& facts, Findings& findings) {
  if (!IsMetadataStalled(facts)) return;
  std::set<int32_t> lacking;
  for (const auto& known : facts.quorum.voters) {
    if (known.voter.is_learner || known.match > facts.quorum.commit) continue;
    lacking.insert(known.voter.id.controller.value());
  }
  std::ostringstream message;
  message << "the controllers have committed no metadata for "
          << facts.quorum.commit_stall / std::chrono::seconds(1)
          << " s, so no topic or setting can be changed, and no failed leader is replaced. The "
             "next entry has not been stored by "
          << (lacking.empty() ? "a majority" : EachNamed("controller", lacking))
          << ". Check the logs there for a full or hung disk, and the network between the "
             "controllers";
  AddFinding(findings, admin::v1::Finding::SEVERITY_UNHEALTHY, "metadata_stalled", "", message);
}

void FindStalledPartitions(const HealthFacts& facts, Findings& findings) {
  if (PLANTED_BUG("health: a stalled partition goes unreported")) return;
  std::map<std::pair<int32_t, StallCause>, Stall> stalls;
  for (const node::v1::HealthReport& report : facts.reports) {
    for (const StalledPartition& stalled : report.stalled_partitions()) {
      const auto partition = LedPartition(facts.image, report, stalled);
      if (!partition || !IsUnexplained(facts.image, stalled)) continue;
      Stall& stall = stalls[{report.node_id(), CauseOf(stalled, report.node_id())}];
      stall.partitions.push_back(*partition);
      stall.awaited_nodes.insert(stalled.awaited_nodes().begin(), stalled.awaited_nodes().end());
    }
  }
  for (const auto& [key, stall] : stalls) AddStall(key.first, key.second, stall, findings);
}

}  // namespace weir::service
