// SPDX-License-Identifier: Apache-2.0
// Asks the group coordinators which queues read a topic's name. One strand.
#pragma once

#include <set>
#include <string>

#include "common/host/task.h"
#include "storage/features/tiering/tasks/task_scope.h"
#include "storage/shard/shard_core.h"

namespace weir::tier {

struct ReadingQueues {
  std::set<std::string> names;
  // False if a coordinator did not respond.
  bool is_complete = true;
};

// The topic need not exist. `scope` and `core` outlive the task.
host::Task<ReadingQueues> FindReadingQueues(TaskScope& scope, const storage::ShardCore& core,
                                            std::string topic);

}  // namespace weir::tier
