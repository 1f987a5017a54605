// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/log_reports.h"

#include <utility>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/machine/decision.h"
#include "common/metadata/features.h"
#include "common/metadata/image.h"
#include "common/metadata/log_report.h"
#include "common/metadata/topic.h"
#include "common/metadata/topic_config.h"
#include "controller/decide/commands.h"
#include "controller/decide/draft.h"
#include "controller/decide/elect.h"
#include "controller/decide/move.h"
#include "controller/decide/outcomes.h"

namespace weir::decide {
namespace {

// A leader that knows a later partition epoch has heard from a newer controller.
bool IsOfPresentLeader(const metadata::Partition& known, NodeId node,
                       const metadata::LogReport& report) {
  return known.leader == node && known.leader_epoch == report.leader_epoch &&
         known.partition_epoch >= report.partition_epoch;
}

// Returns whether the leader is confirmed.
bool ElectByReport(Draft& draft, NodeId node, const PartitionId& id, metadata::LogReport report,
                   LogsCompared& outcome) {
  const metadata::Partition* known = draft.image().partitions.Find(id);
  if (known == nullptr || !IsOfPresentLeader(*known, node, report)) return false;
  DropStaleLogs(draft.image(), report);
  ElectionRules rules = draft.RulesFor(id, *known);
  rules.logs = &report;
  rules.is_cached = draft.ConfigOf(id).durability != metadata::Durability::kFlush;
  const metadata::RemoteLog* remote = draft.image().remote_logs.Find(id);
  rules.is_tiered = remote != nullptr && remote->is_active;
  const bool is_confirmed = ChooseLeader(*known, rules).reason == LeaderChoice::Reason::kConfirmed;
  metadata::Partition elected = Elect(*known, rules);
  if (!elected.suspected_losses.empty() &&
      !metadata::RequireLevel(draft.image(), metadata::kSuspectedLossLevel, "")) {
    outcome.unrecorded_losses.emplace(id, elected.suspected_losses.front().from);
    elected.suspected_losses.clear();
  }
  // The new leader may be the last replica that a reassignment waited for.
  if (elected.leader != node) elected = Settled(draft.image(), id, std::move(elected));
  draft.Change(id, std::move(elected));
  return is_confirmed;
}

}  // namespace

void DropStaleLogs(const metadata::Image& image, metadata::LogReport& report) {
  std::erase_if(report.followers, [&](const metadata::ReplicaLog& log) {
    const metadata::Node* node = image.nodes.Find(log.node);
    return node == nullptr || node->epoch != log.node_epoch;
  });
}

Decision Decide(const metadata::Image& tip, const StoreSuspectedLosses& command,
                machine::Now /*now*/) {
  Draft draft(tip);
  for (const auto& [id, from] : command.losses) {
    const metadata::Partition* known = tip.partitions.Find(id);
    if (known == nullptr) continue;
    metadata::Partition changed = *known;
    changed.AddSuspectedLoss(from, std::nullopt);
    draft.Change(id, std::move(changed));
  }
  return std::move(draft).Finish(Decided());
}

Decision Decide(const metadata::Image& tip, const LogReports& command, machine::Now /*now*/) {
  const metadata::Node* reporter = tip.nodes.Find(command.node);
  if (reporter == nullptr || reporter->epoch != command.node_epoch) {
    return RefuseDecision(ErrorCode::kStaleBrokerEpoch, "the reporting node has registered again");
  }
  Draft draft(tip);
  LogsCompared outcome;
  for (const auto& [id, report] : command.reports) {
    outcome.is_confirmed.push_back(!draft.is_full() &&
                                   ElectByReport(draft, command.node, id, report, outcome));
  }
  return std::move(draft).Finish(std::move(outcome));
}

}  // namespace weir::decide
