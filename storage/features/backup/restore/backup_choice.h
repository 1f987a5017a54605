// SPDX-License-Identifier: Apache-2.0
// Which backup an operator means. Pure.
#pragma once

#include <span>
#include <vector>

#include "common/base/error.h"
#include "proto/admin/restore.pb.h"
#include "storage/features/tiering/stored_backup/backup.h"

namespace weir::tier {

// The backups that `choice` allows, with the best one first. Fails if there is none. `backups` is
// ascending.
Result<std::vector<BackupName>> ChosenBackups(std::span<const BackupName> backups,
                                              const admin::v1::BackupChoice& choice);

}  // namespace weir::tier
