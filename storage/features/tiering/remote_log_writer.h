// SPDX-License-Identifier: Apache-2.0
// How other parts of a shard change the remote logs of the partitions that it leads. One strand.
// Each callback comes once, never within the call. On success, the shard's image has the change.
// After NOT_LEADER_OR_FOLLOWER, the change may still take effect.
#pragma once

#include <memory>

#include "common/base/callback.h"
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "storage/features/tiering/core/keys.h"
#include "storage/features/tiering/core/manifest_edit.h"

namespace weir::tier {

// Lets compaction write objects. While it exists, the floor stays below its ids, so the sweep
// leaves them alone. Whatever it has not committed when it is destroyed becomes garbage.
class Rewrite {
 public:
  virtual ~Rewrite() = default;

  // For one PUT. A retry needs another id.
  virtual ObjectId NextId() = 0;
  // One call at a time, after the new objects are in the bucket. KAFKA_STORAGE_ERROR: the bucket
  // failed, or the replaced objects have expired. After any refusal, begin another Rewrite.
  virtual void Commit(Replacement replacement, Callback<void(Answer<void>)> done) = 0;
};

class RemoteLogWriter {
 public:
  virtual ~RemoteLogWriter() = default;

  // Commits `start`, which is at most the high watermark, as the log start offset, unless that is
  // already higher. It needs the controller but not the bucket, and waits as long as this node
  // leads. NOT_LEADER_OR_FOLLOWER also if the remote log is not active.
  virtual void AdvanceStart(const PartitionId& id, Offset start,
                            Callback<void(Answer<void>)> done) = 0;

  // Null unless this node leads the partition, its remote log is active and uploads are allowed.
  virtual std::unique_ptr<Rewrite> BeginRewrite(const PartitionId& id) = 0;
};

}  // namespace weir::tier
