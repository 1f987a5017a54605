// SPDX-License-Identifier: Apache-2.0
// Asks the coordinators which groups have offsets or assignments in a topic. One strand.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "common/host/task.h"
#include "storage/coordinator/peers.h"

namespace weir::storage {

struct TopicReaders {
  std::set<std::string> ids;
  // The partitions of __consumer_offsets that were not searched.
  std::set<int32_t> unavailable_partitions;
};

// `peers` outlives the task.
host::Task<TopicReaders> FindReaders(coordinator::Peers* peers, std::string topic);

}  // namespace weir::storage
