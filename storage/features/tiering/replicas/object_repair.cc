// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/replicas/object_repair.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "storage/features/tiering/objects/manifest_cursor.h"
#include "storage/features/tiering/objects/manifest_rebuild.h"
#include "storage/features/tiering/replicas/replacement_upload.h"
#include "storage/features/tiering/replicas/replica_reads.h"
#include "storage/features/tiering/tasks/unreadable_object.h"
#include "storage/features/tiering/tasks/verified_object.h"

namespace weir::tier {
namespace {

// A data object, a page, or the manifest's root object.
struct FailedEntry {
  ManifestEntry entry;
  Error error;
};

// Lives in the frame of RepairObjects.
class ObjectRepair {
 public:
  ObjectRepair(ReplicaServices& services, RepairJob job)
      : services_(services), job_(std::move(job)), keys_(services.KeysOf(job_.partition)) {}

  host::Task<Result<RepairReport>> Run();

 private:
  host::Task<Result<std::optional<FailedEntry>>> FindDamage(OffsetRange range);
  host::Task<std::optional<FailedEntry>> FindFailure(OffsetRange range);
  // Both return the offset at which to go on.
  host::Task<Result<Offset>> Repair(FailedEntry damage);
  host::Task<Result<std::optional<Offset>>> Rebuild(ManifestEntry page);
  host::Task<std::vector<Holder>> FindHolders(ManifestEntry entry, OffsetRange range);
  host::Task<bool> MatchesBucket(Holder holder, ManifestEntry entry);
  host::Task<Result<void>> Replace(ManifestEntry entry, std::optional<Holder> holder);
  host::Task<Result<void>> Commit(Replacement replacement);

  auto AcquireMemory(int64_t bytes) {
    return services_.scope.Await<UploadBudget::Granted>([this, bytes](auto done) {
      services_.env.uploader.memory().Acquire(bytes, std::move(done));
    });
  }
  metadata::RemoteLog remote() const { return services_.RemoteLogOf(job_.partition); }

