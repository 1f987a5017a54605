// SPDX-License-Identifier: Apache-2.0
// Decides which backups a sweep deletes, and keeps it away from all that the others reference
// (docs/design/restore.md#several-backups). One strand.
#pragma once

#include <map>
#include <span>

#include "common/host/task.h"
#include "storage/features/tiering/maintenance/backup_catalog.h"
#include "storage/features/tiering/maintenance/sweeper.h"
#include "storage/features/tiering/stored_backup/backup.h"
#include "storage/features/tiering/tasks/task_scope.h"

namespace weir::tier {

// The first of `backups` that was taken within `retention` before `written`, or else that one. A
// backup from the future keeps nothing, or one wrong clock could stop the sweep for good.
BackupName OldestKept(std::span<const BackupName> backups, const BackupName& written,
                      Duration retention);

class BackupRetention {
 public:
  void NoteBackups(std::span<const BackupName> names) { catalog_.Note(names); }
  void NoteRegistrations(std::span<const BackupName> names) { catalog_.Expect(names); }
  // Completes `round`, which has the image and the topics from before the backup `written`.
  host::Task<Result<void>> Plan(TaskScope& scope, BackupName written, SweepRound& round);

 private:
  BackupCatalog catalog_;
  // For each deleted topic that has a folder, the first backup that is known to lack it.
  std::map<TopicId, BackupName> deleted_before_;
};

}  // namespace weir::tier
