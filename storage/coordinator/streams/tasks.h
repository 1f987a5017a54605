// SPDX-License-Identifier: Apache-2.0
// The tasks of a Kafka Streams application: one for each partition of a subtopology's input.
// Values.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>

namespace weir::coordinator::streams {

// Of one group. It keeps a rebalance short, and its records within one batch.
inline constexpr size_t kTasksMax = 20'000;
// Each task has a copy of it.
inline constexpr size_t kSubtopologyIdBytesMax = 255;

struct TaskId {
  std::string subtopology;
  int32_t partition = 0;
  auto operator<=>(const TaskId&) const = default;
};

// An active task processes records. The other two only restore its state from the changelogs.
enum class Role : uint8_t { kActive, kStandby, kWarmup };

// A member has a task in one role at most.
using Tasks = std::map<TaskId, Role>;

// For each task, the sum of its positions in its changelogs.
using TaskOffsets = std::map<TaskId, int64_t>;

}  // namespace weir::coordinator::streams

template <>
struct std::hash<weir::coordinator::streams::TaskId> {
  size_t operator()(const weir::coordinator::streams::TaskId& task) const {
    return std::hash<std::string>()(task.subtopology) * 31 + static_cast<size_t>(task.partition);
  }
};
