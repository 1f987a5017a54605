// SPDX-License-Identifier: Apache-2.0
// The partitions that each node holds and that may change, to be looked through a few at a time:
// each look goes on where the last one ended. Pure.
#pragma once

#include <numbers>
#include <numeric>
#include <vector>

#include "controller/balance/layout.h"

namespace weir::balance {

class Holdings {
 public:
  // The best of so many is nearly as good as the best of all, at a cost that does not grow.
  static constexpr size_t kGlance = 32;

  // `layout` outlives this, and keeps its partitions where they are in memory.
  explicit Holdings(Layout& layout) : held_(layout.nodes.size()), last_(layout.nodes.size()) {
    // A golden stride scatters the partitions of a topic, so that they do not all move together.
    const size_t count = layout.partitions.size();
    auto stride = static_cast<size_t>(static_cast<double>(count) / std::numbers::phi);
    while (std::gcd(stride, count) != 1) ++stride;
    for (size_t i = 0; i < count; ++i) {
      Partition& partition = layout.partitions[i * stride % count];
      if (partition.is_pinned) continue;
      for (Seat seat : partition.seats) held_[seat].push_back(&partition);
    }
  }

  size_t CountOn(Seat seat) const { return held_[seat].size(); }
  // `seat` holds one at least.
  Partition& NextOn(Seat seat) {
    ++looks_;
    last_[seat] = last_[seat] + 1 < held_[seat].size() ? last_[seat] + 1 : 0;
    return *held_[seat][last_[seat]];
  }
  // One that was looked at since the last move from there.
  void Move(Partition& partition, Seat from, Seat to) {
    size_t at = last_[from];
    while (held_[from][at] != &partition) at = (at == 0 ? held_[from].size() : at) - 1;
    held_[from][at] = held_[from].back();
    held_[from].pop_back();
    held_[to].push_back(&partition);
  }

  int64_t looks() const { return looks_; }

 private:
  std::vector<std::vector<Partition*>> held_;
  std::vector<size_t> last_;
  int64_t looks_ = 0;
};

}  // namespace weir::balance
