// SPDX-License-Identifier: Apache-2.0
// An estimate of the records that a share session has yet to acknowledge, which shortens its waits.
//
// A client that prefetches, as franz-go does, cannot acknowledge while its fetch waits. If that
// fetch waits for a lock or a key that the client itself holds, only the timeout ends it. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "common/base/time.h"

namespace weir::kafka {

class HeldRecords {
 public:
  void OnDelivered(int64_t count, Instant now, Duration lock_duration) {
    if (count == 0) return;
    // Expired locks may never be acknowledged.
    if (now - delivered_at_ > lock_duration) count_ = 0;
    count_ += count;
    delivered_at_ = now;
  }
  void OnAcknowledged(int64_t count) { count_ -= std::min(count, count_); }

  // Successive waits double, so a slow consumer sends only a few more requests.
  Duration CapWait(Duration wait, Instant now) const {
    constexpr Duration kWaitMin = std::chrono::milliseconds(2);
    return count_ == 0 ? wait : std::min(wait, std::max(kWaitMin, now - delivered_at_));
  }

 private:
  int64_t count_ = 0;
  Instant delivered_at_;
};

}  // namespace weir::kafka
