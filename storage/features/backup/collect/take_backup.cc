// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/collect/take_backup.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/tiering.h"
#include "proto/node/group_offsets.pb.h"
#include "storage/coordinator/peers.h"
#include "storage/features/backup/collect/earlier_positions.h"
#include "storage/features/backup/collect/earlier_tails.h"
#include "storage/features/backup/collect/group_backup_service.h"
#include "storage/features/backup/collect/leader_calls.h"
#include "storage/features/backup/collect/restore_point.h"
#include "storage/features/backup/restore/rehearsal.h"
#include "storage/features/tiering/stored_backup/backup_objects.h"
#include "storage/partition/proto_ids.h"

namespace weir::tier {
namespace {

constexpr Duration kCoordinatorPatience = std::chrono::seconds(5);
// Longer than a failover.
constexpr Duration kPartialAfterMin = std::chrono::seconds(10);

// Fills in a backup that has its image.
class BackupCollector {
 public:
  // If `is_partial`, it takes what an unavailable partition stores from the previous backup.
  BackupCollector(TaskScope& scope, const BackupSources& sources, Backup& backup, bool is_partial)
      : scope_(scope), sources_(sources), backup_(backup), is_partial_(is_partial) {}

  host::Task<Result<void>> CollectWithoutRecords() {
    const Result<void> read = co_await ReadGroups(0);
    co_return read ? co_await ReadFeatures() : read;
  }

  // The features come first, so that the cuts include every copy below a route's position.
  host::Task<Result<void>> CollectAtRestorePoint(std::string tail_folder) {
    CO_RETURN_IF_ERROR(co_await ReadFeatures());
    RestorePoint point(scope_, sources_, backup_, is_partial_);
    if (auto taken = co_await point.Take(); !taken) {
      co_return std::unexpected(taken.error().While("taking a restore point"));
    }
    // A leader forgets a cut that is not asked for, and a coordinator its snapshot.
    std::vector<host::Task<Result<void>>> parts;
    parts.push_back(point.CollectCuts(std::move(tail_folder)));
    parts.push_back(ReadGroups(point.id()));
    for (const auto awaited = co_await host::All(std::move(parts));
         const Result<void>& part : awaited) {
      if (!part) co_return part;
    }
    co_return Result<void>();
  }

  // A schema is registered before a record uses it, so the schemas are read last.
  host::Task<Result<void>> CollectSchemas(std::string folder) {
    // The leaders' uploads can be later than this node's metadata, and so can the first schema.
    if (backup_.has_restore_point && !sources_.schema_archive.has_log()) {
      const auto caught_up = co_await scope_.Await<Result<void>>(
          [&](auto done) { sources_.catch_up(std::move(done)); });
      if (!caught_up) co_return caught_up;
    }
    auto pages = co_await sources_.schema_pages.Write(scope_, sources_.schema_archive, folder,
                                                      metadata::LossWindowOf(backup_.image));
    const metadata::Topic* log = backup_.image.TopicNamed(metadata::kSchemasTopic);
    if (!pages && is_partial_ && log != nullptr) {
      CO_RETURN_IF_ERROR(co_await LoadPrevious());
      backup_.unavailable.insert({log->id, PartitionIndex(0)});
      pages = co_await CopySchemaPages(scope_, previous_->schemas, std::move(folder));
    }
    if (!pages) co_return std::unexpected(pages.error().While("backing up the schemas"));
    backup_.schemas = *std::move(pages);
    co_return Result<void>();
  }

  host::Task<Result<void>> CollectFromPrevious(std::string folder) {
    const bool is_short = !backup_.ShortPartitions().empty();
    if (!is_short && backup_.unavailable.empty()) co_return Result<void>();
    CO_RETURN_IF_ERROR(co_await LoadPrevious());
    if (!PLANTED_BUG("tier: a backup skips an unavailable coordinator")) {
      TakeOverUnavailableGroups(*previous_, backup_);
    }
    if (is_partial_) {
      const auto carried =
          co_await CarryOverTails(scope_, *previous_, previous_name_, backup_, std::move(folder));
      if (!carried) co_return carried;
    }
    if (is_short) backup_.safe = SafePositions(*previous_, backup_);
    co_return Result<void>();
  }

