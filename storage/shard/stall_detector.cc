// SPDX-License-Identifier: Apache-2.0
#include "storage/shard/stall_detector.h"

#include <algorithm>

namespace weir::storage {

std::map<PartitionId, StallDetector::Position> StallDetector::Review(
    const std::vector<PartitionId>& others, const Locate& locate, Instant now) {
  std::erase_if(watched_, [&](const auto& each) {
    const Position& before = each.second.position;
    const std::optional<Position> position = locate(each.first);
    if (position == before) return false;
    if (!before.high_watermark) last_opened_at_ = now;
    return true;
  });
  for (const PartitionId& id : others) {
    if (watched_.size() == kWatchedMax) break;
    if (const auto position = locate(id)) watched_.try_emplace(id, Watched{*position, now});
  }
  std::map<PartitionId, Position> stalled;
  for (const auto& [id, watched] : watched_) {
    const bool is_serving = watched.position.high_watermark.has_value();
    const Instant since = is_serving ? watched.since : std::max(watched.since, last_opened_at_);
    if (now - since >= kStallMin) stalled.emplace(id, watched.position);
  }
  return stalled;
}

}  // namespace weir::storage
