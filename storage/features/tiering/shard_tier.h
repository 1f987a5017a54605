// SPDX-License-Identifier: Apache-2.0
// Tiered storage in one shard (docs/design/tiered-storage.md): it owns the parts, and passes the
// shard's events on to them. It also exists on a node without a bucket. One strand. It is destroyed
// after the shard's partitions.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>

#include "common/base/ids.h"
#include "common/host/host.h"
#include "common/host/task.h"
#include "common/metadata/image.h"
#include "storage/features/tiering/config.h"
#include "storage/features/tiering/maintenance/maintenance.h"
#include "storage/features/tiering/remote_log_writer.h"
#include "storage/features/tiering/status/status.h"
#include "storage/shard/shard_core.h"
#include "storage/sharding/turn_queue.h"

namespace weir::tier {

class BackgroundWork;
class BucketAccess;
class ReplicaWork;
class Uploader;

class ShardTier {
 public:
  // Whatever it refers to outlives the ShardTier.
  struct Parts {
    host::Host host;
    const storage::ShardCore& core;
    // The shard's current image.
    std::function<const metadata::Image&()> image;
    // Null if the shard has no replica of it.
    std::function<partition::Partition*(const PartitionId&)> find;
    Status& status;
    TierConfig config;
  };

  explicit ShardTier(Parts parts);
  ~ShardTier();

  // Before StartBackgroundWork.
  void WriteBackupsWith(BackupWriter writer) { write_backup_ = std::move(writer); }
  // Once all shards of the node exist. `first` is the first shard's.
  void StartBackgroundWork(const ShardTier& first);
  // As in Maintenance.
  Result<void> StartScrub(std::optional<TopicId> topic);

  // Null before StartBackgroundWork, without a bucket, and except on the first shard.
  Maintenance* maintenance() const;
  // Null before StartBackgroundWork.
  ReplicaWork* replica_work() const { return replica_work_.get(); }

  // From any strand.
  host::Strand& strand() const { return parts_.host.strand; }

  // After the shard's catalog and partitions have `after`.
  void Publish(const metadata::Image& before, const metadata::Image& after);
  // As in partition::PartitionHooks.
  void LeadershipChanged(const PartitionId& id);
  void HighWatermarkRaised(const PartitionId& id, Offset high_watermark);
  void Closing(const PartitionId& id);

  RemoteLogWriter& writer();
  Uploader& uploader() { return *uploader_; }
  const Parts& parts() const { return parts_; }
  // Null without a bucket.
  partition::RemoteTier* access();

 private:
  void ClaimChanged();
  void UpdateBan();

  const Parts parts_;
  // All shards use the first one's.
  const std::shared_ptr<sharding::TurnQueue> compaction_turns_;
  const std::unique_ptr<Uploader> uploader_;
  BackupWriter write_backup_;
  // Null without a bucket.
  std::unique_ptr<BucketAccess> access_;
  std::unique_ptr<ClaimMonitor> claim_;
  std::unique_ptr<BackgroundWork> background_;
  // Also without a bucket, so that tiering can be turned off then.
  std::unique_ptr<ReplicaWork> replica_work_;
};

}  // namespace weir::tier
