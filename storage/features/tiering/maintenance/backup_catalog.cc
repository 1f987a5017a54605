// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/maintenance/backup_catalog.h"

#include <algorithm>
#include <optional>

#include "storage/features/tiering/stored_backup/backup_objects.h"

namespace weir::tier {
namespace {

std::vector<BackupName> PredecessorsOf(const Backup& backup) {
  std::vector<BackupName> names = RegisteredBackups(backup.image);
  if (backup.follows) names.push_back(*backup.follows);
  return names;
}

}  // namespace

void BackupCatalog::Note(std::span<const BackupName> names) {
  for (const BackupName& name : names) {
    if (name >= oldest_) is_read_.try_emplace(name, false);
  }
}

host::Task<Result<std::vector<BackupName>>> BackupCatalog::Complete(TaskScope& scope,
                                                                    metadata::BucketClaim claim,
                                                                    std::vector<BackupName> listed,
                                                                    BackupName read_until) {
  if (!listed.empty()) oldest_ = std::min(oldest_, listed.front());
  Note(listed);
  std::vector<BackupName> stored;
  for (auto each = is_read_.begin(); each != is_read_.end();) {
    const BackupName name = each->first;
    const bool is_listed = std::ranges::binary_search(listed, name);
    if (!is_listed || (!each->second && name <= read_until && name.IsOf(claim))) {
      const auto backup = co_await LoadBackup(scope.host(), claim.origin, name);
      if (backup) {
        Note(PredecessorsOf(*backup));
        each->second = true;
      } else if (!backup.error().is_missing_or_corrupt()) {
        co_return std::unexpected(backup.error());
      } else if (!is_listed) {
        each = is_read_.erase(each);
        continue;
      }
    }
    stored.push_back(name);
    ++each;
  }
  std::ranges::reverse(stored);
  if (!stored.empty()) oldest_ = stored.front();
  co_return stored;
}

}  // namespace weir::tier
