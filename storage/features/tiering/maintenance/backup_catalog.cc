// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/maintenance/backup_catalog.h"

#include <algorithm>

#include "storage/features/tiering/stored_backup/backup_objects.h"

namespace weir::tier {
namespace {

std::vector<BackupName> PredecessorsOf(const Backup& backup) {
  std::vector<BackupName> names = RegisteredBackups(backup.image);
  if (backup.follows) names.push_back(*backup.follows);
  return names;
}

std::set<TopicId> TieredTopicsOf(const Backup& backup) {
  std::set<TopicId> topics;
  for (const auto& [id, log] : backup.image.remote_logs) topics.insert(id.topic);
  return topics;
}

}  // namespace

void BackupCatalog::Note(std::span<const BackupName> names) {
  for (const BackupName& name : names) {
    if (name >= oldest_) backups_.try_emplace(name);
  }
}

void BackupCatalog::Expect(std::span<const BackupName> names) {
  Note(names);
  missing_.insert(names.begin(), names.end());
}

host::Task<Result<std::vector<BackupName>>> BackupCatalog::Complete(
    TaskScope& scope, ClusterId origin, std::vector<BackupName> listed,
    std::function<bool(const BackupName&)> must_read) {
  if (!listed.empty()) oldest_ = std::min(oldest_, listed.front());
  Note(listed);
  std::vector<BackupName> stored;
  for (auto each = backups_.begin(); each != backups_.end();) {
    const BackupName name = each->first;
    const bool is_listed = std::ranges::binary_search(listed, name);
    if (!is_listed || (!each->second && must_read(name))) {
      const auto backup = co_await LoadBackup(scope.host(), origin, name);
      if (backup) {
        Expect(PredecessorsOf(*backup));
        each->second = TieredTopicsOf(*backup);
      } else if (!backup.error().is_missing_or_corrupt()) {
        co_return std::unexpected(backup.error());
      } else if (!is_listed) {
        each = backups_.erase(each);
        continue;
      }
    }
    missing_.erase(name);
    stored.push_back(name);
    ++each;
  }
  std::ranges::reverse(stored);
  if (!stored.empty()) oldest_ = stored.front();
  missing_.erase(missing_.begin(), missing_.lower_bound(oldest_));
  co_return stored;
}

bool BackupCatalog::HasTopic(const BackupName& name, const TopicId& topic) const {
  const auto found = backups_.find(name);
  if (found == backups_.end()) return false;
  const auto& topics = found->second;
  return topics && topics->contains(topic);
}

bool BackupCatalog::MissesBetween(const BackupName& after, const BackupName& before) const {
  const auto next = missing_.upper_bound(after);
  return next != missing_.end() && *next < before;
}

}  // namespace weir::tier
