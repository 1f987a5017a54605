// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/maintenance/core/schedule.h"

#include <algorithm>
#include <chrono>

#include "common/metadata/cluster_config.h"
#include "common/metadata/tiering.h"

namespace weir::tier {

std::optional<NodeId> MaintenanceNode(const metadata::Image& image) {
  for (const auto& [id, node] : image.nodes) {
    if (node.is_active() && metadata::HasBucket(node)) return id;
  }
  return std::nullopt;
}

MaintenanceSchedule::MaintenanceSchedule(Duration loss_window)
    : backup_interval(loss_window / 2),
      grace(loss_window / 6),
      listing_interval(loss_window * 24),
      retry_delay(std::min<Duration>(loss_window / 8, std::chrono::seconds(30))) {}

MaintenanceSchedule MaintenanceSchedule::OfStandby(Duration loss_window, NodeId node) {
  constexpr int kTurns = 16;
  MaintenanceSchedule schedule(loss_window);
  schedule.retry_delay = loss_window / 8 / kTurns * (kTurns + node.value() % kTurns);
  schedule.backup_interval += schedule.retry_delay;
  return schedule;
}

Duration MaintenanceSchedule::UntilBackup(std::optional<WallTime> last, WallTime now) const {
  const int64_t interval_ms =
      std::chrono::duration_cast<std::chrono::milliseconds>(backup_interval).count();
  if (!last || *last > now || last->ms <= now.ms - interval_ms) return {};
  return std::chrono::milliseconds(last->ms + interval_ms - now.ms);
}

uint64_t ScrubRateOf(const metadata::Image& image) {
  const metadata::EffectiveConfig rate =
      metadata::EffectiveClusterConfig(image, "weir.remote.scrub.bytes.per.second");
  return static_cast<uint64_t>(metadata::ParseNumber(rate.value).value_or(0));
}

}  // namespace weir::tier
