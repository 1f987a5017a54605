// SPDX-License-Identifier: Apache-2.0
// Decides which members of a share group read which partitions. Pure.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "storage/coordinator/share/state.h"

namespace weir::coordinator::share {

// Kafka's name for it.
inline constexpr char kSimpleAssignor[] = "simple";

struct Subscriber {
  std::set<TopicId> topics;
  // The previous target on entry, and the new one on return.
  Partitions target;
};

using PartitionCounts = std::map<TopicId, int32_t>;

// Topics with the same subscribers are assigned together. Each of their partitions gets the same
// number of members, the smallest that leaves no member idle, and the members' shares differ by at
// most one partition. Within those rules, members keep what they had. `counts` has every topic.
void AssignSimply(const PartitionCounts& counts, std::vector<Subscriber>& subscribers);

}  // namespace weir::coordinator::share
