// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/replicas/replacement_upload.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "storage/features/tiering/objects/manifest_cursor.h"
#include "storage/features/tiering/objects/object_sections.h"
#include "storage/features/tiering/replicas/gap_batches.h"
#include "storage/features/tiering/replicas/replica_reads.h"
#include "storage/features/tiering/tasks/object_requests.h"
#include "storage/features/tiering/tasks/verified_object.h"
#include "storage/features/tiering/upload/gap_object.h"

namespace weir::tier {
namespace {

// The batches of one new object.
struct NewObject {
  ObjectBuilder builder;
  log::Producers producers;
  std::map<Offset, log::AbortedTransaction> aborted_by_marker = {};
};

class ReplacementUpload {
 public:
  ReplacementUpload(ReplicaServices& services, const RepairJob& job, const ManifestEntry& entry,
                    RepairReport& report)
      : services_(services),
        job_(job),
        keys_(services.KeysOf(job.partition)),
        entry_(entry),
        report_(report) {}

  host::Task<Result<void>> Run(std::optional<Holder> holder, int64_t bytes_max);
  const std::vector<ManifestEntry>& objects() const { return objects_; }

 private:
  host::Task<Result<void>> Salvage(OffsetRange lost);
  host::Task<Result<Offset>> KeepIntactPart(OffsetRange& lost);
  host::Task<Result<void>> TakeUnlisted(OffsetRange lost);
  host::Task<Result<void>> PutGap(const DataObject& previous, OffsetRange gap);
  host::Task<Result<DataObject>> ReadPrevious();
  host::Task<Result<DataObject>> ReadListed(Offset offset);
  Result<DataObject> LeaderStateAt(Offset end) const;
  host::Task<Result<void>> Put(NewObject object, Offset end);
  host::Task<Result<void>> PutBuilt(BuiltObject built);

  metadata::RemoteLog remote() const { return services_.RemoteLogOf(job_.partition); }

