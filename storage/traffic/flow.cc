// SPDX-License-Identifier: Apache-2.0
#include "storage/traffic/flow.h"

#include <chrono>
#include <cmath>

namespace weir::traffic {
namespace {

constexpr std::chrono::duration<double> kMemory = std::chrono::minutes(1);

}  // namespace

void Flow::Add(int64_t records, size_t bytes, Instant now) {
  records_ += records;
  bytes_ += static_cast<int64_t>(bytes);
  rate_ = BytesPerSecond(now) + static_cast<double>(bytes) / kMemory.count();
  rate_at_ = now;
}

double Flow::BytesPerSecond(Instant now) const {
  return rate_ * std::exp((rate_at_ - now) / kMemory);
}

}  // namespace weir::traffic
