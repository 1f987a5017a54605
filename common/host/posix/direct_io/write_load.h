// SPDX-License-Identifier: Apache-2.0
// Tells whether a directory's large appends are so many that the page cache would cost much CPU,
// and hold them only briefly. Safe from several threads at once. Takes the time as an argument.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <mutex>

#include "common/base/time.h"

namespace weir::host {

// A leaky bucket. The load is heavy while the bucket holds more than a burst.
class WriteLoad {
 public:
  static constexpr double kBytesPerSecond = 100 << 20;
  static constexpr double kBurstBytes = 64 << 20;

  // Returns whether the load is heavy, this append included.
  bool Add(size_t bytes, Instant now) {
    const std::lock_guard lock(mutex_);
    const std::chrono::duration<double> elapsed = std::max(now, updated_at_) - updated_at_;
    updated_at_ = std::max(now, updated_at_);
    const double left = std::max(0.0, level_ - (elapsed.count() * kBytesPerSecond));
    level_ = std::min(left + static_cast<double>(bytes), 2 * kBurstBytes);
    return level_ > kBurstBytes;
  }

 private:
  std::mutex mutex_;
  double level_ = 0;
  Instant updated_at_;
};

}  // namespace weir::host
