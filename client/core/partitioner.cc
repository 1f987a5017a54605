// SPDX-License-Identifier: Apache-2.0
#include "client/core/partitioner.h"

namespace weir::client {

PartitionIndex DrawPartition(const std::vector<PartitionRoute>& partitions, uint64_t chance) {
  std::vector<int32_t> led;
  for (size_t i = 0; i < partitions.size(); ++i) {
    if (partitions[i].leader != kNoNode) led.push_back(static_cast<int32_t>(i));
  }
  if (led.empty()) return PartitionIndex(static_cast<int32_t>(chance % partitions.size()));
  return PartitionIndex(led[chance % led.size()]);
}

void StickyPartition::MoveTo(PartitionIndex index) {
  index_ = index;
  bytes_ = 0;
}

bool StickyPartition::Keeps(size_t size, size_t batch_bytes, bool joins) const {
  if (!index_) return false;
  if (bytes_ == 0 || bytes_ + size <= batch_bytes) return true;
  return joins && bytes_ + size <= 2 * batch_bytes;
}

}  // namespace weir::client
