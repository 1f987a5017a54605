// SPDX-License-Identifier: Apache-2.0
// What a run has achieved, in all and over its time. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "cli/bench/latencies.h"

namespace weir::cli {

struct Measurement {
  struct Slice {
    int64_t records = 0;
    Duration longest{};
  };
  // One column of a plot each: they grow longer with the run.
  static constexpr int64_t kSlicesMax = 64;

  // Records that were done together, so long after the start.
  void Add(Duration at, Duration latency, int64_t record_count, int64_t byte_count);

  int64_t records = 0;
  int64_t bytes = 0;
  Duration elapsed{};
  Latencies latencies;
  Duration slice_length = std::chrono::microseconds(12500);
  std::vector<Slice> slices;
};

}  // namespace weir::cli
