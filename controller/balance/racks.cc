// SPDX-License-Identifier: Apache-2.0
#include "controller/balance/racks.h"

#include <algorithm>

namespace weir::balance {
namespace {

// What each node of a rack must carry, and what it can.
struct Bounds {
  Weight least{};
  Weight most{};
};

// The level to which `total` fills the nodes, each within its bounds.
double LevelOf(double total, const std::vector<Bounds>& nodes, Measure measure) {
  constexpr int kHalvings = 64;
  double low = 0;
  double high = total;
  for (int i = 0; i < kHalvings; ++i) {
    const double level = (low + high) / 2;
    double held = 0;
    for (const Bounds& node : nodes)
      held += std::clamp(level, node.least[measure], node.most[measure]);
    (held < total ? low : high) = level;
  }
  return high;
}

}  // namespace

Racks::Racks(const std::vector<Node>& nodes) {
  for (const Node& node : nodes) {
    rack_of_.push_back(node.rack);
    sizes_.resize(std::max(sizes_.size(), node.rack + 1));
    ++sizes_[node.rack];
  }
  for (int round = 0; rounds_.size() <= nodes.size(); ++round) {
    for (int size : sizes_) {
      if (size <= round) continue;
      rounds_.push_back(round);
      least_crowding_.push_back(least_crowding_.back() + round);
    }
    ++rounds_.back();
  }
}

int Racks::Crowding(const Partition& partition) const {
  int pairs = 0;
  for (Seat a : partition.seats) {
    for (Seat b : partition.seats) pairs += a < b && AreTogether(a, b) ? 1 : 0;
  }
  return pairs;
}

int Racks::CrowdingAdded(const Partition& partition, Seat from, Seat to) const {
  int pairs = 0;
  for (Seat other : partition.seats) {
    if (other != from) pairs += int{AreTogether(other, to)} - int{AreTogether(other, from)};
  }
  return pairs;
}

std::vector<Weight> Racks::Shares(const std::map<size_t, Weight>& totals) const {
  Weight all{};
  std::vector<Bounds> nodes(rack_of_.size());
  for (const auto& [replicas, total] : totals) {
    Add(all, total, static_cast<double>(replicas));
    const double complete = rounds_[replicas];
    const double begun = rounds_[replicas - 1] + 1;
    for (Seat seat = 0; seat < nodes.size(); ++seat) {
      const int size = sizes_[rack_of_[seat]];
      Add(nodes[seat].least, total, std::min(complete / size, 1.0));
      Add(nodes[seat].most, total, std::min(begun / size, 1.0));
    }
  }
  std::vector<Weight> shares(nodes.size());
  for (Measure measure : kMeasures) {
    const double level = LevelOf(all[measure], nodes, measure);
    for (Seat seat = 0; seat < nodes.size(); ++seat) {
      shares[seat][measure] =
          std::clamp(level, nodes[seat].least[measure], nodes[seat].most[measure]);
    }
  }
  return shares;
}

}  // namespace weir::balance
