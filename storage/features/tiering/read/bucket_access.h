// SPDX-License-Identifier: Apache-2.0
// What the partitions of one shard use to reach the bucket. One strand; it outlives the partitions.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "common/host/host.h"
#include "common/metadata/image.h"
#include "storage/features/tiering/read/cached_objects.h"
#include "storage/features/tiering/read/read_ahead.h"
#include "storage/features/tiering/remote_log_writer.h"
#include "storage/features/tiering/status/status.h"
#include "storage/features/tiering/tasks/task_scope.h"
#include "storage/partition/remote_tier.h"

namespace weir::tier {

class BucketAccess final : public partition::RemoteTier {
 public:
  // `host` has an object store. `image` returns the current metadata.
  // `writer` and `status` outlive this.
  BucketAccess(host::Host host, int64_t cache_bytes, std::function<const metadata::Image&()> image,
               RemoteLogWriter& writer, Status& status);

  std::unique_ptr<partition::RemoteReader> OpenReader(const PartitionId& partition,
                                                      std::function<void()> downloaded) override;
  void LoadProducers(const PartitionId& partition, const metadata::RemoteLog& remote,
                     Callback<void(Result<log::Producers>)> done) override;
  void LoadMarkers(const PartitionId& partition, const metadata::RemoteLog& remote,
                   Callback<void(Result<std::vector<records::Marker>>)> done) override;
  void FindLaterUploads(const PartitionId& partition, const metadata::RemoteLog& remote,
                        Callback<void(Result<partition::LaterUploads>)> done) override;
  void CommitStart(const PartitionId& partition, LeaderEpoch epoch, Offset start,
                   Callback<void(Answer<void>)> done) override;

 private:
  host::Task<Result<partition::LaterUploads>> LoadLaterUploads(PartitionKeys keys,
                                                               metadata::RemoteLog remote);

  const host::Host host_;
  const std::function<const metadata::Image&()> image_;
  RemoteLogWriter& writer_;
  CachedObjects objects_;
  ReadAheadBudget read_ahead_;
  int searches_ = 0;
  TaskScope scope_;
};

}  // namespace weir::tier
