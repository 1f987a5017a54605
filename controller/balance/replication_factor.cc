// SPDX-License-Identifier: Apache-2.0
#include "controller/balance/replication_factor.h"

#include <algorithm>
#include <tuple>
#include <vector>

namespace weir::balance {
namespace {

class Resizer {
 public:
  explicit Resizer(Layout& layout) : nodes_(layout.nodes), all_(layout.nodes.size()) {
    for (const Partition& partition : layout.partitions) {
      for (const Seat seat : partition.seats) Count(partition, seat, 1);
    }
  }

  void Resize(Partition& partition, size_t factor) {
    const auto burden = [&](Seat seat) { return BurdenOf(partition, seat); };
    std::vector<Seat>& seats = partition.seats;
    while (seats.size() > factor) {
      const auto leaving = std::ranges::max_element(seats.begin() + 1, seats.end(), {}, burden);
      Count(partition, *leaving, -1);
      seats.erase(leaving);
    }
    std::vector<Seat> free;
    for (Seat seat = 0; seat < nodes_.size(); ++seat) {
      if (!partition.IsOn(seat) && nodes_[seat].room_bytes > partition.size_bytes)
        free.push_back(seat);
    }
    if (seats.size() + free.size() < factor) return;
    while (seats.size() < factor) {
      const auto joining = std::ranges::min_element(free, {}, burden);
      Count(partition, *joining, 1);
      nodes_[*joining].room_bytes -= partition.size_bytes;
      seats.push_back(*joining);
      free.erase(joining);
    }
  }

 private:
  void Count(const Partition& partition, Seat seat, int change) {
    all_[seat] += change;
    by_topic_[{partition.id.topic, seat}] += change;
  }

  // The partition's replicas in the node's rack, and the topic's and all replicas on the node.
  std::tuple<ptrdiff_t, int, int> BurdenOf(const Partition& partition, Seat seat) {
    const auto shares_rack = [&](Seat other) { return nodes_[other].rack == nodes_[seat].rack; };
    return {std::ranges::count_if(partition.seats, shares_rack),
            by_topic_[{partition.id.topic, seat}], all_[seat]};
  }

  std::vector<Node>& nodes_;
  std::vector<int> all_;
  std::map<std::pair<TopicId, Seat>, int> by_topic_;
};

}  // namespace

void SetReplicationFactors(Layout& layout, const std::map<TopicId, size_t>& factors) {
  Resizer resizer(layout);
  for (Partition& partition : layout.partitions) {
    const auto factor = factors.find(partition.id.topic);
    if (factor == factors.end()) continue;
    if (partition.seats.size() > factor->second) layout.PutLeaderFirst(partition);
    resizer.Resize(partition, factor->second);
  }
}

}  // namespace weir::balance
