// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/maintenance/backup_retention.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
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
  // A backup between the base and the first may still land, if its write was delayed.
  BackupName oldest() const { return base.value_or(first); }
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
  const auto tails = co_await ListTailsBefore(scope.store(), origin, kept.oldest());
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

host::Task<Result<void>> BackupRetention::Plan(TaskScope& scope, BackupName written,
                                               SweepRound& round) {
  const metadata::BucketClaim claim = round.image.bucket;
  auto backups = co_await ListBackups(scope.store(), claim.origin);
  if (!backups) co_return std::unexpected(backups.error());
  const Duration retention = metadata::BackupRetentionOf(round.image);
  const auto is_deleted = [&](const TopicId& id) { return !round.image.topics.Contains(id); };
  auto known = std::exchange(deleted_before_, {});
  for (const TopicId& id : round.topics) {
    if (is_deleted(id)) deleted_before_.emplace(*known.try_emplace(id, written).first);
  }
  const bool has_deleted_topic = !deleted_before_.empty();
  const BackupName next_to_expire = OldestKept(*backups, written, retention);
  const auto must_read = [&](const BackupName& name) {
    return has_deleted_topic || (name <= next_to_expire && name.IsOf(claim));
  };
  backups = co_await catalog_.Complete(scope, claim.origin, *backups, must_read);
  if (!backups) co_return std::unexpected(backups.error());
  BackupName first = OldestKept(*backups, written, retention);
  const auto restores = co_await ListTopicRestores(scope.store(), claim.origin);
  if (!restores) co_return std::unexpected(restores.error());
  for (const TopicRestoreMarker& marker : *restores) {
    if (marker.IsFresh(written.taken_at)) {
      first = std::min(first, marker.backup);
    } else {
      round.older_backups.push_back(marker.Key(claim.origin));
    }
  }
  const Result<Kept> kept = co_await FindKept(scope, claim, *backups, first);
  if (!kept) co_return std::unexpected(kept.error());
  round.kept =
      PLANTED_BUG("tiering: the sweep spares only the newest backup") ? round.image : kept->image;
  for (const BackupName& name : *backups) {
    if (!kept->Has(name)) {
      round.older_backups.push_back(BackupKey(claim.origin, name));
    } else if (has_deleted_topic) {
      std::erase_if(round.topics, [&](const TopicId& id) {
        return is_deleted(id) && catalog_.HasTopic(name, id);
      });
    }
  }
  // A topic that lived only briefly can be in a delayed backup and in no other.
  std::erase_if(round.topics, [&](const TopicId& id) {
    return is_deleted(id) && catalog_.MissesBetween(kept->oldest(), deleted_before_.at(id));
  });
  co_return co_await AddOlderTails(scope, *kept, round);
}

}  // namespace weir::tier
