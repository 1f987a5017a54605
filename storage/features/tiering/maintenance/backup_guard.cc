// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/maintenance/backup_guard.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <string>

#include "common/base/planted_bug.h"
#include "common/era/era.h"

namespace weir::tier {

Result<void> CheckSweepAllowed(std::span<const BackupName> backups, const metadata::Image& image,
                               WallTime now, Duration recovery_hold) {
  if (backups.empty() || PLANTED_BUG("tiering: the sweep ignores a newer backup")) return {};
  const auto& [origin, restore_count, is_restoring] = image.bucket;
  RETURN_IF_ERROR(CheckHistory(backups, image));
  if (backups.back().restore_count > restore_count) {
    return Fail(Error::Kind::kInvalid, "the backup " + BackupKey(origin, backups.back()) +
                                           " belongs to a cluster that was restored from this one");
  }
  const auto first_of_era = std::ranges::lower_bound(
      backups, BackupName{restore_count, era::FirstIndex(era::Of(image.index))});
  if (first_of_era == backups.begin()) return {};
  const BackupName& before = *std::prev(first_of_era);
  if (before.restore_count != restore_count || before.is_registered()) return {};
  const int64_t hold_ms =
      std::chrono::duration_cast<std::chrono::milliseconds>(recovery_hold).count();
  if (first_of_era != backups.end() && first_of_era->taken_at.ms <= now.ms - hold_ms) return {};
  return Fail(Error::Kind::kInvalid,
              "the backup " + BackupKey(origin, before) +
                  " precedes a quorum recovery and may reference objects that the recovered "
                  "metadata lacks, so nothing is deleted for " +
                  std::to_string(hold_ms / 1000) +
                  " s after the recovery; if tiered records are missing, stop this cluster, delete "
                  "the later backups and restore a new one");
}

}  // namespace weir::tier