 private:
  // With a `point_id` other than 0, they are those of that restore point.
  host::Task<Result<void>> ReadGroups(uint64_t point_id) {
    const metadata::Topic* topic = backup_.image.TopicNamed(metadata::kOffsetsTopic);
    if (topic == nullptr) co_return Result<void>();
    for (int32_t i = 0; i < backup_.image.PartitionCount(topic->id); ++i) {
      const PartitionId id{topic->id, PartitionIndex(i)};
      if (backup_.unavailable.contains(id)) continue;
      const auto read = co_await ReadOffsets(id, point_id);
      if (read) continue;
      if (!is_partial_ || read.error().kind != Error::Kind::kUnavailable) {
        co_return std::unexpected(read.error().While("backing up the groups' offsets"));
      }
      backup_.unavailable.insert(id);
    }
    co_return Result<void>();
  }

  host::Task<Result<void>> ReadFeatures() {
    const auto part = co_await scope_.Detached(sources_.back_up_features(backup_.image));
    if (part) AddFeatureParts(*part, backup_);
    if (part) co_return Result<void>();
    if (!is_partial_) co_return std::unexpected(part.error());
    const Result<void> loaded = co_await LoadPrevious();
    if (loaded)
      backup_.route_positions = CarriedOver(previous_->route_positions, *previous_, backup_);
    co_return loaded;
  }

  // The newest that is intact, or else an empty one.
  host::Task<Result<void>> LoadPrevious() {
    const ClusterId origin = backup_.image.bucket.origin;
    for (std::optional<BackupName> name = backup_.follows; name && !previous_;) {
      auto loaded = co_await LoadBackup(scope_.host(), origin, *name);
      if (loaded) {
        previous_ = *std::move(loaded);
        previous_name_ = *name;
        break;
      }
      if (!loaded.error().is_missing_or_corrupt()) co_return std::unexpected(loaded.error());
      auto earlier = co_await ListBackups(scope_.store(), origin);
      if (!earlier) co_return std::unexpected(earlier.error());
      // Those from before a restore can have positions that the restore has undone.
      std::erase_if(*earlier, [&](const BackupName& each) {
        return each >= *name || each.restore_count != name->restore_count;
      });
      name = earlier->empty() ? std::nullopt : std::optional(earlier->back());
    }
    if (!previous_) previous_.emplace();
    co_return Result<void>();
  }

  static std::unexpected<Error> CoordinatorFailed(const PartitionId& id, const Refusal& refusal) {
    return Fail(Error::Kind::kUnavailable, "reading partition " + std::to_string(id.index.value()) +
                                               " of " + metadata::kOffsetsTopic + ": " +
                                               refusal.message);
  }

  host::Task<Result<void>> ReadOffsets(PartitionId id, uint64_t point_id) {
    node::v1::ExportOffsetsRequest request;
    request.set_point_id(point_id);
    partition::PutId(id, &request);
    while (true) {
      auto page =
          co_await CallLeader(scope_, sources_.client, id, node::v1::GroupBackup::kExportOffsets,
                              request, kCoordinatorPatience);
      if (!page) co_return CoordinatorFailed(id, page.error());
      offset_bytes_ += page->ByteSizeLong();
      if (std::cmp_greater(offset_bytes_, sources_.offset_bytes_max)) {
        co_return Fail(Error::Kind::kFull,
                       "the groups' offsets exceed the " +
                           std::to_string(sources_.offset_bytes_max >> 20) +
                           " MiB that a backup can hold: delete groups that are not used. A memory "
                           "limit lowers that from 256 MiB; see --memory_mib");
      }
      for (auto& group : *page->mutable_groups()) backup_.groups.push_back(std::move(group));
      if (!page->has_next()) co_return Result<void>();
      *request.mutable_from() = page->next();
    }
  }

