// SPDX-License-Identifier: Apache-2.0
// Writes a backup whenever the newest one is overdue, so that the loss window also holds while the
// MaintenanceNode cannot reach the bucket. It deletes nothing. On a node's first shard.
#pragma once

#include "common/host/deadline_timer.h"
#include "storage/features/tiering/maintenance/core/schedule.h"
#include "storage/features/tiering/maintenance/maintenance.h"

namespace weir::tier {

class StandbyBackups {
 public:
  // `parts` outlives it.
  explicit StandbyBackups(const Maintenance::Parts& parts);

  void FollowSettings();

 private:
  void Wake();
  // Returns how long to wait before the next check.
  host::Task<Result<Duration>> BackUpIfOverdue();

  const Maintenance::Parts& parts_;
  MaintenanceSchedule schedule_;
  bool is_checking_ = false;
  host::DeadlineTimer timer_;
  TaskScope scope_;
};

}  // namespace weir::tier
