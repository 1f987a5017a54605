// SPDX-License-Identifier: Apache-2.0
// Which node maintains the bucket, and when. Every interval follows from the loss window. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/metadata/image.h"

namespace weir::tier {

// The active node with the lowest id that has a bucket.
std::optional<NodeId> MaintenanceNode(const metadata::Image& image);

struct MaintenanceSchedule {
  explicit MaintenanceSchedule(Duration loss_window);
  // Of a node that writes only overdue backups. Nodes differ, so that one of them usually suffices.
  static MaintenanceSchedule OfStandby(Duration loss_window, NodeId node);

  // How long until the next backup, if the newest one was taken at `last`. A backup from the future
  // delays nothing, whichever clock is wrong.
  Duration UntilBackup(std::optional<WallTime> last, WallTime now) const;

  Duration backup_interval;
  // Between a backup and its sweep, for readers that use an older manifest.
  Duration grace;
  // Between two complete listings of a partition, and between two background scrubs.
  Duration listing_interval;
  Duration retry_delay;

  bool operator==(const MaintenanceSchedule&) const = default;
};

// Of the background scrub, in bytes per second. 0: there is none.
uint64_t ScrubRateOf(const metadata::Image& image);

}  // namespace weir::tier
