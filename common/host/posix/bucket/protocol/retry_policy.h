// SPDX-License-Identifier: Apache-2.0
// When to repeat a request that failed. All requests share one budget, which successes refill, so
// retries add little load to a store that fails most requests.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

#include "common/base/time.h"

namespace weir::cloud {

class RetryPolicy {
 public:
  static constexpr int kAttemptsMax = 5;
  static constexpr int kRetriesInBudget = 100;
  static constexpr int kSuccessesPerRetry = 5;
  // Of the whole operation, from its first attempt to the start of its last.
  static constexpr Duration kElapsedMax = std::chrono::seconds(20);

  explicit RetryPolicy(Duration first_delay) : first_delay_(first_delay) {}

  void OnSuccess() { tokens_ = std::min(tokens_ + 1, kTokensMax); }

  // Returns the delay before the next attempt, or nothing if the operation should fail. The delay
  // doubles with each attempt, and `random` shortens it by up to a half.
  std::optional<Duration> OnFailure(int attempts, Duration elapsed, uint64_t random) {
    if (attempts >= kAttemptsMax || elapsed >= kElapsedMax) return std::nullopt;
    if (tokens_ < kSuccessesPerRetry) return std::nullopt;
    tokens_ -= kSuccessesPerRetry;
    const Duration longest = first_delay_ * (1 << (attempts - 1));
    return longest - Duration(random % static_cast<uint64_t>(longest.count() / 2 + 1));
  }

 private:
  static constexpr int kTokensMax = kRetriesInBudget * kSuccessesPerRetry;

  Duration first_delay_;
  int tokens_ = kTokensMax;
};

}  // namespace weir::cloud
