// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/tail_adoption.h"

#include <glog/logging.h>

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "common/metadata/internal_topics.h"
#include "storage/features/backup/restore/closing_object.h"
#include "storage/features/backup/restore/restore_plan.h"
#include "storage/features/backup/restore/restored_mirrors.h"
#include "storage/features/tiering/config.h"
#include "storage/features/tiering/core/data_object.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/objects/manifest_cursor.h"
#include "storage/features/tiering/objects/manifest_rebuild.h"
#include "storage/features/tiering/plan/commit_plan.h"
#include "storage/features/tiering/plan/object_names.h"
#include "storage/features/tiering/tasks/object_requests.h"
#include "storage/features/tiering/upload/manifest_writer.h"

namespace weir::tier {
namespace {

// Each holds one object in memory.
constexpr size_t kConcurrentAdoptions = 4;

bool MayLackMarkers(const Backup& backup, const PartitionId& id) {
  if (RestoredLog(backup, id) == nullptr || CanFollowSource(backup, id.topic)) return false;
  if (backup.has_restore_point) return backup.CutOf(id).misses_transactions;
  return backup.image.TopicNamed(metadata::kTransactionsTopic) != nullptr;
}

// The objects get a leader epoch between the old cluster's and the new one's, so the sweep deletes
// those of a restore that was interrupted.
std::shared_ptr<ObjectNames> NamesFor(const Backup& backup, const PartitionId& id) {
  LeaderEpoch epoch = backup.image.partitions.Find(id)->leader_epoch + 1;
  const Root root = DecodeRoot(backup.image.remote_logs.Find(id)->root).value_or(Root());
  if (!root.abandoned.empty()) epoch = std::max(epoch, root.abandoned.back().until);
  return std::make_shared<ObjectNames>(epoch);
}

class Adoption {
 public:
  Adoption(host::Host host, const Backup& backup, PartitionId id, TopicId copy)
      : host_(host),
        backup_(backup),
        id_(id),
        keys_{backup.image.bucket.origin, {copy, id.index}},
        log_(*backup.image.remote_logs.Find(id)),
        names_(NamesFor(backup, id)) {}

  host::Task<Result<metadata::RemoteLog>> Run(std::string folder);
  host::Task<Result<void>> VerifyTail(std::string folder);

 private:
  host::Task<Result<Bytes>> ReadLast(std::string key, ManifestEntry entry);
  host::Task<Result<void>> ReadEndOfLog(std::optional<ObjectId> manifest);
  host::Task<Result<void>> Append(ManifestEntry entry, Pieces content);

