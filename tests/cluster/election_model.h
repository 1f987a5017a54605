// SPDX-License-Identifier: Apache-2.0
// The controller's election, for tests that model a partition's record as a replica sees it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/metadata/log_report.h"
#include "common/metadata/topic.h"
#include "controller/decide/elect.h"
#include "storage/replica/assignment.h"

namespace weir::cluster {

struct Verdict {
  bool is_confirmed = false;
  bool has_elected = false;
  std::vector<metadata::SuspectedLoss> losses = {};
};

// Changes `record` if another replica is elected. The partition epoch is the caller's.
inline Verdict ElectByReport(replica::Assignment& record, metadata::LogReport report,
                             bool is_tiered = false) {
  if (report.leader.node != record.leader || report.leader_epoch != record.leader_epoch) return {};
  std::erase_if(report.followers, [&](const metadata::ReplicaLog& log) {
    return !record.replicas.contains(log.node) ||
           record.replicas.at(log.node).epoch != log.node_epoch;
  });
  metadata::Partition partition;
  partition.leader = record.leader;
  partition.leader_epoch = record.leader_epoch;
  partition.isr.assign(record.isr.begin(), record.isr.end());
  partition.eligible_leaders.assign(record.eligible_leaders.begin(), record.eligible_leaders.end());
  decide::ElectionRules rules{.logs = &report, .is_tiered = is_tiered};
  for (const auto& [node, member] : record.replicas) {
    partition.replicas.push_back({node, DirectoryId()});
    if (member.is_degraded) rules.degraded.push_back(node);
  }
  rules.may_lead = [&](const metadata::Replica& each) {
    return record.replicas.at(each.node).active;
  };
  rules.min_insync = std::min(record.min_isr, static_cast<int32_t>(std::ssize(record.replicas)));
  const auto reason = decide::ChooseLeader(partition, rules).reason;
  partition = decide::Elect(std::move(partition), rules);
  record.leader_epoch = partition.leader_epoch;
  record.isr = {partition.isr.begin(), partition.isr.end()};
  record.eligible_leaders = {partition.eligible_leaders.begin(), partition.eligible_leaders.end()};
  return {.is_confirmed = reason == decide::LeaderChoice::Reason::kConfirmed,
          .has_elected = std::exchange(record.leader, partition.leader) != partition.leader,
          .losses = partition.suspected_losses};
}

}  // namespace weir::cluster
