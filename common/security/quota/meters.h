// SPDX-License-Identifier: Apache-2.0
// Kafka's two ways to measure usage against a quota, and the delays that follow from them. Rates
// are per second. Pure.
#pragma once

#include <chrono>
#include <vector>

#include "common/base/time.h"

namespace weir::security {

// A rate is never taken over less than this, so a newcomer may use this much of its quota at once.
inline constexpr std::chrono::seconds kQuotaWindowMin{10};
// Eleven samples of one second.
inline constexpr std::chrono::seconds kQuotaWindowMax{11};
// A connection that is not read holds its place even after its client has left.
inline constexpr std::chrono::minutes kQuotaDelayMax{5};

// For bytes, request time and connections.
class SampledRate {
 public:
  void Record(double amount, Instant now);
  // (measured rate - quota) / quota * window, with `extra` counted as if it were recorded.
  Duration Delay(double quota, Instant now, double extra = 0) const;
  // Until all that was recorded has left the window.
  Duration TimeUntilEmpty(Instant now) const;

 private:
  struct Sample {
    Instant start;
    double amount = 0;
  };

  // Oldest first. Invariant: their starts are at least a second apart.
  std::vector<Sample> samples_;
};

// For partition mutations. It holds eleven seconds of its rate, and may go into debt.
class TokenBucket {
 public:
  // A negative amount is returned.
  void Take(double amount, double rate, Instant now);
  // Until the debt is paid.
  Duration Delay(double rate, Instant now) const;

 private:
  double MissingAt(double rate, Instant now) const;

  // From a full bucket, at `updated_at_`.
  double missing_ = 0;
  Instant updated_at_;
};

}  // namespace weir::security
