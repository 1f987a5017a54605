// SPDX-License-Identifier: Apache-2.0
// How long things took, counted in fixed buckets. A plain value: whoever counts has one of its own,
// and a scrape adds up copies.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>

#include "common/base/time.h"

namespace weir::telemetry {

struct Histogram {
  static constexpr std::array<int64_t, 16> kBoundsUs = {
      100,    250,     500,     1'000,   2'500,     5'000,     10'000,    25'000,
      50'000, 100'000, 250'000, 500'000, 1'000'000, 2'500'000, 5'000'000, 10'000'000};

  // Of those up to each bound and above the one before; the last, of those above all bounds.
  std::array<uint64_t, kBoundsUs.size() + 1> counts = {};
  double sum_seconds = 0;

  void Observe(Duration took) {
    size_t bucket = 0;
    while (bucket < kBoundsUs.size() && took.count() > kBoundsUs[bucket] * 1000) ++bucket;
    ++counts[bucket];
    sum_seconds += std::chrono::duration<double>(took).count();
  }

  Histogram& operator+=(const Histogram& other) {
    for (size_t i = 0; i < counts.size(); ++i) counts[i] += other.counts[i];
    sum_seconds += other.sum_seconds;
    return *this;
  }
};

}  // namespace weir::telemetry
