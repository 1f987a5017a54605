// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/compare/log_comparison.h"

#include <algorithm>
#include <utility>

namespace weir::mirror {

host::Task<Answer<void>> LogComparison::Load(Offset offset) {
  for (Side* side : {&local_, &source_}) {
    if (side->from <= offset && offset < side->slice.next) continue;
    side->slice = {};
    auto slice = co_await side->reader->Read(offset, slice_bytes_);
    if (!slice) co_return std::unexpected(slice.error());
    side->from = offset;
    side->slice = *std::move(slice);
  }
  co_return Answer<void>();
}

host::Task<Answer<Offset>> LogComparison::CompareNext(Offset from, Offset to,
                                                      ComparisonTally& tally) {
  const Answer<void> loaded = co_await Load(from);
  if (!loaded) co_return std::unexpected(loaded.error());
  for (const Side* side : {&local_, &source_}) {
    if (!side->slice.is_deleted) continue;
    const Offset start = std::min(side->slice.next, to);
    tally.uncompared_offsets += start - from;
    co_return start;
  }
  const Offset next = std::min({local_.slice.next, source_.slice.next, to});
  auto compare = [local = local_.slice, source = source_.slice, from, next, rules = rules_] {
    return CompareSlices(local, source, from, next, rules);
  };
  tally.Add(co_await host::Computed(work_, std::move(compare)));
  co_return next;
}

host::Task<Answer<Offset>> LogComparison::RoundDown(Offset end) {
  const Answer<void> loaded = co_await Load(end - 1);
  if (!loaded) co_return std::unexpected(loaded.error());
  co_return BoundaryAtOrBelow(local_.slice, BoundaryAtOrBelow(source_.slice, end));
}

}  // namespace weir::mirror
