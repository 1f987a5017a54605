// SPDX-License-Identifier: Apache-2.0
// Which time the cluster's clocks agree on, as its nodes tell the active controller: soft state,
// never logged. No clock decides alone, and this controller's own least of all: what all are
// compared with is a count that begins with it and never jumps. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/metadata/image.h"

namespace weir::decide {

class Clocks {
 public:
  // Clocks that are further apart do not show the same time.
  static constexpr Duration kBound = std::chrono::minutes(1);
  // So long a new active controller waits for the clocks of nodes that are fenced as well: when all
  // start together, the first of them is not to decide alone.
  static constexpr Duration kPatience = std::chrono::seconds(30);

  struct Comparison {
    // By how much the time that most clocks show is ahead of the count. Nothing: too few agree.
    std::optional<int64_t> agreed_ahead_ms;
    // By how much each clock is ahead of that, or else of this controller's.
    std::map<NodeId, int64_t> nodes_ahead_ms;
    int64_t own_ahead_ms = 0;
    // Most agree, or none is waited for: it can be said whose clock is wrong.
    bool is_known = false;
    // Some clock differs by more than the bound.
    bool differ = false;

    // "90 s behind what most clocks of the cluster show".
    std::string Apart(int64_t ahead_ms) const;
  };

  // A new active controller, whose clock shows `wall`: whatever was known is forgotten.
  void Activate(Instant now, WallTime wall);

  // The count: from what the wall clock showed then, by the monotonic clock.
  WallTime Count(Instant now) const;

  // A node speaks that compares its clock, which is so far ahead of the count; nothing: it does not
  // know yet.
  void Heard(NodeId node, std::optional<int64_t> ahead_ms);
  void Gone(NodeId node) { readings_.erase(node); }

  // `wall`: what this controller's clock shows.
  Comparison Compare(const metadata::Image& image, Instant now, WallTime wall) const;

  static bool IsOff(int64_t ahead_ms);

 private:
  Instant begun_;
  WallTime begun_wall_;
  // How far each clock is ahead of the count, if its node knows that yet.
  std::map<NodeId, std::optional<int64_t>> readings_;
};

}  // namespace weir::decide
