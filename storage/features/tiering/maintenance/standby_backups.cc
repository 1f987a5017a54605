// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/maintenance/standby_backups.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/metadata/tiering.h"
#include "storage/features/tiering/stored_backup/backup_objects.h"

namespace weir::tier {
namespace {

MaintenanceSchedule ScheduleOf(const Maintenance::Parts& parts) {
  return MaintenanceSchedule::OfStandby(metadata::LossWindowOf(parts.metadata.image()), parts.self);
}

}  // namespace

StandbyBackups::StandbyBackups(const Maintenance::Parts& parts)
    : parts_(parts),
      schedule_(ScheduleOf(parts)),
      timer_(parts.host.strand, [this] { Wake(); }),
      scope_(parts.host) {
  // After a start of the whole cluster, the MaintenanceNode comes first.
  timer_.Set(parts_.host.clock.Now() + schedule_.retry_delay);
}

void StandbyBackups::FollowSettings() {
  const MaintenanceSchedule schedule = ScheduleOf(parts_);
  if (std::exchange(schedule_, schedule) == schedule) return;
  timer_.Set(parts_.host.clock.Now() + schedule_.retry_delay);
}

void StandbyBackups::Wake() {
  if (std::exchange(is_checking_, true)) return;
  host::Spawn<Result<Duration>>(BackUpIfOverdue(), [this](Result<Duration> delay) {
    is_checking_ = false;
    if (!delay) {
      LOG_EVERY_T(WARNING, 600) << "cannot stand in for backups: " << delay.error();
    }
    const Duration wait =
        std::min(delay.value_or(schedule_.retry_delay), schedule_.backup_interval);
    timer_.Set(parts_.host.clock.Now() + wait);
  });
}

host::Task<Result<Duration>> StandbyBackups::BackUpIfOverdue() {
  const metadata::BucketClaim claim = parts_.metadata.image().bucket;
  const auto backups = co_await ListBackups(scope_.store(), claim.origin);
  if (!backups) co_return std::unexpected(backups.error());
  if (!backups->empty() && backups->back().IsOf(claim)) {
    const Duration wait =
        schedule_.UntilBackup(backups->back().taken_at, parts_.host.clock.WallNow());
    if (wait > Duration()) co_return wait;
  }
  const auto owned = co_await parts_.claim.Verify(scope_.store());
  if (!owned) co_return std::unexpected(owned.error());
  const auto written = co_await parts_.write_backup(scope_);
  if (!written) co_return std::unexpected(written.error());
  LOG(WARNING) << "wrote an overdue backup for the node that maintains the bucket";
  co_return schedule_.backup_interval;
}

}  // namespace weir::tier
