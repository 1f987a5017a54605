// SPDX-License-Identifier: Apache-2.0
// Who of a consumer group is to read what. First even, then from a replica in the member's own
// rack, and otherwise as it was. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "storage/coordinator/group/state.h"

namespace weir::coordinator::group {

// Even over all topics together.
inline constexpr char kUniform[] = "uniform";
// Even within each topic. Of topics with the same subscribers and as many partitions, those with
// the same index go to the same member.
inline constexpr char kRange[] = "range";

struct Subscriber {
  // Invariant: all of them are in the layout.
  std::set<TopicId> topics;
  std::string rack;
  Partitions target;
};

// For each partition of each topic, the racks of its replicas.
using Layout = std::map<TopicId, std::vector<std::set<std::string>>>;

// They come with the targets that they had, and leave with the next ones.
void AssignUniformly(const Layout& layout, std::vector<Subscriber>& subscribers);
void AssignRanges(const Layout& layout, std::vector<Subscriber>& subscribers);

}  // namespace weir::coordinator::group
