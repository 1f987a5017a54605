// SPDX-License-Identifier: Apache-2.0
// The racks that a topic prefers for its leaders. They take precedence over the order of a
// partition's replicas, and leave that order as it is. Pure.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>
#include "common/metadata/image.h"

namespace weir::metadata {

inline constexpr char kLeaderRacksKey[] = "weir.leader.racks";

class LeaderRacks {
 public:
  LeaderRacks() = default;
  explicit LeaderRacks(std::string_view list);
  // The nil topic stands for the cluster's default.
  LeaderRacks(const Image& image, const TopicId& topic);

  bool empty() const { return names_.empty(); }
  bool Contains(std::string_view rack) const { return names_.contains(rack); }

  // The nodes of those `replicas` that are in these racks, in the same order.
  std::vector<NodeId> NodesAmong(const Image& image, const std::vector<Replica>& replicas) const;
  NodeId PreferredLeaderOf(const Image& image, const Partition& partition) const;

  bool operator==(const LeaderRacks&) const = default;

 private:
  std::set<std::string, std::less<>> names_;
};

// The first of `in_leader_racks` that is in sync, else the first of them, else the first replica.
NodeId PreferredLeaderAmong(const std::vector<NodeId>& in_leader_racks, const Partition& partition);

}  // namespace weir::metadata
