// SPDX-License-Identifier: Apache-2.0
// Collects a backup from the cluster's coordinators and leaders, and stores it. One strand.
#pragma once

#include "common/host/task.h"
#include "storage/tier/backup/backup.h"
#include "storage/tier/tasks/task_scope.h"

namespace weir::coordinator {
class Peers;
}  // namespace weir::coordinator

namespace weir::tier {

// `image` has a claim. If a group coordinator stays unavailable, nothing is written: a backup
// without its offsets would replace one that has them. `scope` and `peers` outlive the task.
host::Task<Result<BackupName>> WriteBackup(TaskScope& scope, coordinator::Peers& peers,
                                           metadata::Image image);

}  // namespace weir::tier
