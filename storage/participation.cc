// SPDX-License-Identifier: Apache-2.0
#include "storage/participation.h"

#include <algorithm>
#include <utility>

namespace weir::storage {
namespace {

bool IsMissed(const metadata::Partition& partition, NodeId self) {
  return partition.leader != kNoNode && partition.ReplicaOn(self) != nullptr &&
         !partition.IsInSync(self) && !partition.IsJoining(self) && !partition.IsLeaving(self);
}

}  // namespace

bool Participation::Holds(const metadata::Image& image, NodeId self, NodeEpoch epoch) {
  const metadata::Node* node = image.nodes.Find(self);
  if (node == nullptr || node->epoch != epoch) {
    has_caught_up_ = false;
    return false;
  }
  if (has_caught_up_ || !node->is_active() ||
      std::exchange(looked_at_, image.index) == image.index) {
    return has_caught_up_;
  }
  has_caught_up_ = std::ranges::none_of(
      image.partitions, [self](const auto& each) { return IsMissed(each.second, self); });
  return has_caught_up_;
}

}  // namespace weir::storage
