// SPDX-License-Identifier: Apache-2.0
// One pass of the search over all nodes, for replicas and for leaders. Whether a pass changes
// anything depends on the layout that it finds, and not on how that came about: so what one pass
// has left alone, the next plan leaves alone as well. Pure.
#pragma once

#include "controller/balance/layout.h"

namespace weir::balance {

struct Passed {
  bool has_changed = false;
  int64_t looks = 0;
};

// Gives partitions a replica in their leader racks, and spreads crowded ones over racks; then evens
// out replicas, their bytes, and what is produced to them. `origin` says where a replica costs no
// copy.
Passed EvenReplicas(Layout& layout, const Layout& origin, double tolerance, int64_t looks_max);

// Evens out leaders, and what they send, by the order of each partition's replicas alone.
Passed EvenLeaders(Layout& layout, double tolerance, int64_t looks_max);

}  // namespace weir::balance
