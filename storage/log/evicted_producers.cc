// SPDX-License-Identifier: Apache-2.0
#include "storage/log/evicted_producers.h"

#include <algorithm>

namespace weir::log {
namespace {

void MergeInto(EvictedProducers::Group& group, const EvictedProducers::Group& other) {
  group = {std::max(group.id_max, other.id_max), std::max(group.timestamp_max, other.timestamp_max),
           std::max(group.end, other.end)};
}

}  // namespace

void EvictedProducers::Add(const Group& evicted, Offset closed_to) {
  if (!groups_.empty() && groups_.back().end > closed_to) {
    MergeInto(groups_.back(), evicted);
    return;
  }
  groups_.push_back(evicted);
  if (groups_.size() <= kGroupsMax) return;
  MergeInto(groups_.at(1), groups_.front());
  groups_.erase(groups_.begin());
}

void EvictedProducers::ExpireTo(Offset end) {
  std::erase_if(groups_, [end](const Group& group) { return group.end <= end; });
}

bool EvictedProducers::MayHaveWritten(ProducerId id, WallTime created_at) const {
  return std::ranges::any_of(groups_, [&](const Group& group) {
    return id <= group.id_max && created_at <= group.timestamp_max;
  });
}

}  // namespace weir::log
