// SPDX-License-Identifier: Apache-2.0
// A node's own settings for queues. Those of a group are in metadata::ShareGroupConfig.
#pragma once

#include <cstdint>

namespace weir::queues {

struct Config {
  // For the state of the records that wait in queues, on the whole node.
  int64_t memory_bytes = 256 << 20;
};

}  // namespace weir::queues
