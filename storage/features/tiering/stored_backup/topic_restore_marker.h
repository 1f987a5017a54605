// SPDX-License-Identifier: Apache-2.0
// An empty object that says that a topic is being copied out of a backup. While it is fresh, the
// sweep spares the backup and the new topic's folder. One strand.
//
//   ORIGIN/topic-restores/NEW-TOPIC-ID/SOURCE-TOPIC-ID/BACKUP/TIME/NEW-NAME
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "common/host/object_store.h"
#include "common/host/task.h"
#include "storage/features/tiering/stored_backup/backup.h"

namespace weir::tier {

struct TopicRestoreMarker {
  static constexpr Duration kLifetime = std::chrono::hours(24);

  TopicId copy;
  TopicId source;
  BackupName backup;
  WallTime written_at;
  std::string name;

  std::string Key(const ClusterId& origin) const;
  Duration Age(WallTime now) const { return std::chrono::milliseconds(now.ms - written_at.ms); }
  bool IsFresh(WallTime now) const { return std::chrono::abs(Age(now)) < kLifetime; }
};

// Objects with other keys are ignored. `store` outlives the task.
host::Task<Result<std::vector<TopicRestoreMarker>>> ListTopicRestores(host::ObjectStore& store,
                                                                      ClusterId origin);

}  // namespace weir::tier
