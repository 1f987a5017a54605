// SPDX-License-Identifier: Apache-2.0
// A coordinator is stalled while it leads a partition whose log ends in records that it cannot
// commit. It can decide nothing new, but it still knows the committed state. Pure.
#pragma once

namespace weir::coordinator {

struct Stall {
  // The controller has shrunk the ISR. Otherwise this node may have been replaced unawares.
  bool is_under_min_isr = false;
  // A new leader may not: its committed state can then lack what its predecessor acknowledged.
  bool knows_high_watermark = false;
};

}  // namespace weir::coordinator
