// SPDX-License-Identifier: Apache-2.0
// How many file descriptors a node can spare for Kafka's clients as its cluster grows. Pure.
#pragma once

#include <algorithm>
#include <cstddef>

#include "common/metadata/image.h"

namespace weir::kafka {

// Each thread has a replication stream in each direction for each pair of an own directory and
// another node's. The other nodes are taken to have as many threads as this one.
inline size_t ReplicationStreamsMax(const metadata::Image& image, NodeId self, size_t threads) {
  size_t own = 0;
  size_t others = 0;
  for (const auto& [id, node] : image.nodes) (id == self ? own : others) += node.directories.size();
  return 2 * threads * own * others;
}

// `allowance` leaves a sixth of its size to the streams, and further ones are taken out of it.
// Clients keep half, since few clusters replicate between all pairs of directories.
inline size_t ClientDescriptors(size_t allowance, size_t streams) {
  return allowance - std::min(allowance / 2, streams - std::min(streams, allowance / 6));
}

}  // namespace weir::kafka
