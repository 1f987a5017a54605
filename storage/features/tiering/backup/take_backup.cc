// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/backup/take_backup.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "common/metadata/cluster_config.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/tiering.h"
#include "proto/node/group_offsets.pb.h"
#include "storage/coordinator/log_ranges.h"
#include "storage/features/tiering/backup/backup_objects.h"
#include "storage/features/tiering/backup/group_backup_service.h"
#include "storage/features/tiering/backup/leader_calls.h"
#include "storage/features/tiering/backup/restore_point.h"
#include "storage/partition/proto_ids.h"

namespace weir::tier {
namespace {

constexpr Duration kCoordinatorPatience = std::chrono::seconds(5);

// Fills in a backup that has its image.
class BackupCollector {
 public:
  BackupCollector(TaskScope& scope, const BackupSources& sources, Backup& backup)
      : scope_(scope), sources_(sources), peers_(sources.peers), backup_(backup) {}

  // A leader that does not respond only makes its partitions look less complete than they are.
  host::Task<void> FindFullyUploaded() {
    std::set<PartitionId> tiered;
    for (const auto& [id, log] : backup_.image.remote_logs) {
      if (log.is_active) tiered.insert(tiered.end(), id);
    }
    if (tiered.empty()) co_return;
    using Ranges = std::map<PartitionId, metrics::LogRange>;
    const Ranges ranges = co_await scope_.Await<Ranges>([&](auto done) {
      host::Spawn<Ranges>(coordinator::FindLogRanges(&peers_, std::move(tiered)), std::move(done));
    });
    for (const auto& [id, range] : ranges) {
      if (range.high_watermark <= backup_.image.remote_logs.Find(id)->end) {
        backup_.fully_uploaded.insert(id);
      }
    }
  }

  // With a `point_id` other than 0, they are those of that restore point.
  host::Task<Result<void>> ReadGroups(uint64_t point_id) {
    const metadata::Topic* topic = backup_.image.TopicNamed(metadata::kOffsetsTopic);
    if (topic == nullptr) co_return Result<void>();
    for (int32_t i = 0; i < backup_.image.PartitionCount(topic->id); ++i) {
      const auto read = co_await ReadOffsets({topic->id, PartitionIndex(i)}, point_id);
      if (read || PLANTED_BUG("tier: a backup skips an unavailable coordinator")) continue;
      co_return std::unexpected(read.error().While("backing up the groups' offsets"));
    }
    co_return Result<void>();
  }

  host::Task<Result<void>> ReadFeatures() {
    const auto part = co_await scope_.Detached(sources_.back_up_features(backup_.image));
    if (!part) co_return std::unexpected(part.error());
    AddFeatureParts(*part, backup_);
    co_return Result<void>();
  }

 private:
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
  coordinator::Peers& peers_;

