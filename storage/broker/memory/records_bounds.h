// SPDX-License-Identifier: Apache-2.0
// How much memory a node gives to the records of its clients. A value.
#pragma once

#include <cstdint>

namespace weir::broker {

// Bytes of memory, on the whole node.
struct RecordsBounds {
  // Of appends that are not yet safe on this node's disk, and a little for each until it is
  // answered.
  int64_t append_bytes = 256 << 20;
  // Of records that are being read for clients, or wait until the network has taken them: fetches
  // that find no room wait for their turn.
  int64_t read_bytes = 128 << 20;
};

}  // namespace weir::broker
