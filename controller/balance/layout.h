// SPDX-License-Identifier: Apache-2.0
// What a rebalance knows of a cluster: where partitions lie, and what they weigh. Values.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <vector>

#include "common/base/ids.h"

namespace weir::balance {

// A node's place in Layout::nodes.
using Seat = uint32_t;

struct Node {
  NodeId id;
  // Numbered from 0 without gaps.
  size_t rack = 0;
  // What may be copied to it. What leaves makes no room, for it may leave last.
  int64_t room_bytes = std::numeric_limits<int64_t>::max();
};

struct Partition {
  PartitionId id;
  // One at least; the first that may lead does.
  std::vector<Seat> seats;
  int64_t size_bytes = 0;
  // From producers and to consumers, in bytes a second.
  int64_t produced = 0;
  int64_t consumed = 0;
  // It counts where it lies, and stays as it is.
  bool is_pinned = false;
  // The part of `size_bytes` that is also in the bucket. A new replica does not copy it, but grows
  // to the same size.
  int64_t uploaded_bytes = 0;
  // As Node::rack. Empty if its topic prefers none that has a node.
  std::vector<size_t> leader_racks = {};

  int64_t copy_bytes() const { return size_bytes - uploaded_bytes; }
  bool IsOn(Seat seat) const { return std::ranges::find(seats, seat) != seats.end(); }
  // By its leader, to consumers and followers.
  int64_t sent() const { return consumed + produced * (std::ssize(seats) - 1); }
};

struct Layout {
  std::vector<Node> nodes;
  std::vector<Partition> partitions;

  bool IsInLeaderRacks(const Partition& partition, Seat seat) const {
    return std::ranges::count(partition.leader_racks, nodes[seat].rack) > 0;
  }
  ptrdiff_t CountInLeaderRacks(const Partition& partition) const {
    return std::ranges::count_if(partition.seats,
                                 [&](Seat seat) { return IsInLeaderRacks(partition, seat); });
  }
  bool MayLead(const Partition& partition, Seat seat) const {
    return partition.leader_racks.empty() || IsInLeaderRacks(partition, seat) ||
           CountInLeaderRacks(partition) == 0;
  }
  Seat LeaderOf(const Partition& partition) const {
    return *std::ranges::find_if(partition.seats,
                                 [&](Seat seat) { return MayLead(partition, seat); });
  }
  void PutLeaderFirst(Partition& partition) const {
    std::iter_swap(partition.seats.begin(),
                   std::ranges::find(partition.seats, LeaderOf(partition)));
  }
};

}  // namespace weir::balance
