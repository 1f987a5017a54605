// SPDX-License-Identifier: Apache-2.0
#include "cli/bench/measurement.h"

#include <algorithm>

namespace weir::cli {
namespace {

void Merge(Measurement::Slice& into, const Measurement::Slice& more) {
  into.records += more.records;
  into.longest = std::max(into.longest, more.longest);
}

}  // namespace

void Measurement::Add(Duration at, Duration latency, int64_t record_count, int64_t byte_count) {
  records += record_count;
  bytes += byte_count;
  elapsed = std::max(elapsed, at);
  latencies.Add(latency);
  while (elapsed / slice_length >= kSlicesMax) {
    std::vector<Slice> longer((slices.size() + 1) / 2);
    for (size_t i = 0; i < slices.size(); ++i) Merge(longer[i / 2], slices[i]);
    slices = std::move(longer);
    slice_length *= 2;
  }
  slices.resize(static_cast<size_t>(elapsed / slice_length) + 1);
  Merge(slices[static_cast<size_t>(at / slice_length)], {record_count, latency});
}

}  // namespace weir::cli
