// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/replicas/prefix_download.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "common/records/batch.h"
#include "storage/features/tiering/objects/manifest_cursor.h"
#include "storage/features/tiering/replicas/abort_markers.h"
#include "storage/features/tiering/replicas/replica_reads.h"
#include "storage/features/tiering/tasks/verified_object.h"
#include "storage/log/format/identifier.h"
#include "storage/partition/batch_end.h"

namespace weir::tier {
namespace {

// An interrupted download repeats one segment, and partitions take turns by segments.
constexpr uint64_t kPrefixBytesMax = 128 << 20;
// An index has 31 bits for an offset within its segment.
constexpr int64_t kPrefixOffsetsMax = int64_t{1} << 30;
constexpr size_t kScanBytes = 1 << 20;
// The log may have to close its active segment first.
constexpr int kPrependAttempts = 20;
constexpr Duration kPrependPause = std::chrono::milliseconds(50);

std::unexpected<Error> ReplicaHasChanged() {
  return Fail(Error::Kind::kInvalid, "the replica has changed during the download");
}

// The batches that have an offset in `range`.
Bytes BatchesIn(const Bytes& batches, const OffsetRange& range) {
  size_t skipped = 0;
  size_t taken = 0;
  records::BatchRun run(batches, records::BatchRun::Check::kHeaders);
  while (const auto batch = *run.Next()) {
    if (batch->header.base_offset >= range.end) break;
    (batch->header.end_offset() <= range.start ? skipped : taken) += batch->header.size();
  }
  return batches.Slice(skipped, taken);
}

// Lives in the frame of DownloadPrefix.
class PrefixDownload {
 public:
  PrefixDownload(ReplicaServices& services, PrefixJob job)
      : services_(services),
        job_(std::move(job)),
        keys_(services.KeysOf(job_.partition)),
        remote_(services.RemoteLogOf(job_.partition)),
        directory_(services.env.directory_of(job_.partition)),
        end_(Replica()->log()->start()) {}

  host::Task<Result<void>> Run();

 private:
  // Null once it has closed or moved, or does not begin where the prefix ends.
  partition::Partition* Unchanged() const {
    partition::Partition* replica = Replica();
    const bool is_same = replica != nullptr && replica->settled_log() != nullptr &&
                         services_.env.directory_of(job_.partition) == directory_;
    return is_same && replica->must_download() && replica->log()->start() == end_ ? replica
                                                                                  : nullptr;
  }
  partition::Partition* Replica() const { return services_.env.find(job_.partition); }
  ManifestCursor ObjectsIn(OffsetRange range) const {
    return {
        LoaderFor(services_.scope.store(), keys_),
        DecodeRoot(remote_.root).value_or(Root()).manifest,
        [range](const ManifestEntry& entry) { return range.Overlaps({entry.base, entry.end}); }};
  }
  template <class Start>
  auto Await(Start start) {
    return services_.scope.Await<Result<void>>(std::move(start));
  }

  host::Task<Result<void>> Copy();
  host::Task<Result<void>> FindLaterMarkers();
  host::Task<Result<void>> PlanSegments();
  host::Task<Result<void>> CopyFromBucket();
  host::Task<Result<void>> CopyFromReplica(NodeId node);
  host::Task<Result<void>> Begin(Offset start);
  host::Task<Result<void>> Write(Bytes batches, std::vector<log::AbortedTransaction> aborted);
  host::Task<Result<void>> Prepend();

  ReplicaServices& services_;
  const PrefixJob job_;
  const PartitionKeys keys_;
  const metadata::RemoteLog remote_;
  broker::Directory* const directory_;
  const Offset end_;