  Backup& backup_;
  size_t offset_bytes_ = 0;
};

// Each partition ends where its uploads happen to be.
host::Task<Result<void>> CollectAsUploaded(TaskScope& scope, const BackupSources& sources,
                                           Backup& backup) {
  BackupCollector collector(scope, sources, backup);
  co_await collector.FindFullyUploaded();
  Result<void> step = co_await collector.ReadGroups(0);
  if (step) step = co_await collector.ReadFeatures();
  co_return step;
}

// The features come first, so that the cuts include every copy below a route's position.
host::Task<Result<void>> CollectAtRestorePoint(TaskScope& scope, const BackupSources& sources,
                                               Backup& backup, std::string tail_folder) {
  BackupCollector collector(scope, sources, backup);
  if (auto read = co_await collector.ReadFeatures(); !read) co_return read;
  RestorePoint point(scope, sources, backup);
  if (auto taken = co_await point.Take(); !taken) {
    co_return std::unexpected(taken.error().While("taking a restore point"));
  }
  // A leader forgets a cut that is not asked for, and a coordinator its snapshot.
  std::vector<host::Task<Result<void>>> parts;
  parts.push_back(point.CollectCuts(std::move(tail_folder)));
  parts.push_back(collector.ReadGroups(point.id()));
  for (const Result<void>& part : co_await host::All(std::move(parts))) {
    if (!part) co_return part;
  }
  co_return Result<void>();
}

// A schema is registered before a record uses it, so the schemas are read last.
host::Task<Result<void>> CollectSchemas(TaskScope& scope, const BackupSources& sources,
                                        Backup& backup, std::string folder) {
  // The leaders' uploads can be later than this node's metadata, and so can the first schema.
  if (backup.has_restore_point && !sources.schema_archive.has_log()) {
    const auto caught_up =
        co_await scope.Await<Result<void>>([&](auto done) { sources.catch_up(std::move(done)); });
    if (!caught_up) co_return caught_up;
  }
  auto pages = co_await sources.schema_pages.Write(scope, sources.schema_archive, std::move(folder),
                                                   metadata::LossWindowOf(backup.image));
  if (!pages) co_return std::unexpected(pages.error().While("backing up the schemas"));
  backup.schemas = *std::move(pages);
  co_return Result<void>();
}

struct Registration {
  // Without its time.
  BackupName name;
  std::optional<BackupName> follows;
};

// Afterwards the image of the peers has the registration.
host::Task<Result<Registration>> Register(TaskScope& scope, const BackupSources& sources) {
  const metadata::BucketClaim claim = sources.peers.image().bucket;
  const auto backups = co_await ListBackups(scope.store(), claim.origin);
  if (!backups) co_return std::unexpected(backups.error());
  Result<void> step =
      co_await scope.Await<Result<void>>([&](auto done) { sources.catch_up(std::move(done)); });
  if (step) step = CheckHistory(*backups, sources.peers.image());
  if (!step) co_return std::unexpected(step.error());
  const int64_t token = kBackupTokenMin + static_cast<int64_t>(scope.host().random.Next() >> 2);
  step = co_await scope.Await<Result<void>>(
      [&](auto done) { sources.register_backup(token, std::move(done)); });
  if (!step) co_return std::unexpected(step.error());
  const metadata::BackupHistory& history = sources.peers.image().backups;
  const auto found = std::ranges::find(history, token, &metadata::RegisteredBackup::token);
  if (found == history.end())
    co_return Fail(Error::Kind::kUnavailable, "later backups overtook it");
  sources.schema_pages.NoteRegistration(history, token);
  co_return Registration{
      .name = {.restore_count = claim.restore_count, .index = found->index, .nonce = token},
      .follows = backups->empty() ? std::nullopt : std::optional(backups->back())};
}

}  // namespace

host::Task<Result<WrittenBackup>> WriteBackup(TaskScope& scope, BackupSources sources,
                                              metadata::Image image) {
  const ClusterId origin = image.bucket.origin;
  BackupName name{.restore_count = image.bucket.restore_count, .index = image.index};
  const WallTime taken_at = scope.host().clock.WallNow();
  std::optional<BackupName> follows;
  if (metadata::HasLosslessLevel(image)) {
    const auto registered = co_await Register(scope, sources);
    if (!registered) co_return std::unexpected(registered.error());
    name = registered->name;
    follows = registered->follows;
    image = sources.peers.image();
  }
  name.taken_at = taken_at;
  Backup backup{.taken_at = name.taken_at, .image = std::move(image), .follows = follows};
  backup.image.requests = {};
  Result<void> collected =
      co_await (NeedsRestorePoint(backup.image)
                    ? CollectAtRestorePoint(scope, sources, backup, TailFolder(origin, name))
                    : CollectAsUploaded(scope, sources, backup));
  // A backup that is not registered is of a level without schemas.
  if (collected && name.is_registered()) {
    collected = co_await CollectSchemas(scope, sources, backup, TailFolder(origin, name));
  }
  if (!collected) co_return std::unexpected(collected.error());
  SchemaPages schemas = backup.schemas;
  const auto stored = co_await StoreBackup(scope.host(), origin, name, std::move(backup));
  if (!stored) co_return std::unexpected(stored.error());
  co_return WrittenBackup{*stored, std::move(schemas)};
}

}  // namespace weir::tier
