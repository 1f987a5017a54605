// SPDX-License-Identifier: Apache-2.0
#include "storage/traffic/flow.h"

#include <algorithm>
#include <chrono>

namespace weir::traffic {
namespace {

constexpr std::chrono::seconds kRateWindow(60);
constexpr int64_t kSlotNs = Duration(kRateWindow).count() / 4;

}  // namespace

void Flow::Add(int64_t records, size_t bytes, Instant now) {
  records_ += records;
  bytes_ += static_cast<int64_t>(bytes);
  if (const int64_t passed = now.ns / kSlotNs - newest_; passed > 0) {
    std::fill(slots_.begin(), std::shift_right(slots_.begin(), slots_.end(), passed), 0);
    newest_ += passed;
  }
  slots_.front() += static_cast<int64_t>(bytes);
}

double Flow::BytesPerSecond(Instant now) const {
  const int64_t window_start_ns = (now - kRateWindow).ns;
  int64_t slot_end_ns = (newest_ + 1) * kSlotNs;
  double bytes = 0;
  for (const int64_t slot : slots_) {
    // The slot in which the window begins counts in proportion.
    const double share = static_cast<double>(slot_end_ns - window_start_ns) / kSlotNs;
    bytes += static_cast<double>(slot) * std::clamp(share, 0.0, 1.0);
    slot_end_ns -= kSlotNs;
  }
  return bytes / kRateWindow.count();
}

}  // namespace weir::traffic
