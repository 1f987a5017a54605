// SPDX-License-Identifier: Apache-2.0
#include "storage/session/clock_comparison.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <utility>

namespace weir::session {
namespace {

using std::chrono::milliseconds;

constexpr Duration kAskEvery = std::chrono::seconds(1);
// Half of it is how wrong an answer may be, which is little beside the bound.
constexpr Duration kRoundTripMost = std::chrono::seconds(5);
// What a controller says beyond these is none of a clock's times.
constexpr int64_t kTimeMostMs = int64_t{1} << 60;
constexpr int64_t kBoundMostMs = 24 * 60 * 60 * 1000;

}  // namespace

void ClockComparison::Begin() {
  asked_.reset();
  ahead_ms_.reset();
  next_ = clock_.Now();
}

void ClockComparison::Ask(node::v1::Heartbeat* heartbeat) {
  const Instant now = clock_.Now();
  if (asked_ || now < next_) return;
  asked_ = now;
  node::v1::ClockQuestion* question = heartbeat->mutable_clock();
  if (ahead_ms_) question->set_ahead_ms(*ahead_ms_);
}

std::optional<host::ClusterTime> ClockComparison::Answered(const node::v1::ClockAnswer& answer) {
  if (!asked_) return std::nullopt;
  const Instant now = clock_.Now();
  const Duration round_trip = now - *asked_;
  asked_.reset();
  if (round_trip > kRoundTripMost) return std::nullopt;
  const int64_t since_ms = std::chrono::duration_cast<milliseconds>(round_trip / 2).count();
  const int64_t count_ms = std::clamp<int64_t>(answer.time_ms(), 0, kTimeMostMs) + since_ms;
  ahead_ms_ = clock_.WallNow().ms - count_ms;
  known_.agreed.reset();
  if (answer.has_agreed_ahead_ms()) {
    const int64_t agreed = std::clamp(answer.agreed_ahead_ms(), -kTimeMostMs, kTimeMostMs);
    const milliseconds bound(std::clamp<int64_t>(answer.bound_ms(), 0, kBoundMostMs));
    known_.agreed = host::ClusterTime::Agreed{now, {count_ms + agreed}, bound};
  }
  // Until all have said what their clocks show, each of them says it as soon as it can.
  next_ = known_.agreed ? now + kAskEvery : now;
  Tell();
  return known_;
}

// Once, when it begins, and once when it is over.
void ClockComparison::Tell() {
  if (!known_.agreed) return;
  const int64_t ahead_ms = clock_.WallNow().ms - known_.agreed->wall.ms;
  const int64_t bound_ms = std::chrono::duration_cast<milliseconds>(known_.agreed->bound).count();
  const bool is_off = std::abs(ahead_ms) > bound_ms;
  if (std::exchange(is_off_, is_off) == is_off) return;
  if (!is_off) {
    LOG(INFO)
        << "this machine's clock shows what the others show: records are deleted by age again";
    return;
  }
  LOG(ERROR) << "this machine's clock is " << std::abs(ahead_ms) / 1000 << " s "
             << (ahead_ms > 0 ? "ahead of" : "behind")
             << " what most of the cluster's clocks show: set it right (NTP). Until then no record "
             << "is deleted here for its age, and records are stamped as the others would";
}

}  // namespace weir::session
