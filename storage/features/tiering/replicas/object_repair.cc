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
#include "storage/features/tiering/objects/object_sections.h"
#include "storage/features/tiering/replicas/gap_batches.h"
#include "storage/features/tiering/replicas/replica_reads.h"
#include "storage/features/tiering/tasks/object_requests.h"
#include "storage/features/tiering/tasks/verified_object.h"
#include "storage/features/tiering/upload/gap_object.h"

namespace weir::tier {
namespace {

// A data object, a page, or the manifest's root object.
struct FailedEntry {
  ManifestEntry entry;
  Error error;
};

// A replica that has an object's records from `start` on.
struct Holder {
  NodeId node;
  LeaderEpoch epoch;
  Offset start;
};

// The batches of one new object.
struct NewObject {
  ObjectBuilder builder;
  log::Producers producers;
  std::map<Offset, log::AbortedTransaction> aborted_by_marker = {};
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
  host::Task<LeaderEpoch> EpochAfter(ManifestEntry entry);
  host::Task<Result<void>> Replace(ManifestEntry entry, std::optional<Holder> holder);
  host::Task<Result<void>> Commit(Replacement replacement);
  host::Task<Result<void>> Upload(Replacement& replacement, std::optional<Holder> holder);
  host::Task<Result<void>> Salvage(Replacement& replacement, OffsetRange lost);
  host::Task<Result<Offset>> KeepIntactPart(Replacement& replacement, OffsetRange& lost);
  host::Task<Result<void>> TakeUnlisted(Replacement& replacement, OffsetRange lost);
  host::Task<Result<void>> PutGap(Replacement& replacement, OffsetRange gap);
  host::Task<Result<DataObject>> ReadPrevious(const Replacement& replacement);
  host::Task<Result<DataObject>> ReadListed(Offset offset);
  Result<DataObject> LeaderStateAt(Offset end) const;
  host::Task<Result<void>> Put(NewObject object, Offset end, Replacement& replacement);
  host::Task<Result<void>> PutBuilt(BuiltObject built, Replacement& replacement);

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
  // CommittingProducers of the damaged object's intact parts, by their first offsets.
  std::map<Offset, std::set<ProducerId>> committing_;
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
  while (const auto failure = co_await FindFailure(range)) {
    if (!failure->error.is_missing_or_corrupt()) co_return std::unexpected(failure->error);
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
  co_return last_epoch == co_await EpochAfter(entry);
}

// Of the bucket's next batch, or of its last one. kNoLeaderEpoch if that cannot be read.
host::Task<LeaderEpoch> ObjectRepair::EpochAfter(ManifestEntry entry) {
  const metadata::RemoteLog log = remote();
  if (entry.end >= log.end) co_return log.last_epoch;
  host::ObjectStore& store = services_.scope.store();
  const auto next =
      co_await FindObject(LoaderFor(store, keys_), DecodeRoot(log.root).value_or(Root()).manifest,
                          EndsAbove(entry.end));
  if (!next || !*next) co_return kNoLeaderEpoch;
  const auto index = co_await LoadIndex(store, keys_, **next);
  if (!index || index->epochs.runs().empty()) co_return kNoLeaderEpoch;
  co_return index->epochs.runs().front().epoch;
}

host::Task<Result<void>> ObjectRepair::Replace(ManifestEntry entry, std::optional<Holder> holder) {
  job_.rewrite = services_.env.uploader.BeginRepair(job_.partition);
  if (!job_.rewrite) co_return Fail(Error::Kind::kUnavailable, "the remote log cannot be changed");
  Replacement replacement{.replaced = {entry}, .objects = {}, .clean_end = {}, .is_repair = true};
  const auto uploaded = co_await Upload(replacement, holder);
  if (uploaded) co_return co_await Commit(std::move(replacement));
  job_.rewrite.reset();
  co_return uploaded;
}

// It ends the rewrite.
host::Task<Result<void>> ObjectRepair::Commit(Replacement replacement) {
  const auto committed = co_await services_.scope.Await<Answer<void>>(
      [&](auto answer) { job_.rewrite->Commit(std::move(replacement), std::move(answer)); });
  job_.rewrite.reset();
  if (committed) co_return Result<void>();
  co_return Fail(Error::Kind::kUnavailable, committed.error().message);
}

// The new objects cover all of the old one's offsets, even if they have no batches.
host::Task<Result<void>> ObjectRepair::Upload(Replacement& replacement,
                                              std::optional<Holder> holder) {
  const ManifestEntry entry = replacement.replaced.front();
  const auto memory = co_await AcquireMemory(kObjectBytesMax);
  if (!holder) co_return co_await Salvage(replacement, {entry.base, entry.end});
  const Offset held = holder->start > remote().start ? holder->start : entry.base;
  CO_RETURN_IF_ERROR(co_await Salvage(replacement, {entry.base, held}));
  // The leader's state lacks the transactions that were open here, and have ended since.
  auto previous = co_await ReadPrevious(replacement);
  if (held < holder->start || (!previous && previous.error().is_missing_or_corrupt()))
    previous = LeaderStateAt(holder->start);
  if (!previous) co_return std::unexpected(previous.error());
  std::optional<NewObject> object(std::in_place, ObjectBuilder(held),
                                  std::move(previous->producers));
  ReplicaReader reader(services_, holder->node, job_.partition, holder->epoch,
                       {holder->start, entry.end});
  while (true) {
    const auto read = co_await reader.Next();
    if (!read) co_return std::unexpected(read.error());
    if (read->batches.empty()) break;
    const int64_t bytes = object->builder.bytes();
    if (bytes > 0 && bytes + static_cast<int64_t>(read->batches.size()) > memory->bytes()) {
      const Offset end = object->builder.end();
      NewObject full = std::exchange(*object, NewObject(ObjectBuilder(end), object->producers));
      CO_RETURN_IF_ERROR(co_await Put(std::move(full), end, replacement));
    }
    CO_RETURN_IF_ERROR(object->builder.Add(read->batches, &object->producers));
    for (const auto& each : read->aborted) object->aborted_by_marker.emplace(each.marker, each);
  }
  if (object->builder.end() > entry.end) {
    co_return Fail(Error::Kind::kUnavailable, "the replica has a batch across the object's end");
  }
  co_return co_await Put(*std::move(object), entry.end, replacement);
}

host::Task<Result<void>> ObjectRepair::Salvage(Replacement& replacement, OffsetRange lost) {
  while (lost.start < lost.end) {
    const Result<Offset> next = co_await KeepIntactPart(replacement, lost);
    if (!next) co_return std::unexpected(next.error());
    CO_RETURN_IF_ERROR(co_await TakeUnlisted(replacement, {lost.start, *next}));
    lost.start = *next;
  }
  co_return Result<void>();
}

// Copies the damaged object's intact blocks at the start of `lost`, and removes them from it.
// Returns where the next intact ones begin. Each call downloads the object, so that only one is in
// memory.
host::Task<Result<Offset>> ObjectRepair::KeepIntactPart(Replacement& replacement,
                                                        OffsetRange& lost) {
  const ManifestEntry entry = replacement.replaced.front();
  if (entry.is_page()) co_return lost.end;
  auto previous = co_await ReadPrevious(replacement);
  if (!previous) co_return std::unexpected(previous.error());
  const host::Host host = services_.scope.host();
  const auto content = co_await ReadWholeObject(*host.objects, keys_, entry);
  if (!content && content.error().is_missing_or_corrupt()) co_return lost.end;
  if (!content) co_return std::unexpected(content.error());
  const auto parts =
      co_await host::Computed(host.work, [&] { return IntactParts(entry, *content); });
  for (const DataObject& part : parts) {
    const Offset end = std::min(part.index.end, lost.end);
    if (end <= lost.start) continue;
    if (part.index.base > lost.start) {
      committing_[part.index.base] = CommittingProducers(part);
      co_return std::min(part.index.base, lost.end);
    }
    ApplyBatches(part.batches, {lost.start, end}, previous->producers);
    auto kept = SliceObject(part, lost.start, end, previous->producers, entry.created_at);
    if (!kept) co_return std::unexpected(kept.error());
    CO_RETURN_IF_ERROR(co_await PutBuilt(*std::move(kept), replacement));
    lost.start = end;
  }
  co_return lost.end;
}

// Objects that no manifest lists may have the records, also from before or after a compaction. They
// are better than nothing, but only an operator can decide to do without the original.
host::Task<Result<void>> ObjectRepair::TakeUnlisted(Replacement& replacement, OffsetRange lost) {
  for (Offset next = lost.start; next < lost.end; next = replacement.objects.back().end) {
    auto state = LeaderStateAt(lost.end);
    if (!state) co_return std::unexpected(state.error());
    auto found = co_await CutGapObject(services_.scope.host(), keys_, remote(), {next, lost.end},
                                       std::move(state->producers));
    if (!found) co_return std::unexpected(found.error());
    BuiltObject& object = found->object.value();
    const auto put =
        co_await (object.content.empty() ? PutGap(replacement, {next, object.entry.end})
                                         : PutBuilt(std::move(object), replacement));
    if (!put) co_return put;
  }
  co_return Result<void>();
}

host::Task<Result<void>> ObjectRepair::PutGap(Replacement& replacement, OffsetRange gap) {
  const auto previous = co_await ReadPrevious(replacement);
  if (!previous) co_return std::unexpected(previous.error());
  const ManifestEntry entry = replacement.replaced.front();
  LeaderEpoch epoch = previous->index.epochs.latest().value_or(kNoLeaderEpoch);
  std::set<ProducerId> committing = committing_[gap.end];
  bool is_next_lost = false;
  if (gap.end == entry.end) {
    if (epoch == kNoLeaderEpoch || gap.end == remote().end) epoch = co_await EpochAfter(entry);
    const auto next = co_await ReadListed(gap.end);
    is_next_lost = !next && next.error().is_missing_or_corrupt();
    if (!next && !is_next_lost) co_return std::unexpected(next.error());
    if (next) committing = CommittingProducers(*next);
  }
  NewObject object{ObjectBuilder(gap.start), previous->producers};
  if (epoch != kNoLeaderEpoch) {
    CO_RETURN_IF_ERROR(
        object.builder.Add(GapBatches(*previous, gap, epoch, committing), &object.producers));
  }
  // What finds no offset here stays open in the producer state, for the gap that follows.
  for (const records::Marker& open : MarkersBeyond(previous->index, object.producers)) {
    if (!open.commits || committing.contains(open.producer.id) || is_next_lost) continue;
    co_return Fail(Error::Kind::kUnavailable,
                   "the lost offsets cannot take a marker for each open transaction");
  }
  if (gap.end == remote().end) {
    // Later uploads go on from this state, so it needs the sequences of the lost batches.
    auto state = LeaderStateAt(gap.end);
    if (!state) co_return std::unexpected(state.error());
    object.producers = std::move(state->producers);
  }
  for (const log::AbortedTransaction& aborted : previous->index.aborted) {
    if (aborted.marker >= gap.start) object.aborted_by_marker.emplace(aborted.marker, aborted);
  }
  co_return co_await Put(std::move(object), gap.end, replacement);
}

// The object that the replacement's next one follows, without its batches.
host::Task<Result<DataObject>> ObjectRepair::ReadPrevious(const Replacement& replacement) {
  auto object =
      co_await (replacement.objects.empty() ? ReadListed(replacement.replaced.front().base - 1)
                                            : ReadVerifiedObject(services_.scope.host(), keys_,
                                                                 replacement.objects.back()));
  if (!object) co_return object;
  // The state of an object that was uploaded again may lack open transactions.
  ApplyBatches(std::exchange(object->batches, {}), {Offset(0), Offset::Max()}, object->producers);
  co_return object;
}

// Outside the remote log, it has only the leader's producer state.
host::Task<Result<DataObject>> ObjectRepair::ReadListed(Offset offset) {
  const metadata::RemoteLog log = remote();
  if (offset >= log.start && offset < log.end) {
    const auto entry =
        co_await FindObject(LoaderFor(services_.scope.store(), keys_),
                            DecodeRoot(log.root).value_or(Root()).manifest, EndsAbove(offset));
    if (!entry) co_return std::unexpected(entry.error());
    if (*entry) {
      auto object = co_await ReadVerifiedObject(services_.scope.host(), keys_, **entry);
      if (!object && object.error().is_missing_or_corrupt()) {
        report_.damaged[KeyOf(keys_, **entry)] = {job_.partition, (*entry)->base, (*entry)->end,
                                                  object.error()};
      }
      co_return object;
    }
  }
  co_return LeaderStateAt(offset + 1);
}

Result<DataObject> ObjectRepair::LeaderStateAt(Offset end) const {
  const partition::Partition* leader = services_.Leader(job_.partition);
  if (leader == nullptr) return Fail(Error::Kind::kUnavailable, "this node no longer leads");
  return DataObject{.producers = leader->log()->producers().Before(end)};
}

host::Task<Result<void>> ObjectRepair::Put(NewObject object, Offset end, Replacement& replacement) {
  std::vector<log::AbortedTransaction> aborted;
  for (const auto& [marker, each] : object.aborted_by_marker) aborted.push_back(each);
  // An object without timestamps expires by this time, so a repair must not renew it.
  WallTime created_at = replacement.replaced.front().retention_time();
  if (created_at == kNoTime) created_at = services_.env.host.clock.WallNow();
  BuiltObject built =
      std::move(object.builder).Finish(end, std::move(aborted), object.producers, created_at);
  co_return co_await PutBuilt(std::move(built), replacement);
}

host::Task<Result<void>> ObjectRepair::PutBuilt(BuiltObject built, Replacement& replacement) {
  built.entry.id = job_.rewrite->NextId();
  replacement.objects.push_back(built.entry);
  co_return co_await PutObject(services_.scope.store(), KeyOf(keys_, built.entry),
                               std::move(built.content));
}

}  // namespace

host::Task<Result<RepairReport>> RepairObjects(ReplicaServices& services, RepairJob job) {
  ObjectRepair repair(services, std::move(job));
  co_return co_await repair.Run();
}

}  // namespace weir::tier