  log::Prefix prefix_;
  std::shared_ptr<host::File> file_;
  uint64_t file_bytes_ = 0;
  AbortMarkers markers_;
  // The first copy has shown which markers exist.
  bool knows_markers_ = false;
};

host::Task<Result<void>> PrefixDownload::Run() {
  auto done = co_await Copy();
  if (done) done = co_await FindLaterMarkers();
  if (!done) co_return done;
  if (!std::ranges::all_of(prefix_.aborted, [&](const auto& each) { return markers_.Has(each); })) {
    const Offset start = prefix_.start;
    knows_markers_ = true;
    done = co_await Copy();
    // Another source may cut the segment elsewhere.
    if (done && prefix_.start != start) done = ReplicaHasChanged();
  }
  if (done) done = co_await Prepend();
  co_return done;
}

host::Task<Result<void>> PrefixDownload::FindLaterMarkers() {
  Offset next = end_;
  for (const log::AbortedTransaction& aborted : prefix_.aborted) {
    while (next <= aborted.marker) {
      const partition::Partition* replica = Unchanged();
      if (replica == nullptr) co_return ReplicaHasChanged();
      log::Log& log = *replica->settled_log();
      if (aborted.marker >= log.written()) break;
      const auto batches = co_await services_.scope.Await<Result<Bytes>>(
          [&](auto done) { log.Read(next, aborted.marker + 1, kScanBytes, std::move(done)); });
      if (!batches) co_return std::unexpected(batches.error());
      markers_.Find(*batches);
      next = partition::EndOfBatches(batches->view()).value_or(aborted.marker + 1);
    }
  }
  co_return Result<void>();
}

// Another replica may have what the bucket has lost, or cannot serve now.
host::Task<Result<void>> PrefixDownload::Copy() {
  auto copied = co_await CopyFromBucket();
  for (const NodeId node : services_.ReplicasOf(job_.partition)) {
    if (copied || copied.error().kind == Error::Kind::kFull) break;
    if (node != services_.env.peers.self() && co_await CopyFromReplica(node)) copied = {};
  }
  co_return copied;
}

host::Task<Result<void>> PrefixDownload::PlanSegments() {
  const uint64_t bytes_max = std::min(Replica()->state().log.roll.bytes, kPrefixBytesMax);
  std::vector<Offset> starts = {remote_.start};
  uint64_t bytes = 0;
  ManifestCursor cursor = ObjectsIn({remote_.start, end_});
  while (true) {
    const auto next = co_await cursor.NextObject();
    if (!next) co_return std::unexpected(next.error());
    if (!*next) break;
    const ManifestEntry& object = **next;
    const auto size = static_cast<uint64_t>(object.bytes);
    if (bytes > 0 && (bytes + size > bytes_max || object.end - starts.back() > kPrefixOffsetsMax)) {
      starts.push_back(object.base);
      bytes = 0;
    }
    bytes += size;
  }
  job_.segment_starts = std::move(starts);
  co_return Result<void>();
}

host::Task<Result<void>> PrefixDownload::CopyFromBucket() {
  if (services_.env.host.objects == nullptr) {
    co_return Fail(Error::Kind::kUnavailable, "the node has no bucket: restart it with --bucket");
  }
  std::erase_if(job_.segment_starts, [this](Offset start) { return start >= end_; });
  Result<void> done;
  if (job_.segment_starts.empty()) done = co_await PlanSegments();
  if (done) done = co_await Begin(std::max(job_.segment_starts.back(), remote_.start));
  ManifestCursor cursor = ObjectsIn({prefix_.start, end_});
  while (done) {
    const auto next = co_await cursor.NextObject();
    if (!next) co_return std::unexpected(next.error());
    if (!*next) break;
    const auto memory = co_await services_.scope.Await<UploadBudget::Granted>([&](auto granted) {
      services_.env.uploader.memory().Acquire((*next)->bytes, std::move(granted));
    });
    auto object = co_await ReadVerifiedObject(services_.scope.host(), keys_, **next);
    if (!object && host::IsDamage(object.error())) {
      job_.report({job_.partition, (*next)->base, (*next)->end, object.error()});
    }
    if (!object) co_return std::unexpected(object.error());
    done = co_await Write(BatchesIn(object->batches, {prefix_.start, end_}),
                          std::move(object->index.aborted));
  }
  co_return done;
}

host::Task<Result<void>> PrefixDownload::CopyFromReplica(NodeId node) {
  const auto extent = co_await GetReplicaExtent(services_, node, job_.partition, end_ - 1);
  if (!extent) co_return std::unexpected(extent.error());
  partition::Partition* replica = Unchanged();
  const LeaderEpoch epoch(extent->shared_epoch());
  if (replica == nullptr || replica->shared_log().epoch() != epoch ||
      Offset(extent->segment_start()) >= end_) {
    co_return Fail(Error::Kind::kUnavailable, "that replica has no earlier records");
  }
  auto done = co_await Begin(std::max(Offset(extent->segment_start()), remote_.start));
  ReplicaReader reader(services_, node, job_.partition, epoch, {prefix_.start, end_});
  while (done) {
    auto read = co_await reader.Next();
    if (!read) co_return std::unexpected(read.error());
    if (read->batches.empty()) break;
    done = co_await Write(std::move(read->batches), std::move(read->aborted));
  }
  co_return done;
}

host::Task<Result<void>> PrefixDownload::Begin(Offset start) {
  const partition::Partition* replica = Unchanged();
  if (replica == nullptr) co_return ReplicaHasChanged();
  prefix_ = {.start = start, .end = end_};
  file_bytes_ = 0;
  auto file = co_await services_.scope.Await<Result<std::shared_ptr<host::File>>>([&](auto done) {
    directory_->host().disk.Open(replica->log()->PrefixPath(), host::OpenMode::kCreate,
                                 std::move(done));
  });
  if (!file) co_return std::unexpected(file.error());
  file_ = std::move(*file);
  co_return co_await Await([&](auto done) { file_->Truncate(0, std::move(done)); });
}

host::Task<Result<void>> PrefixDownload::Write(Bytes batches,
                                               std::vector<log::AbortedTransaction> aborted) {
  if (Unchanged() == nullptr) co_return ReplicaHasChanged();
  markers_.Find(batches);
  Pieces pieces = knows_markers_ ? markers_.WithoutUnmarked(batches, aborted) : Pieces{batches};
  prefix_.aborted.insert(prefix_.aborted.end(), aborted.begin(), aborted.end());
  const uint64_t size = SizeOf(pieces);
  if (size == 0) co_return Result<void>();
  // It stops well before the producers of the disk's other partitions are refused.
  const uint64_t needed = log::StoredSizeOf(batches.view());
  const bool has_space = directory_->free().value_or(0) >= (2 * directory_->min_free()) + needed &&
                         directory_->AdmitAppend(needed);
  if (!has_space) {
    co_return Fail(Error::Kind::kFull, directory_->path() + " is short of space: add some, or " +
                                           "move the replica to another disk");
  }
  const uint64_t position = std::exchange(file_bytes_, file_bytes_ + size);
  co_return co_await Await(
      [&](auto done) { file_->Write(position, std::move(pieces), std::move(done)); });
}

host::Task<Result<void>> PrefixDownload::Prepend() {
  auto done = co_await Await([&](auto synced) { file_->Sync(std::move(synced)); });
  if (!done) co_return done;
  for (int attempt = 0; attempt < kPrependAttempts; ++attempt) {
    partition::Partition* replica = Unchanged();
    if (replica == nullptr) co_return ReplicaHasChanged();
    done = co_await Await([&](auto added) { replica->Prepend(prefix_, std::move(added)); });
    if (done || done.error().kind != Error::Kind::kUnavailable) break;
    co_await services_.scope.Sleep(kPrependPause);
  }
  co_return done;
}

}  // namespace

host::Task<Result<void>> DownloadPrefix(ReplicaServices& services, PrefixJob job) {
  PrefixDownload download(services, std::move(job));
  co_return co_await download.Run();
}

}  // namespace weir::tier
