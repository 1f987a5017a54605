// SPDX-License-Identifier: Apache-2.0
// Finds the stored backups that a listing omits (docs/design/restore.md#several-backups). One
// strand.
#pragma once

#include <functional>
#include <map>
#include <span>
#include <vector>

#include "common/host/task.h"
#include "storage/features/tiering/stored_backup/backup.h"
#include "storage/features/tiering/tasks/task_scope.h"

namespace weir::tier {

class BackupCatalog {
 public:
  // Remembers backups that may be stored.
  void Note(std::span<const BackupName> names);

  // Returns `listed` and the other stored backups that it can find, sorted. It reads the unlisted
  // ones, and those up to `read_until`, for the names of their predecessors.
  host::Task<Result<std::vector<BackupName>>> Complete(TaskScope& scope,
                                                       metadata::BucketClaim claim,
                                                       std::vector<BackupName> listed,
                                                       BackupName read_until);

 private:
  // Newest first, so that one pass also visits the predecessors that it adds.
  std::map<BackupName, bool, std::greater<>> is_read_;
  // The last search found none before this one, so their names are not tried again.
  BackupName oldest_;
};

}  // namespace weir::tier
