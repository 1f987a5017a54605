// SPDX-License-Identifier: Apache-2.0
// What a topology needs of the cluster's topics: the partition count of each internal topic, and
// from those its tasks. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "common/base/error_code.h"
#include "common/metadata/image.h"
#include "storage/coordinator/streams/commands.h"

namespace weir::coordinator::streams {

struct SubtopologyTasks {
  int32_t count = 0;
  // It has changelogs.
  bool is_stateful = false;
};
using TaskCounts = std::map<std::string, SubtopologyTasks>;

struct TopicPlan {
  // Why no task can run. Nothing: all topics are ready.
  std::optional<Status> obstacle;
  // Of each internal topic. Nothing while the source topics are missing or do not fit together.
  std::optional<std::map<std::string, int32_t>> partition_counts;
  InternalTopics missing;
  // Empty while there is an obstacle.
  TaskCounts tasks;
};

// Refuses with STREAMS_INVALID_TOPOLOGY what could not run whichever topics existed.
Answer<void> ValidateTopology(const Topology& topology);

TopicPlan PlanTopics(const Topology& topology, const metadata::Image& image);

// Changes when a topic of the topology is created, deleted or given more partitions.
int64_t TopicsHashOf(const Topology& topology, const metadata::Image& image);

}  // namespace weir::coordinator::streams