  const host::Host host_;
  const Backup& backup_;
  const PartitionId id_;
  const PartitionKeys keys_;
  const metadata::RemoteLog log_;
  const std::shared_ptr<ObjectNames> names_;
  std::vector<ManifestEntry> appended_;
  DataObject last_;
};

host::Task<Result<Bytes>> Adoption::ReadLast(std::string key, ManifestEntry entry) {
  const auto content = co_await GetObject(*host_.objects, key);
  if (!content) co_return content;
  auto object = co_await host::Computed(
      host_.work, [entry, bytes = *content] { return DecodeObject(entry, bytes); });
  if (!object) co_return std::unexpected(object.error().While("verifying " + key));
  last_ = *std::move(object);
  co_return content;
}

host::Task<Result<void>> Adoption::ReadEndOfLog(std::optional<ObjectId> manifest) {
  const auto found =
      co_await FindObject(LoaderFor(*host_.objects, keys_), manifest, EndsAbove(log_.end - 1));
  Result<Bytes> read = found ? Result<Bytes>() : std::unexpected(found.error());
  if (found && *found) read = co_await ReadLast(KeyOf(keys_, **found), **found);
  // The restored partition reports the object, and nobody can read past it until that is settled.
  if (read || read.error().is_missing_or_corrupt()) co_return Result<void>();
  co_return std::unexpected(read.error());
}

host::Task<Result<void>> Adoption::Append(ManifestEntry entry, Pieces content) {
  entry.id = names_->Next(host_.random.Next());
  appended_.push_back(entry);
  co_return co_await PutObject(*host_.objects, KeyOf(keys_, entry), std::move(content));
}

host::Task<Result<metadata::RemoteLog>> Adoption::Run(std::string folder) {
  const auto root = DecodeRoot(log_.root);
  if (!root) co_return std::unexpected(root.error());
  const LogCut cut = backup_.CutOf(id_);
  if (cut.tail.empty() && log_.is_empty()) co_return log_;
  Result<void> step;
  if (cut.tail.empty()) step = co_await ReadEndOfLog(root->manifest);
  for (size_t i = 0; step && i < cut.tail.size(); ++i) {
    const auto content = co_await ReadLast(TailKey(folder, id_, cut.tail[i].base), cut.tail[i]);
    if (!content) co_return std::unexpected(content.error());
    Pieces pieces{*content};
    step = co_await Append(cut.tail[i], std::move(pieces));
  }
  if (!step) co_return std::unexpected(step.error());
  const Closing closing{.end = cut.tail.empty() ? log_.end : cut.tail.back().end,
                        .epoch = cut.tail.empty() ? log_.last_epoch : cut.tail_epoch,
                        .is_short = cut.tail.empty() && MayLackMarkers(backup_, id_),
                        .resets_producers = keys_.partition != id_,
                        .now = backup_.taken_at};
  auto markers = BuildClosingObject(last_, closing);
  if (markers && !PLANTED_BUG("restore: open transactions get no markers")) {
    step = co_await Append(markers->entry, std::move(markers->content));
  }
  if (!step) co_return std::unexpected(step.error());
  if (appended_.empty()) co_return log_;
  ManifestRequest request{.partition = keys_.partition,
                          .names = names_,
                          .current = root->manifest,
                          .end = log_.end,
                          .edit = {.appended = appended_, .clean_end = log_.clean_end}};
  auto manifest =
      co_await StoreManifest(host_, keys_, std::move(request), TierConfig().page_entries);
  if (!manifest) co_return std::unexpected(manifest.error());
  co_return ChangedLog(log_, *root,
                       {.end = appended_.back().end,
                        .last_epoch = std::max(closing.epoch, LeaderEpoch(0)),
                        .manifest = *std::move(manifest)});
}

host::Task<Result<void>> Adoption::VerifyTail(std::string folder) {
  const LogCut cut = backup_.CutOf(id_);
  for (const ManifestEntry& entry : cut.tail) {
    const auto content = co_await ReadLast(TailKey(folder, id_, entry.base), entry);
    if (!content) co_return std::unexpected(content.error());
  }
  co_return Result<void>();
}

void LeaveTailOut(Backup& backup, const PartitionId& id) {
  LogCut& cut = backup.cuts.at(id);
  cut.missing_count += cut.tail.back().end - cut.tail.front().base;
  cut.lost_tail = {cut.tail.front().base, cut.tail.back().end};
  cut.misses_transactions = true;
  cut.tail.clear();
  backup.fully_uploaded.erase(id);
}

host::Task<Result<void>> AdoptEach(host::Host host, std::string folder, Backup& backup,
                                   std::vector<PartitionId> partitions) {
  for (const PartitionId& id : partitions) {
    CO_RETURN_IF_ERROR(co_await RebuildLostManifest(host, backup, id));
    const auto adopted = co_await AdoptTail(host, folder, backup, id, id.topic);
    if (!adopted) co_return adopted;
  }
  co_return Result<void>();
}

}  // namespace

host::Task<Result<void>> RebuildLostManifest(host::Host host, Backup& backup, PartitionId id) {
  const metadata::RemoteLog log = *backup.image.remote_logs.Find(id);
  const Root root = DecodeRoot(log.root).value_or(Root());
  if (!root.manifest) co_return Result<void>();
  const PartitionKeys keys{backup.image.bucket.origin, id};
  auto objects = co_await RebuildIfLost(host, keys, log);
  if (!objects) co_return std::unexpected(objects.error());
  if (objects->empty()) co_return Result<void>();
  const std::shared_ptr<ObjectNames> names = NamesFor(backup, id);
  OffsetRanges damaged = root.damaged;
  for (ManifestEntry& each : *objects) {
    if (each.id != ObjectId()) continue;
    each.id = names->Next(host.random.Next());
    AddRange(damaged, {each.base, each.end});
  }
  ManifestRequest request{.partition = id,
                          .names = names,
                          .end = objects->front().base,
                          .edit = {.appended = *objects, .clean_end = log.clean_end}};
  auto manifest = co_await StoreManifest(host, keys, std::move(request), TierConfig().page_entries);
  if (!manifest) co_return std::unexpected(manifest.error());
  LOG(WARNING) << "the manifest of " << id << " was damaged, and is rebuilt from the data objects";
  RemoteLogChange change{.manifest = *std::move(manifest)};
  change.damaged = std::move(damaged);
  backup.image.remote_logs.Set(id, ChangedLog(log, root, change));
  co_return Result<void>();
}

host::Task<Result<void>> AdoptTail(host::Host host, std::string folder, Backup& backup,
                                   PartitionId id, TopicId copy) {
  Adoption adoption(host, backup, id, copy);
  const auto log = co_await adoption.Run(folder);
  if (!log && !log.error().is_missing_or_corrupt()) co_return std::unexpected(log.error());
  if (log) backup.image.remote_logs.Set(id, *log);
  const auto cut = backup.cuts.find(id);
  if (cut == backup.cuts.end() || cut->second.tail.empty()) co_return Result<void>();
  if (log) {
    cut->second.tail.clear();
    co_return Result<void>();
  }
  LOG(ERROR) << "the restore leaves out a partition's tail: " << log.error();
  LeaveTailOut(backup, id);
  co_return co_await AdoptTail(host, std::move(folder), backup, id, copy);
}

host::Task<Result<void>> DropDamagedTails(host::Host host, std::string folder, Backup& backup) {
  std::vector<PartitionId> tailed;
  for (const auto& [id, log] : backup.image.remote_logs) {
    if (!backup.CutOf(id).tail.empty()) tailed.push_back(id);
  }
  for (size_t first = 0; first < tailed.size(); first += kConcurrentAdoptions) {
    std::deque<Adoption> adoptions;
    std::vector<host::Task<Result<void>>> checks;
    for (size_t i = first; i < std::min(first + kConcurrentAdoptions, tailed.size()); ++i) {
      adoptions.emplace_back(host, backup, tailed[i], tailed[i].topic);
      checks.push_back(adoptions.back().VerifyTail(folder));
    }
    const std::vector<Result<void>> results = co_await host::All(std::move(checks));
    for (size_t i = 0; i < results.size(); ++i) {
      if (results[i]) continue;
      if (!results[i].error().is_missing_or_corrupt())
        co_return std::unexpected(results[i].error());
      LeaveTailOut(backup, tailed[first + i]);
    }
  }
  co_return Result<void>();
}

host::Task<Result<void>> AdoptTails(host::Host host, std::string folder, Backup& backup) {
  std::vector<std::vector<PartitionId>> shares(kConcurrentAdoptions);
  size_t count = 0;
  for (const auto& [id, log] : backup.image.remote_logs) {
    if (backup.CutOf(id).tail.empty() && !MayLackMarkers(backup, id)) continue;
    shares[count++ % shares.size()].push_back(id);
  }
  std::vector<host::Task<Result<void>>> workers;
  for (std::vector<PartitionId>& share : shares) {
    if (!share.empty()) workers.push_back(AdoptEach(host, folder, backup, std::move(share)));
  }
  for (const auto awaited = co_await host::All(std::move(workers));
       const Result<void>& adopted : awaited) {
    if (!adopted) co_return std::unexpected(adopted.error().While("copying the backup's tails"));
  }
  co_return Result<void>();
}

}  // namespace weir::tier
