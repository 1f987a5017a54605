// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/read/bucket_access.h"

#include <utility>

#include "storage/features/tiering/objects/object_sections.h"
#include "storage/features/tiering/read/partition_reader.h"
#include "storage/partition/words.h"

namespace weir::tier {

BucketAccess::BucketAccess(host::Host host, int64_t cache_bytes, std::function<ClusterId()> origin,
                           RemoteLogWriter& writer, Status& status)
    : host_(host),
      origin_(std::move(origin)),
      writer_(writer),
      objects_(host, cache_bytes, status),
      read_ahead_{.bytes = objects_.cache().read_ahead_bytes()},
      scope_(host) {}

std::unique_ptr<partition::RemoteReader> BucketAccess::OpenReader(
    const PartitionId& partition, std::function<void()> downloaded) {
  return std::make_unique<PartitionReader>(
      host_, objects_, read_ahead_, PartitionKeys{origin_(), partition}, std::move(downloaded));
}

void BucketAccess::LoadProducers(const PartitionId& partition, const metadata::RemoteLog& remote,
                                 Callback<void(Result<log::Producers>)> done) {
  using Loaded = Result<log::Producers>;
  // The task does not suspend if the remote log is empty.
  host::Spawn<Loaded>(tier::LoadProducers(scope_.store(), {origin_(), partition}, remote),
                      [&strand = host_.strand, done = std::move(done)](Loaded loaded) mutable {
                        partition::AnswerLater<Loaded>(strand, std::move(done), std::move(loaded));
                      });
}

void BucketAccess::LoadMarkers(const PartitionId& partition, const metadata::RemoteLog& remote,
                               Callback<void(Result<std::vector<records::Marker>>)> done) {
  using Loaded = Result<std::vector<records::Marker>>;
  host::Spawn<Loaded>(LoadMarkersBeyond(scope_.store(), {origin_(), partition}, remote),
                      [&strand = host_.strand, done = std::move(done)](Loaded loaded) mutable {
                        partition::AnswerLater<Loaded>(strand, std::move(done), std::move(loaded));
                      });
}

// The writer runs on the same strand, so it acts for the epoch in which the partition leads now.
void BucketAccess::CommitStart(const PartitionId& partition, LeaderEpoch /*epoch*/, Offset start,
                               Callback<void(Answer<void>)> done) {
  writer_.AdvanceStart(partition, start, std::move(done));
}

}  // namespace weir::tier
