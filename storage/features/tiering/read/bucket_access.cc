// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/read/bucket_access.h"

#include <chrono>
#include <utility>

#include "storage/features/tiering/objects/object_sections.h"
#include "storage/features/tiering/objects/unlisted_objects.h"
#include "storage/features/tiering/read/partition_reader.h"
#include "storage/partition/words.h"

namespace weir::tier {
namespace {

constexpr int kSearchesMax = 2;
constexpr Duration kSearchRetryDelay = std::chrono::milliseconds(50);

// A task need not suspend, and `done` must not come within the call.
template <class Loaded>
void RunLoad(host::Strand& strand, host::Task<Loaded> load, Callback<void(Loaded)> done) {
  host::Spawn<Loaded>(std::move(load), [&strand, done = std::move(done)](Loaded loaded) mutable {
    partition::AnswerLater<Loaded>(strand, std::move(done), std::move(loaded));
  });
}

}  // namespace

BucketAccess::BucketAccess(host::Host host, int64_t cache_bytes,
                           std::function<const metadata::Image&()> image, RemoteLogWriter& writer,
                           Status& status)
    : host_(host),
      image_(std::move(image)),
      writer_(writer),
      objects_(host, cache_bytes, status),
      read_ahead_{.bytes = objects_.cache().read_ahead_bytes()},
      scope_(host) {}

std::unique_ptr<partition::RemoteReader> BucketAccess::OpenReader(
    const PartitionId& partition, std::function<void()> downloaded) {
  return std::make_unique<PartitionReader>(host_, objects_, read_ahead_,
                                           PartitionKeys{image_().bucket.origin, partition},
                                           std::move(downloaded));
}

void BucketAccess::LoadProducers(const PartitionId& partition, const metadata::RemoteLog& remote,
                                 Callback<void(Result<log::Producers>)> done) {
  RunLoad(host_.strand,
          tier::LoadProducers(scope_.host(), {image_().bucket.origin, partition}, remote),
          std::move(done));
}

void BucketAccess::LoadMarkers(const PartitionId& partition, const metadata::RemoteLog& remote,
                               Callback<void(Result<std::vector<records::Marker>>)> done) {
  RunLoad(host_.strand,
          LoadMarkersBeyond(scope_.host(), {image_().bucket.origin, partition}, remote),
          std::move(done));
}

void BucketAccess::FindLaterUploads(const PartitionId& partition, const metadata::RemoteLog& remote,
                                    Callback<void(Result<partition::LaterUploads>)> done) {
  RunLoad(host_.strand, LoadLaterUploads({image_().bucket.origin, partition}, remote),
          std::move(done));
}

host::Task<Result<partition::LaterUploads>> BucketAccess::LoadLaterUploads(
    PartitionKeys keys, metadata::RemoteLog remote) {
  // All partitions ask at once, and each search holds a whole object in memory.
  while (searches_ == kSearchesMax) co_await scope_.Sleep(kSearchRetryDelay);
  ++searches_;
  const Root root =
      DecodeRoot(WithAbandonedHistory(remote, image_(), keys.partition).root).value_or(Root());
  const auto last = co_await FindUnlistedEnd(scope_.host(), keys, root);
  --searches_;
  if (!last) co_return std::unexpected(last.error());
  if (last->end <= remote.end) co_return partition::LaterUploads();
  if (!last->intact) co_return partition::LaterUploads{last->end, last->epoch};
  const DataObject& object = last->intact->content;
  co_return partition::LaterUploads{last->end, last->epoch, object.producers,
                                    MarkersBeyond(object.index, object.producers),
                                    object.index.epochs.latest().value_or(kNoLeaderEpoch)};
}

// The writer runs on the same strand, so it acts for the epoch in which the partition leads now.
void BucketAccess::CommitStart(const PartitionId& partition, LeaderEpoch /*epoch*/, Offset start,
                               Callback<void(Answer<void>)> done) {
  writer_.AdvanceStart(partition, start, std::move(done));
}

}  // namespace weir::tier
