// SPDX-License-Identifier: Apache-2.0
// Where partitions should lie, and who should lead them (decision 16). Pure: the same layout gives
// the same plan. A large one takes seconds, and is no work for a strand.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "controller/balance/layout.h"

namespace weir::balance {

struct Goal {
  // How far a node may stay from its share, as a part of it; above 0.
  double tolerance = 0.1;
  bool is_leaders_only = false;
  // For replicas, and as many for leaders: somebody waits for the plan.
  int64_t looks_max = 30'000'000;
  // If there are any, only these topics change: each partition gets this many replicas, as far as
  // nodes have the space.
  std::map<TopicId, size_t> replication_factors = {};
};

struct Change {
  // Its place in Layout::partitions.
  size_t partition = 0;
  std::vector<Seat> seats;
  // Those of them that it is not on yet.
  std::vector<Seat> joining;
  bool repairs_racks = false;
};

// What one node carries; traffic in bytes a second.
struct Load {
  int32_t replicas = 0;
  int32_t leaders = 0;
  int64_t size_bytes = 0;
  int64_t received = 0;
  int64_t sent = 0;
};

struct Plan {
  // Each is good without the others: none crowds a rack, or needs room that another makes.
  std::vector<Change> changes;
  int64_t copy_bytes = 0;
  // By seat.
  std::vector<Load> before;
  std::vector<Load> after;
  // How often the search looked at a replica: its cost.
  int64_t looks = 0;
  // The search ended at its bound, and a later one may find more.
  bool is_cut_short = false;
};

Plan PlanFor(const Layout& layout, const Goal& goal);

}  // namespace weir::balance
