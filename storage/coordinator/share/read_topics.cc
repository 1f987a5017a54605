// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/share/read_topics.h"

#include "common/base/planted_bug.h"
#include "storage/coordinator/core/fold.h"

namespace weir::coordinator::share {

bool IsInUse(const PartitionState& state) {
  return state.checkpoint && (state.checkpoint->progress || !state.checkpoint->is_reset);
}

bool ReadsTopic(const GroupState& stored, const metadata::Topic& topic) {
  if (stored.topics.Contains(topic.name)) return true;
  auto each = stored.partitions.LowerBound({topic.id, PartitionIndex(0)});
  for (; each != stored.partitions.end() && each->first.topic == topic.id; ++each) {
    if (IsInUse(each->second)) return true;
  }
  return false;
}

bool IsAddedPartition(const GroupState& stored, const metadata::Image& image,
                      const PartitionId& partition) {
  if (PLANTED_BUG("share: an added partition starts at its end")) return false;
  const metadata::Topic* topic = image.topics.Find(partition.topic);
  return topic != nullptr && !At(stored.partitions, partition).checkpoint &&
         ReadsTopic(stored, *topic);
}

}  // namespace weir::coordinator::share
