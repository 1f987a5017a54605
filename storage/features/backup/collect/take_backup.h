// SPDX-License-Identifier: Apache-2.0
// Collects a backup from the cluster's coordinators and leaders, and stores it. One strand.
#pragma once

#include "common/host/task.h"
#include "storage/features/backup/collect/backup_sources.h"
#include "storage/features/tiering/stored_backup/backup.h"
#include "storage/features/tiering/tasks/task_scope.h"

namespace weir::tier {

// The cluster has a claim, and the backup has the image from the call or a later one. It fails if a
// partition that it needs is unavailable, and does without that one only when it has failed for
// some time. `scope` outlives the task.
host::Task<Result<WrittenBackup>> WriteBackup(TaskScope& scope, BackupSources sources);

}  // namespace weir::tier
