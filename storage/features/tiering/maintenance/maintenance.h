// SPDX-License-Identifier: Apache-2.0
// Backs up, sweeps and scrubs the bucket while this node is the MaintenanceNode and the cluster
// owns the prefix (docs/design/tiered-storage.md). Two nodes may do so at once. On a node's first
// shard.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "common/base/callback.h"
#include "common/host/host.h"
#include "common/host/task.h"
#include "common/metadata/image.h"
#include "storage/features/tiering/claim/claim_monitor.h"
#include "storage/features/tiering/maintenance/scrubber.h"
#include "storage/features/tiering/status/status.h"
#include "storage/features/tiering/stored_backup/backup.h"
#include "storage/features/tiering/tasks/task_scope.h"

namespace weir::tier {

class StandbyBackups;

using BackupWriter = std::function<host::Task<Result<WrittenBackup>>(TaskScope&)>;
using BackupCallback = Callback<void(Result<WrittenBackup>)>;

class Maintenance {
 public:
  // Whatever it refers to outlives the Maintenance.
  struct Parts {
    host::Host host;
    NodeId self;
    MetadataSource metadata;
    ClaimMonitor& claim;
    BackupWriter write_backup;
    Status& status;
  };

  explicit Maintenance(Parts parts);
  ~Maintenance();

  // When the image or the state of the claim has changed.
  void Reconsider();

  // Replaces a running scrub with one of `topic`, or of all topics. Fails if this node does not
  // maintain the bucket.
  Result<void> StartScrub(std::optional<TopicId> topic);

  // kUnavailable if another node maintains the bucket.
  Result<void> CheckResponsible() const;
  // Takes a backup that begins after the call, and does not postpone the scheduled one.
  // CheckResponsible has just succeeded.
  void BackUpNow(BackupCallback done);

 private:
  class Rounds;

  const Parts parts_;
  // Null while this node does not maintain the bucket.
  std::unique_ptr<Rounds> rounds_;
  // Null while it does, or while the cluster does not own the prefix.
  std::unique_ptr<StandbyBackups> standby_;
};

}  // namespace weir::tier