  TaskScope& scope_;
  const BackupSources& sources_;
  Backup& backup_;
  const bool is_partial_;
  std::optional<Backup> previous_;
  BackupName previous_name_;
  size_t offset_bytes_ = 0;
};

// A complete backup is worth the wait for as long as the previous one keeps the loss window.
bool MayBePartial(BackupFailures& failures, const Backup& backup, Instant now) {
  if (!failures.since || failures.after != backup.follows) failures = {backup.follows, now};
  const Duration patience = std::max(metadata::LossWindowOf(backup.image) / 4, kPartialAfterMin);
  return now - failures.since.value_or(now) >= patience;
}

struct Registration {
  BackupName name;
  std::optional<BackupName> follows;
};

// Afterwards the image of the peers has the registration.
host::Task<Result<Registration>> Register(TaskScope& scope, const BackupSources& sources) {
  const WallTime taken_at = scope.host().clock.WallNow();
  const metadata::BucketClaim claim = sources.peers.image().bucket;
  const auto backups = co_await ListBackups(scope.store(), claim.origin);
  if (!backups) co_return std::unexpected(backups.error());
  Result<void> step =
      co_await scope.Await<Result<void>>([&](auto done) { sources.catch_up(std::move(done)); });
  if (step) step = CheckHistory(*backups, sources.peers.image());
  if (!step) co_return std::unexpected(step.error());
  const int64_t token = BackupToken(taken_at, scope.host().random.Next());
  step = co_await scope.Await<Result<void>>(
      [&](auto done) { sources.register_backup(token, std::move(done)); });
  if (!step) co_return std::unexpected(step.error());
  const metadata::BackupHistory& history = sources.peers.image().backups;
  const auto found = std::ranges::find(history, token, &metadata::RegisteredBackup::token);
  if (found == history.end())
    co_return Fail(Error::Kind::kUnavailable, "later backups overtook it");
  sources.schema_pages.NoteRegistration(history, token);
  co_return Registration{
      .name = {.restore_count = claim.restore_count,
               .index = found->index,
               .taken_at = taken_at,
               .nonce = token},
      .follows = backups->empty() ? std::nullopt : std::optional(backups->back())};
}

}  // namespace

host::Task<Result<WrittenBackup>> WriteBackup(TaskScope& scope, BackupSources sources) {
  const auto registered = co_await Register(scope, sources);
  if (!registered) co_return std::unexpected(registered.error());
  const BackupName name = registered->name;
  Backup backup{
      .taken_at = name.taken_at, .image = sources.peers.image(), .follows = registered->follows};
  const ClusterId origin = backup.image.bucket.origin;
  backup.image.requests = {};
  const bool is_partial = MayBePartial(sources.failures, backup, scope.host().clock.Now());
  BackupCollector collector(scope, sources, backup, is_partial);
  const std::string folder = TailFolder(origin, name);
  Result<void> step =
      co_await (NeedsRestorePoint(backup.image) ? collector.CollectAtRestorePoint(folder)
                                                : collector.CollectWithoutRecords());
  if (step) step = co_await collector.CollectSchemas(folder);
  if (step) step = co_await collector.CollectFromPrevious(folder);
  if (!step) co_return std::unexpected(step.error());
  LOG_IF(WARNING, is_partial) << "the backup " << TextOf(name)
                              << " does without the partitions that are unavailable";
  auto encode = [whole = std::move(backup)]() mutable {
    // Its memory is freed before the decoded copy takes as much.
    return Bytes::FromString(EncodeBackup(std::exchange(whole, {})));
  };
  const Bytes content = co_await host::Computed(scope.host().work, std::move(encode));
  // Restores, sweeps and the schedule rely on whatever is in the bucket, so this comes first.
  auto rehearse = [content] { return RehearseRestore(content.view()); };
  auto incomplete = co_await host::Computed(scope.host().work, std::move(rehearse));
  if (!incomplete) {
    co_return std::unexpected(incomplete.error().While("trying to restore the new backup"));
  }
  const auto stored = co_await StoreBackup(scope.host(), origin, name, content);
  if (!stored) co_return std::unexpected(stored.error());
  co_return WrittenBackup{*stored, *std::move(incomplete)};
}

}  // namespace weir::tier
