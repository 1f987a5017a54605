// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/maintenance/backup_retention.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <ranges>
#include <string>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/metadata/cluster_config.h"
#include "common/metadata/tiering.h"
#include "storage/features/tiering/stored_backup/backup_objects.h"
#include "storage/features/tiering/stored_backup/topic_restore_marker.h"

namespace weir::tier {
namespace {

// The backups from `first` on, and the one that `first` follows.
struct Kept {
  BackupName first = {};
  std::optional<BackupName> base = {};
  // No kept backup has an older version of a remote log.
  metadata::Image image = {};
  // Those of theirs that may lie in the folder of a backup that is not kept.
  std::vector<SchemaPages> schemas = {};

  bool Has(const BackupName& name) const { return name >= first || name == base; }
};

// Nothing if it is gone or corrupt, and so cannot be restored.
host::Task<Result<std::optional<Backup>>> LoadIfIntact(TaskScope& scope, ClusterId origin,
                                                       BackupName name) {
  auto backup = co_await LoadBackup(scope.host(), origin, name);
  if (!backup && !backup.error().is_missing_or_corrupt()) co_return std::unexpected(backup.error());
  LOG_IF(WARNING, !backup) << "a backup cannot be restored: " << backup.error();
  if (!backup) co_return std::nullopt;
  backup->groups = {};
  co_return *std::move(backup);
}

// Without a base that this cluster wrote, everything is kept. So the backups from before a restore
// stay for the whole retention after it.
host::Task<Result<Kept>> FindKept(TaskScope& scope, metadata::BucketClaim claim,
                                  std::span<const BackupName> backups, BackupName first) {
  const auto oldest = co_await LoadIfIntact(scope, claim.origin, first);
  if (!oldest) co_return std::unexpected(oldest.error());
  const std::optional<BackupName> base = *oldest ? (*oldest)->follows : std::nullopt;
  if (!base || !base->IsOf(claim) || !std::ranges::binary_search(backups, *base)) co_return Kept();
  const auto before = co_await LoadIfIntact(scope, claim.origin, *base);
  if (!before) co_return std::unexpected(before.error());
  if (!*before) co_return Kept();
  co_return Kept{first, base, (*before)->image, {(*before)->schemas, (*oldest)->schemas}};
}

host::Task<Result<void>> AddOlderTails(TaskScope& scope, const Kept& kept, SweepRound& round) {
  const ClusterId origin = round.image.bucket.origin;
  // A backup between the base and the first may still land, if its write was delayed.
  const BackupName oldest = kept.base.value_or(kept.first);
  const auto tails = co_await ListTailsBefore(scope.store(), origin, oldest);
  if (!tails) co_return std::unexpected(tails.error());
  for (const std::string& key : *tails) {
    const auto has_key = [&](const SchemaPages& pages) { return pages.HasKey(key); };
    if (std::ranges::none_of(kept.schemas, has_key)) round.older_tails.push_back(key);
  }
  co_return Result<void>();
}

}  // namespace

BackupName OldestKept(std::span<const BackupName> backups, const BackupName& written,
                      Duration retention) {
  const int64_t from_ms = written.taken_at.ms - (retention / std::chrono::milliseconds(1));
  const auto first = std::ranges::find_if(backups, [&](const BackupName& name) {
    return name.taken_at.ms > from_ms && name.taken_at <= written.taken_at;
  });
  return first != backups.end() ? std::min(*first, written) : written;
}

host::Task<Result<void>> BackupRetention::Plan(TaskScope& scope, WrittenBackup written,
                                               SweepRound& round) {
  const metadata::BucketClaim claim = round.image.bucket;
  auto backups = co_await ListBackups(scope.store(), claim.origin);
  if (!backups) co_return std::unexpected(backups.error());
  const Duration retention = metadata::BackupRetentionOf(round.image);
  backups = co_await catalog_.Complete(scope, claim, *backups,
                                       OldestKept(*backups, written.name, retention));
  if (!backups) co_return std::unexpected(backups.error());
  const bool keeps_several = metadata::HasRecoveryLevel(round.image);
  Result<Kept> kept = Kept{written.name, std::nullopt, round.image, {written.schemas}};
  if (keeps_several) {
    BackupName first = OldestKept(*backups, written.name, retention);
    const auto restores = co_await ListTopicRestores(scope.store(), claim.origin);
    if (!restores) co_return std::unexpected(restores.error());
    for (const TopicRestoreMarker& marker : *restores) {
      if (marker.IsFresh(written.name.taken_at)) {
        first = std::min(first, marker.backup);
      } else {
        round.older_backups.push_back(marker.Key(claim.origin));
      }
    }
    kept = co_await FindKept(scope, claim, *backups, first);
  }
  if (!kept) co_return std::unexpected(kept.error());
  round.kept =
      PLANTED_BUG("tiering: the sweep spares only the newest backup") ? round.image : kept->image;
  for (const BackupName& name : *backups) {
    if (!kept->Has(name)) round.older_backups.push_back(BackupKey(claim.origin, name));
  }
  std::erase_if(*backups, [&](const BackupName& name) { return !kept->Has(name); });
  Result<void> step;
  if (written.name.is_registered()) step = co_await AddOlderTails(scope, *kept, round);
  if (step && keeps_several) step = co_await SpareDeletedTopics(scope, *std::move(backups), round);
  co_return step;
}

host::Task<Result<void>> BackupRetention::SpareDeletedTopics(TaskScope& scope,
                                                             std::vector<BackupName> kept,
                                                             SweepRound& round) {
  std::erase_if(topics_,
                [&](const auto& each) { return !std::ranges::binary_search(kept, each.first); });
  const auto is_deleted = [&](const TopicId& id) { return !round.image.topics.Contains(id); };
  for (const BackupName& name : std::views::reverse(kept)) {
    if (std::ranges::none_of(round.topics, is_deleted)) break;
    if (!topics_.contains(name)) {
      const auto backup = co_await LoadIfIntact(scope, round.image.bucket.origin, name);
      if (!backup) co_return std::unexpected(backup.error());
      if (!*backup) continue;
      std::set<TopicId>& topics = topics_[name];
      for (const auto& [id, log] : (*backup)->image.remote_logs) topics.insert(id.topic);
    }
    const std::set<TopicId>& topics = topics_.at(name);
    std::erase_if(round.topics,
                  [&](const TopicId& id) { return is_deleted(id) && topics.contains(id); });
  }
  co_return Result<void>();
}

}  // namespace weir::tier