  ReplicaServices& services_;
  const RepairJob& job_;
  const PartitionKeys keys_;
  const ManifestEntry entry_;
  RepairReport& report_;
  std::vector<ManifestEntry> objects_;
  // CommittingProducers of the damaged object's intact parts, by their first offsets.
  std::map<Offset, std::set<ProducerId>> committing_;
};

host::Task<Result<void>> ReplacementUpload::Run(std::optional<Holder> holder, int64_t bytes_max) {
  if (!holder) co_return co_await Salvage({entry_.base, entry_.end});
  const Offset held = holder->start > remote().start ? holder->start : entry_.base;
  CO_RETURN_IF_ERROR(co_await Salvage({entry_.base, held}));
  // The leader's state lacks the transactions that were open here, and have ended since.
  auto previous = co_await ReadPrevious();
  if (held < holder->start || (!previous && host::IsDamage(previous.error())))
    previous = LeaderStateAt(holder->start);
  if (!previous) co_return std::unexpected(previous.error());
  std::optional<NewObject> object(std::in_place, ObjectBuilder(held),
                                  std::move(previous->producers));
  ReplicaReader reader(services_, holder->node, job_.partition, holder->epoch,
                       {holder->start, entry_.end});
  while (true) {
    const auto read = co_await reader.Next();
    if (!read) co_return std::unexpected(read.error());
    if (read->batches.empty()) break;
    const int64_t bytes = object->builder.bytes();
    if (bytes > 0 && bytes + static_cast<int64_t>(read->batches.size()) > bytes_max) {
      const Offset end = object->builder.end();
      NewObject full = std::exchange(*object, NewObject(ObjectBuilder(end), object->producers));
      CO_RETURN_IF_ERROR(co_await Put(std::move(full), end));
    }
    CO_RETURN_IF_ERROR(object->builder.Add(read->batches, &object->producers));
    for (const auto& each : read->aborted) object->aborted_by_marker.emplace(each.marker, each);
  }
  if (object->builder.end() > entry_.end) {
    co_return Fail(Error::Kind::kUnavailable, "the replica has a batch across the object's end");
  }
  co_return co_await Put(*std::move(object), entry_.end);
}

host::Task<Result<void>> ReplacementUpload::Salvage(OffsetRange lost) {
  while (lost.start < lost.end) {
    const Result<Offset> next = co_await KeepIntactPart(lost);
    if (!next) co_return std::unexpected(next.error());
    CO_RETURN_IF_ERROR(co_await TakeUnlisted({lost.start, *next}));
    lost.start = *next;
  }
  co_return Result<void>();
}

// Copies the damaged object's intact blocks at the start of `lost`, and removes them from it.
// Returns where the next intact ones begin. Each call downloads the object, so that only one is in
// memory.
host::Task<Result<Offset>> ReplacementUpload::KeepIntactPart(OffsetRange& lost) {
  if (entry_.is_page()) co_return lost.end;
  auto previous = co_await ReadPrevious();
  if (!previous) co_return std::unexpected(previous.error());
  const host::Host host = services_.scope.host();
  const auto content = co_await ReadWholeObject(*host.objects, keys_, entry_);
  if (!content && content.error().is_missing_or_corrupt()) co_return lost.end;
  if (!content) co_return std::unexpected(content.error());
  const auto parts =
      co_await host::Computed(host.work, [&] { return IntactParts(entry_, *content); });
  for (const DataObject& part : parts) {
    const Offset end = std::min(part.index.end, lost.end);
    if (end <= lost.start) continue;
    if (part.index.base > lost.start) {
      committing_[part.index.base] = CommittingProducers(part);
      co_return std::min(part.index.base, lost.end);
    }
    ApplyBatches(part.batches, {lost.start, end}, previous->producers);
    auto kept = SliceObject(part, lost.start, end, previous->producers, entry_.created_at);
    if (!kept) co_return std::unexpected(kept.error());
    CO_RETURN_IF_ERROR(co_await PutBuilt(*std::move(kept)));
    lost.start = end;
  }
  co_return lost.end;
}

// Objects that no manifest lists may have the records, also from before or after a compaction. They
// are better than nothing, but only an operator can decide to do without the original.
host::Task<Result<void>> ReplacementUpload::TakeUnlisted(OffsetRange lost) {
  for (Offset next = lost.start; next < lost.end; next = objects_.back().end) {
    auto previous = co_await ReadPrevious();
    if (!previous) co_return std::unexpected(previous.error());
    OffsetRange gap{next, lost.end};
    const auto found = co_await FindGapSource(services_.scope.host(), keys_,
                                              DecodeRoot(remote().root).value_or(Root()), gap);
    if (!found) co_return std::unexpected(found.error());
    if (!*found) {
      CO_RETURN_IF_ERROR(co_await PutGap(*previous, gap));
      continue;
    }
    const ManifestEntry& entry = (*found)->entry;
    const DataObject& source = (*found)->content;
    gap.end = std::min(gap.end, entry.end);
    ApplyBatches(source.batches, gap, previous->producers);
    // The source's own state also knows the batches that compaction has removed.
    const log::Producers& producers = gap.end == entry.end ? source.producers : previous->producers;
    auto slice = co_await host::Computed(services_.scope.host().work, [&] {
      return SliceObject(source, gap.start, gap.end, producers, entry.created_at);
    });
    if (!slice) co_return std::unexpected(slice.error());
    CO_RETURN_IF_ERROR(co_await PutBuilt(*std::move(slice)));
  }
  co_return Result<void>();
}

host::Task<Result<void>> ReplacementUpload::PutGap(const DataObject& previous, OffsetRange gap) {
  LeaderEpoch epoch = previous.index.epochs.latest().value_or(kNoLeaderEpoch);
  std::set<ProducerId> committing = committing_[gap.end];
  bool is_next_lost = false;
  if (gap.end == entry_.end) {
    if (epoch == kNoLeaderEpoch || gap.end == remote().end)
      epoch = co_await EpochAfter(services_, job_.partition, entry_);
    const auto next = co_await ReadListed(gap.end);
    if (!next && !next.error().is_missing_or_corrupt()) co_return std::unexpected(next.error());
    // No gap follows if the object is put back, or begins with an intact block.
    is_next_lost = !next && next.error().kind == Error::Kind::kNotFound &&
                   Covers(job_.given_up, {gap.end, gap.end + 1});
    if (next) committing = CommittingProducers(*next);
  }
  NewObject object{ObjectBuilder(gap.start), previous.producers};
  if (epoch != kNoLeaderEpoch) {
    CO_RETURN_IF_ERROR(
        object.builder.Add(GapBatches(previous, gap, epoch, committing), &object.producers));
  }
  // What finds no offset here stays open in the producer state, for the gap that follows.
  for (const records::Marker& open : MarkersBeyond(previous.index, object.producers)) {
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
  for (const log::AbortedTransaction& aborted : previous.index.aborted) {
    if (aborted.marker >= gap.start) object.aborted_by_marker.emplace(aborted.marker, aborted);
  }
  co_return co_await Put(std::move(object), gap.end);
}

// The object that the replacement's next one follows, without its batches.
host::Task<Result<DataObject>> ReplacementUpload::ReadPrevious() {
  auto object = co_await (objects_.empty()
                              ? ReadListed(entry_.base - 1)
                              : ReadVerifiedObject(services_.scope.host(), keys_, objects_.back()));
  if (!object) co_return object;
  // The state of an object that was uploaded again may lack open transactions.
  AddOpenTransactions(std::exchange(object->batches, {}), object->producers);
  co_return object;
}

// Outside the remote log, it has only the leader's producer state.
host::Task<Result<DataObject>> ReplacementUpload::ReadListed(Offset offset) {
  const metadata::RemoteLog log = remote();
  if (offset >= log.start && offset < log.end) {
    const auto entry =
        co_await FindObject(LoaderFor(services_.scope.store(), keys_),
                            DecodeRoot(log.root).value_or(Root()).manifest, EndsAbove(offset));
    if (!entry) co_return std::unexpected(entry.error());
    if (*entry) {
      auto object = co_await ReadVerifiedObject(services_.scope.host(), keys_, **entry);
      if (!object && host::IsDamage(object.error())) {
        report_.damaged[KeyOf(keys_, **entry)] = {job_.partition, (*entry)->base, (*entry)->end,
                                                  object.error()};
      }
      co_return object;
    }
  }
  co_return LeaderStateAt(offset + 1);
}

Result<DataObject> ReplacementUpload::LeaderStateAt(Offset end) const {
  const partition::Partition* leader = services_.Leader(job_.partition);
  if (leader == nullptr) return Fail(Error::Kind::kUnavailable, "this node no longer leads");
  return DataObject{.producers = leader->log()->producers().Before(end)};
}

host::Task<Result<void>> ReplacementUpload::Put(NewObject object, Offset end) {
  std::vector<log::AbortedTransaction> aborted;
  for (const auto& [marker, each] : object.aborted_by_marker) aborted.push_back(each);
  // An object without timestamps expires by this time, so a repair must not renew it.
  WallTime created_at = entry_.retention_time();
  if (created_at == kNoTime) created_at = services_.env.host.clock.WallNow();
  BuiltObject built =
      std::move(object.builder).Finish(end, std::move(aborted), object.producers, created_at);
  co_return co_await PutBuilt(std::move(built));
}

host::Task<Result<void>> ReplacementUpload::PutBuilt(BuiltObject built) {
  built.entry.id = job_.rewrite->NextId();
  objects_.push_back(built.entry);
  CO_RETURN_IF_ERROR(co_await PutObject(services_.scope.store(), KeyOf(keys_, built.entry),
                                        std::move(built.content)));
  // The replicas may delete their copies next, and the cause of the damage may hit this object too.
  const auto stored = co_await ReadVerifiedObject(services_.scope.host(), keys_, built.entry);
  if (!stored) co_return std::unexpected(stored.error());
  co_return Result<void>();
}

}  // namespace

host::Task<Result<std::vector<ManifestEntry>>> UploadReplacement(
    ReplicaServices& services, const RepairJob& job, ManifestEntry entry,
    std::optional<Holder> holder, int64_t bytes_max, RepairReport& report) {
  ReplacementUpload upload(services, job, entry, report);
  CO_RETURN_IF_ERROR(co_await upload.Run(holder, bytes_max));
  co_return upload.objects();
}

host::Task<LeaderEpoch> EpochAfter(ReplicaServices& services, PartitionId partition,
                                   ManifestEntry entry) {
  const metadata::RemoteLog log = services.RemoteLogOf(partition);
  const PartitionKeys keys = services.KeysOf(partition);
  if (entry.end >= log.end) co_return log.last_epoch;
  host::ObjectStore& store = services.scope.store();
  const auto next = co_await FindObject(
      LoaderFor(store, keys), DecodeRoot(log.root).value_or(Root()).manifest, EndsAbove(entry.end));
  if (!next || !*next) co_return kNoLeaderEpoch;
  const auto index = co_await LoadIndex(store, keys, **next);
  if (!index || index->epochs.runs().empty()) co_return kNoLeaderEpoch;
  co_return index->epochs.runs().front().epoch;
}

}  // namespace weir::tier
