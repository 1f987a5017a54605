// SPDX-License-Identifier: Apache-2.0
// Computes the target assignment of a streams group. Members get equally many active tasks, give or
// take one, and equally many stateful ones. Within that, a task stays where its state is. No
// process gets two copies of a task. Pure and deterministic.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "storage/coordinator/streams/tasks.h"
#include "storage/coordinator/streams/topic_plan.h"

namespace weir::coordinator::streams {

// Everything that it refers to outlives the call.
struct Assignee {
  std::string_view process;
  const Tasks& previous;
  // The tasks of which it has reported state on its disk.
  const TaskOffsets& stored;
};

// One target for each member, in their order. A stateful task gets `standby_replicas` standbys, as
// far as there are other processes.
std::vector<Tasks> AssignTasks(const TaskCounts& counts, std::span<const Assignee> members,
                               int32_t standby_replicas);

}  // namespace weir::coordinator::streams
