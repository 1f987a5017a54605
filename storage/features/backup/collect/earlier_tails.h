// SPDX-License-Identifier: Apache-2.0
// A tail expires with its backup. A partition that is short in the next one would then lose records
// that were already backed up, so that backup gets a copy (docs/design/restore.md).
#pragma once

#include <string>

#include "common/host/task.h"
#include "storage/features/tiering/stored_backup/backup.h"
#include "storage/features/tiering/tasks/task_scope.h"

namespace weir::tier {

// `previous` has the name `previous_name`, and `folder` is for the tails of `backup`.
host::Task<Result<void>> CarryOverTails(TaskScope& scope, const Backup& previous,
                                        BackupName previous_name, Backup& backup,
                                        std::string folder);

}  // namespace weir::tier
