// SPDX-License-Identifier: Apache-2.0
#include "controller/recovery/longest_logs.h"

#include "common/era/era.h"
#include "controller/decide/draft.h"
#include "controller/decide/log_reports.h"

namespace weir::recovery {

std::optional<LongestLog> LongestLogs::Heard(const metadata::Image& image, const PartitionId& id,
                                             NodeId node, LogEnd end, Instant now) {
  const metadata::Partition* partition = image.partitions.Find(id);
  const metadata::Node* speaker = image.nodes.Find(node);
  if (!partition || !speaker || !era::AwaitsLongestLog(image, *partition)) return std::nullopt;
  Comparison& comparison = comparisons_.try_emplace(id, Comparison{now, {}}).first->second;
  comparison.said[node] = {
      .node = node, .node_epoch = speaker->epoch, .end = end.end, .last_epoch = end.last_epoch};

  metadata::LogReport report{.waited = now - comparison.begun};
  for (const auto& [replica, log] : comparison.said) report.followers.push_back(log);
  decide::DropStaleLogs(image, report);
  decide::ElectionRules rules = decide::RulesFor(image, id, *partition);
  rules.logs = &report;
  const NodeId longest = decide::ChooseLeader(*partition, rules).leader;
  if (longest == kNoNode) return std::nullopt;
  const LongestLog found{longest, comparison.said.at(longest).last_epoch};
  comparisons_.erase(id);
  return found;
}

}  // namespace weir::recovery
