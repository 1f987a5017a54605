// SPDX-License-Identifier: Apache-2.0
// Copies the objects of a topic in a backup to the folder of a new topic. It skips those that an
// earlier attempt has copied. One strand.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "common/host/task.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/stored_backup/backup.h"
#include "storage/features/tiering/stored_backup/topic_restore_marker.h"
#include "storage/features/tiering/tasks/task_scope.h"

namespace weir::tier {

class TopicCopy {
 public:
  // `scope` outlives it. `marker` may be in the bucket already.
  TopicCopy(TaskScope& scope, Backup backup, TopicRestoreMarker marker)
      : scope_(scope),
        backup_(std::move(backup)),
        origin_(backup_.image.bucket.origin),
        marker_(std::move(marker)) {}

  // It holds one object in memory for each worker. Afterwards backup() has the copy's remote logs.
  host::Task<Result<void>> Run(int workers);

  const Backup& backup() const { return backup_; }
  const TopicRestoreMarker& marker() const { return marker_; }
  int64_t copied_bytes() const { return copied_bytes_; }
  int64_t damaged_count() const { return damaged_count_; }

 private:
  host::Task<Result<void>> CopyPartitions();
  host::Task<Result<void>> CopyPartition(PartitionId id);
  host::Task<Result<std::set<std::string>>> ListCopied(PartitionKeys to);
  host::Task<Result<void>> CopyData(PartitionId id, ManifestEntry entry, Root saved);
  host::Task<Result<void>> CopySubstitutes(PartitionId id, OffsetRange lost, Root saved);
  host::Task<Result<void>> CopyManifest(PartitionId id, ObjectId manifest);
  host::Task<Result<void>> RenewMarker();
  host::Task<Result<void>> CheckUndisturbed();
  PartitionKeys KeysOfCopy(const PartitionId& id) const {
    return {origin_, {marker_.copy, id.index}};
  }

  TaskScope& scope_;
  Backup backup_;
  const ClusterId origin_;
  TopicRestoreMarker marker_;
  int32_t next_partition_ = 0;
  bool has_failed_ = false;
  int64_t copied_bytes_ = 0;
  int64_t damaged_count_ = 0;
};

}  // namespace weir::tier
