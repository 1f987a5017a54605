// SPDX-License-Identifier: Apache-2.0
// The line of a scenario that adds a share group and its clients (tests/workload/queues). Pure.
//
//   queue workers reads jobs clients=3 turnover=2s producers=1 transactors=1 resets=4s
//
// recreates=4s deletes and recreates the topic instead of resetting offsets. A setting with a dot
// in its name is one of the group.
#pragma once

#include "tests/scenario/settings.h"
#include "tests/workload/queues/queue.h"

namespace weir::scenario {

// Reads all but the names and the consumers.
inline workload::QueueShape QueueShapeOf(const Settings& settings) {
  workload::QueueShape shape{.group_configs = {{"share.auto.offset.reset", "earliest"}}};
  shape.producers = NumberOr(settings, "producers", shape.producers);
  shape.transactional_producers = NumberOr(settings, "transactors", 0);
  for (const auto& [key, value] : settings) {
    if (key == "resets") shape.reset_interval = ParseDuration(value);
    if (key == "recreates") shape.recreate_interval = ParseDuration(value);
    if (key.contains('.') && !value.empty()) shape.group_configs[key] = value;
  }
  return shape;
}

}  // namespace weir::scenario