  ReplicaServices& services_;
  const RepairJob job_;
  const PartitionKeys keys_;
  RepairReport report_;
};

host::Task<Result<RepairReport>> ObjectRepair::Run() {
  Offset position;
  for (const OffsetRange& range : job_.suspected) {
    while (true) {
      const auto damage = co_await FindDamage({std::max(position, range.start), range.end});
      if (!damage) co_return std::unexpected(damage.error());
      if (!*damage) break;
      const Result<Offset> next = co_await Repair(**damage);
      if (!next) co_return std::unexpected(next.error());
      position = *next;
    }
  }
  co_return std::move(report_);
}

// An object has to fail twice, because it may have been replaced and swept during the first walk.
host::Task<Result<std::optional<FailedEntry>>> ObjectRepair::FindDamage(OffsetRange range) {
  std::optional<ObjectId> suspect;
  while (auto failure = co_await FindFailure(range)) {
    failure->error = co_await DiagnoseRead(services_.scope.store(), KeyOf(keys_, failure->entry),
                                           failure->error);
    if (!host::IsDamage(failure->error)) co_return std::unexpected(failure->error);
    if (std::exchange(suspect, failure->entry.id) == failure->entry.id) co_return failure;
    range.start = std::max(range.start, failure->entry.base);
  }
  co_return std::nullopt;
}

host::Task<std::optional<FailedEntry>> ObjectRepair::FindFailure(OffsetRange range) {
  const metadata::RemoteLog log = remote();
  range.start = std::max(range.start, log.start);
  const auto root = DecodeRoot(log.root);
  if (!root || !root->manifest || range.start >= std::min(range.end, log.end)) {
    co_return std::nullopt;
  }
  // What the cursor loads next: the root object, or the page that it returned last.
  ManifestEntry loading{.id = *root->manifest, .level = 1, .base = log.start, .end = log.end};
  ManifestCursor cursor(
      LoaderFor(services_.scope.store(), keys_), root->manifest,
      [range](const ManifestEntry& entry) { return range.Overlaps({entry.base, entry.end}); });
  while (true) {
    const auto next = co_await cursor.NextEntry();
    if (!next) co_return FailedEntry{loading, next.error()};
    if (!*next) co_return std::nullopt;
    if ((*next)->is_page()) {
      loading = **next;
      continue;
    }
    const auto memory = co_await AcquireMemory((*next)->bytes);
    const auto object = co_await ReadVerifiedObject(services_.scope.host(), keys_, **next);
    if (!object) co_return FailedEntry{**next, object.error()};
  }
}

host::Task<Result<Offset>> ObjectRepair::Repair(FailedEntry damage) {
  const ManifestEntry& entry = damage.entry;
  const std::string key = KeyOf(keys_, entry);
  const OffsetRange range{std::max(entry.base, remote().start), entry.end};
  if (range.start >= range.end) co_return entry.end;
  const std::vector<Holder> holders = co_await FindHolders(entry, range);
  const OffsetRange lost{range.start, holders.empty() ? range.end : holders.front().start};
  const bool is_whole = lost.start == lost.end;
  if (!is_whole && entry.is_page()) {
    const auto next = co_await Rebuild(entry);
    if (!next) co_return std::unexpected(next.error());
    if (*next) co_return **next;
  }
  // A part of the records does not replace an object that an operator may still put back.
  Result<void> replaced = std::unexpected(damage.error);
  if (is_whole || Covers(job_.given_up, lost)) {
    if (holders.empty()) replaced = co_await Replace(entry, std::nullopt);
    for (const Holder& holder : holders) {
      if (!replaced && holder.start == lost.end) replaced = co_await Replace(entry, holder);
    }
    LOG_IF(WARNING, !replaced) << "cannot replace " << key << " yet: " << replaced.error();
  }
  AddRange(replaced ? report_.discarded : report_.lost, lost, SIZE_MAX);
  report_.damaged.erase(key);
  if (!replaced) {
    report_.damaged[key] = {job_.partition, entry.base, entry.end, damage.error};
  } else if (is_whole) {
    LOG(WARNING) << key << " was damaged, and its records are uploaded again from a replica";
  } else {
    LOG(ERROR)
        << "offsets " << lost.start << " to " << lost.end - 1 << " of " << job_.partition
        << " are discarded unless they are intact in the bucket, as an operator has requested";
  }
  co_return entry.end;
}

// Nothing if the page stays damaged.
host::Task<Result<std::optional<Offset>>> ObjectRepair::Rebuild(ManifestEntry page) {
  if (PLANTED_BUG("tier: a lost manifest is not rebuilt")) co_return std::nullopt;
  Result<std::optional<RebuiltEntries>> found;
  {
    const auto memory = co_await AcquireMemory(kObjectBytesMax);
    found = co_await RebuildEntries(services_.scope.host(), keys_, remote(), page);
  }
  // A manifest without the unreadable objects would make garbage of them.
  if (!found && found.error().kind == Error::Kind::kUnreadable) co_return std::nullopt;
  if (!found) co_return std::unexpected(found.error());
  if (!*found) co_return std::nullopt;
  job_.rewrite = services_.env.uploader.BeginRepair(job_.partition);
  if (!job_.rewrite) co_return Fail(Error::Kind::kUnavailable, "the remote log cannot be changed");
  std::vector<ManifestEntry> objects = std::move((*found)->objects);
  Offset next = page.end;
  for (ManifestEntry& each : objects) {
    if (each.id != ObjectId()) continue;
    each.id = job_.rewrite->NextId();
    next = std::min(next, each.base);
  }
  page.base = std::min(page.base, objects.front().base);
  const auto done = co_await Commit(
      {.replaced = {page}, .objects = std::move(objects), .clean_end = {}, .is_repair = true});
  if (!done) co_return std::unexpected(done.error());
  LOG(WARNING) << KeyOf(keys_, page) << " was damaged, and is rebuilt from the data objects";
  co_return next;
}

// Those that have the most come first.
host::Task<std::vector<Holder>> ObjectRepair::FindHolders(ManifestEntry entry, OffsetRange range) {
  std::vector<Holder> holders;
  for (const NodeId node : services_.ReplicasOf(job_.partition)) {
    const auto extent = co_await GetReplicaExtent(services_, node, job_.partition);
    if (!extent) {
      report_.unavailable.insert(node);
      continue;
    }
    const Holder holder{node, LeaderEpoch(extent->shared_epoch()),
                        std::max(range.start, Offset(extent->log_start()))};
    if (holder.start >= range.end || Offset(extent->stable_end()) < range.end) continue;
    const partition::Partition* leader = services_.Leader(job_.partition);
    const bool is_shared = leader != nullptr && leader->leading() == holder.epoch;
    if (is_shared || co_await MatchesBucket(holder, entry)) holders.push_back(holder);
  }
  std::ranges::sort(holders, {},
                    [](const Holder& each) { return std::pair(each.start, each.node); });
  co_return holders;
}

// A replica that is out of sync may have records that an unclean election has replaced. It does not
// if the bucket goes on in the epoch of its batches, or if they look just as the manifest says.
host::Task<bool> ObjectRepair::MatchesBucket(Holder holder, ManifestEntry entry) {
  ReplicaReader reader(services_, holder.node, job_.partition, holder.epoch,
                       {holder.start, entry.end});
  int64_t bytes = 0;
  WallTime largest = kNoTime;
  LeaderEpoch last_epoch = kNoLeaderEpoch;
  while (true) {
    const auto read = co_await reader.Next();
    if (!read) {
      report_.unavailable.insert(holder.node);
      co_return false;
    }
    if (read->batches.empty()) break;
    bytes += static_cast<int64_t>(read->batches.size());
    largest = std::max(largest, read->largest_timestamp);
    last_epoch = read->last_epoch;
  }
  if (bytes == 0) co_return false;
  if (bytes == entry.bytes && largest == entry.largest_timestamp) co_return true;
  co_return last_epoch == co_await EpochAfter(services_, job_.partition, entry);
}

host::Task<Result<void>> ObjectRepair::Replace(ManifestEntry entry, std::optional<Holder> holder) {
  job_.rewrite = services_.env.uploader.BeginRepair(job_.partition);
  if (!job_.rewrite) co_return Fail(Error::Kind::kUnavailable, "the remote log cannot be changed");
  Result<std::vector<ManifestEntry>> objects;
  {
    const auto memory = co_await AcquireMemory(kObjectBytesMax);
    objects = co_await UploadReplacement(services_, job_, entry, holder, memory->bytes(), report_);
  }
  if (!objects) {
    job_.rewrite.reset();
    co_return std::unexpected(objects.error());
  }
  co_return co_await Commit(
      {.replaced = {entry}, .objects = *std::move(objects), .clean_end = {}, .is_repair = true});
}

// It ends the rewrite.
host::Task<Result<void>> ObjectRepair::Commit(Replacement replacement) {
  const auto committed = co_await services_.scope.Await<Answer<void>>(
      [&](auto answer) { job_.rewrite->Commit(std::move(replacement), std::move(answer)); });
  job_.rewrite.reset();
  if (committed) co_return Result<void>();
  co_return Fail(Error::Kind::kUnavailable, committed.error().message);
}

}  // namespace

host::Task<Result<RepairReport>> RepairObjects(ReplicaServices& services, RepairJob job) {
  ObjectRepair repair(services, std::move(job));
  co_return co_await repair.Run();
}

}  // namespace weir::tier
