// SPDX-License-Identifier: Apache-2.0
// What racks allow: a partition lies in as many of them as it can, so a node that is alone in its
// rack may have to carry more than one that is not. Pure.
#pragma once

#include <map>
#include <vector>

#include "controller/balance/layout.h"
#include "controller/balance/scales.h"

namespace weir::balance {

class Racks {
 public:
  explicit Racks(const std::vector<Node>& nodes);

  bool AreTogether(Seat a, Seat b) const { return rack_of_[a] == rack_of_[b]; }
  // Pairs of its replicas that share a rack.
  int Crowding(const Partition& partition) const;
  // How many more there would be, with the replica on `from` on `to`.
  int CrowdingAdded(const Partition& partition, Seat from, Seat to) const;
  // There could be fewer.
  bool IsCrowded(const Partition& partition) const {
    return Crowding(partition) > least_crowding_[partition.seats.size()];
  }

  // By seat, the most even loads with which nothing is crowded. `totals`: by the number of
  // replicas, what one replica of each such partition weighs together.
  std::vector<Weight> Shares(const std::map<size_t, Weight>& totals) const;

 private:
  std::vector<size_t> rack_of_;
  // Nodes in each rack.
  std::vector<int> sizes_;
  // By the number of replicas, dealt to the racks in rounds: how many rounds are complete, and the
  // crowding that this gives.
  std::vector<int> rounds_ = {0};
  std::vector<int> least_crowding_ = {0};
};

}  // namespace weir::balance
