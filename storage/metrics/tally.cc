// SPDX-License-Identifier: Apache-2.0
#include "storage/metrics/tally.h"

#include <algorithm>
#include <chrono>

namespace weir::metrics {
namespace {

int64_t InSyncInFirstAlone(const metadata::Partition& first, const metadata::Partition& second) {
  return std::ranges::count_if(first.isr, [&](NodeId node) { return !second.IsInSync(node); });
}

}  // namespace

void Tally::ImageChanged(NodeId self, const metadata::Image& before, const metadata::Image& after) {
  auto changed = [&](const PartitionId&, const metadata::Partition* was,
                     const metadata::Partition* is) {
    if (!was || !is || is->leader != self) return;
    if (was->leader != self) ++leaderships;
    isr_shrinks += InSyncInFirstAlone(*was, *is);
    isr_expands += InSyncInFirstAlone(*is, *was);
  };
  decltype(after.partitions)::Diff(before.partitions, after.partitions, changed);
}

void Tally::ClocksCompared(const host::ClusterTime& time, const host::Clock& own) {
  clock_ahead_ms.reset();
  if (!time.agreed) return;
  const int64_t since_ms = (own.Now() - time.agreed->at) / std::chrono::milliseconds(1);
  clock_ahead_ms = own.WallNow().ms - time.agreed->wall.ms - since_ms;
}

}  // namespace weir::metrics
