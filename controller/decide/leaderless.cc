// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/leaderless.h"

#include <vector>

#include "common/era/era.h"
#include "controller/decide/move.h"

namespace weir::decide {
namespace {

std::string WhyNobodyCounts(const metadata::Image& image, const metadata::Partition& partition) {
  if (era::AwaitsLongestLog(image, partition)) {
    return "the quorum was recovered, and the longest log leads once enough of the nodes " +
           ListOf(partition.replicas) + " are there";
  }
  const std::string why =
      partition.outdated.empty()
          ? "the last log that had everything was lost, or came back as an older copy"
          : "the data directories of the nodes " + ListOf(partition.outdated) + " are older copies";
  return why + ", and no other replica has all acknowledged records";
}

}  // namespace

bool WaitsForConsent(const metadata::Partition& partition) {
  return partition.leader == kNoNode && partition.isr.empty() &&
         partition.eligible_leaders.empty() && partition.last_known_leader == kNoNode;
}

std::string WhyLeaderless(const metadata::Image& image, const PartitionId& id,
                          const metadata::Partition& partition) {
  if (partition.leader != kNoNode) return "";
  if (partition.awaits_last_leader && partition.IsEligible(partition.last_known_leader)) {
    return "it waits for node " + std::to_string(partition.last_known_leader.value()) +
           ", which led last and may have more records than the other eligible leaders, for two "
           "minutes and while those are marked, or until weir partition elect --unclean";
  }
  if (!WaitsForConsent(partition)) {
    std::vector<NodeId> awaited = partition.isr;
    awaited.insert(awaited.end(), partition.eligible_leaders.begin(),
                   partition.eligible_leaders.end());
    if (awaited.empty()) awaited.push_back(partition.last_known_leader);
    return "it waits for one of the nodes " + ListOf(awaited) +
           ", with its original data directory";
  }
  const metadata::Topic* topic = image.topics.Find(id.topic);
  return WhyNobodyCounts(image, partition) + "; to go on without: weir partition elect " +
         (topic ? topic->name : id.topic.ToString()) + "/" + std::to_string(id.index.value()) +
         " --unclean";
}

}  // namespace weir::decide
