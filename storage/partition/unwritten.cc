// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/unwritten.h"

#include <algorithm>
#include <utility>

namespace weir::partition {

int64_t Unwritten::Release(Offset written) {
  int64_t charge = 0;
  while (!all_.empty() && all_.front().end <= written) {
    charge += all_.front().charge;
    all_.pop_front();
  }
  return charge;
}

int64_t Unwritten::Discharge() {
  int64_t charge = 0;
  for (Appended& each : all_) charge += std::exchange(each.charge, 0);
  return charge;
}

CompactQueue<Unwritten::Appended>::const_iterator Unwritten::Find(Offset offset) const {
  auto at = std::ranges::lower_bound(all_, offset, {}, &Appended::begin);
  const bool holds = at != all_.end() && at->begin == offset && !at->stamped.empty();
  return holds ? at : all_.end();
}

std::optional<log::Batches> Unwritten::From(Offset offset, size_t max_bytes) const {
  auto at = Find(offset);
  if (at == all_.end()) return std::nullopt;
  log::Batches tail{{}, offset};
  for (size_t bytes = 0; at != all_.end() && !at->stamped.empty(); ++at) {
    bytes += SizeOf(at->stamped);
    if (bytes > max_bytes && !tail.records.empty()) break;
    tail.records.insert(tail.records.end(), at->stamped.begin(), at->stamped.end());
    tail.end = at->end;
  }
  return tail;
}

}  // namespace weir::partition
