// SPDX-License-Identifier: Apache-2.0
// Finds the stored backups that a listing omits (docs/design/restore.md#several-backups). One
// strand.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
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
  // The same for backups that may also be stored later.
  void Expect(std::span<const BackupName> names);

  // Returns `listed` and the other stored backups that it can find, sorted. It reads the unlisted
  // ones, and once each that `must_read` selects, for their topics and their predecessors.
  host::Task<Result<std::vector<BackupName>>> Complete(
      TaskScope& scope, ClusterId origin, std::vector<BackupName> listed,
      std::function<bool(const BackupName&)> must_read);

  // Returns false for a backup that has not been read, or is corrupt.
  bool HasTopic(const BackupName& name, const TopicId& topic) const;
  // Whether the last search missed an expected backup between the two. Its write may be delayed.
  bool MissesBetween(const BackupName& after, const BackupName& before) const;

 private:
  // The topics of each backup, once it has been read. The newest comes first, so that one pass also
  // visits the predecessors that it adds.
  std::map<BackupName, std::optional<std::set<TopicId>>, std::greater<>> backups_;
  // These are expected, and the last search did not find them.
  std::set<BackupName> missing_;
  // The last search found none before this one, so their names are not tried again.
  BackupName oldest_;
};

}  // namespace weir::tier
