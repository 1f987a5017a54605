// SPDX-License-Identifier: Apache-2.0
// What a shard with a bucket does besides uploading and reading: compaction, and on the first shard
// the maintenance. One strand.
#pragma once

#include <memory>
#include <optional>

#include "storage/features/tiering/claim/claim_monitor.h"
#include "storage/features/tiering/compaction/remote_compactor.h"
#include "storage/features/tiering/maintenance/maintenance.h"
#include "storage/features/tiering/shard_tier.h"

namespace weir::tier {

class BackgroundWork {
 public:
  // The references outlive it. The node's shards share `compaction_turns`.
  BackgroundWork(const ShardTier::Parts& parts, const BackupWriter& write_backup,
                 ClaimMonitor& claim, RemoteLogWriter& writer,
                 std::shared_ptr<sharding::TurnQueue> compaction_turns);

  // When the image or the state of the claim has changed.
  void Reconsider();

  // Null except on the first shard.
  Maintenance* maintenance() { return maintenance_ ? &*maintenance_ : nullptr; }

 private:
  std::optional<RemoteCompactor::Led> FindCompacted(const PartitionId& id) const;

  const ShardTier::Parts& parts_;
  const ClaimMonitor& claim_;
  RemoteCompactor compactor_;
  std::optional<Maintenance> maintenance_;
};

}  // namespace weir::tier
