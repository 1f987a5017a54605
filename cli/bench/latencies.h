// SPDX-License-Identifier: Apache-2.0
// Any number of durations in a few kilobytes. A percentile is never below the true one, and less
// than a hundredth above it. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "common/base/time.h"

namespace weir::cli {

class Latencies {
 public:
  void Add(Duration latency);

  int64_t count() const { return count_; }
  Duration longest() const { return longest_; }
  // The least that so many thousandths are not above; zero where there are none.
  Duration Permille(int permille) const;

  struct Band {
    Duration up_to;
    int64_t count = 0;
    bool operator==(const Band&) const = default;
  };
  // Up to 1, 2, 5, 10, 20... microseconds, from the first that has any to the last.
  std::vector<Band> Bands() const;

 private:
  std::vector<int64_t> buckets_;
  int64_t count_ = 0;
  Duration longest_{};
};

}  // namespace weir::cli
