// SPDX-License-Identifier: Apache-2.0
// Why something has been failing and since when, and when to try it again. Takes the time as an
// argument.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include "common/base/time.h"

namespace weir::route {

inline constexpr char kSeeHealth[] =
    "It continues by itself once that is over. Look for the cause in weir cluster health";

struct Obstacle {
  // A sentence for an operator, without a full stop.
  std::string reason;
  Instant since;
  // What the operator can do, in the same form.
  std::string next_step = kSeeHealth;
  // It is a record that an operator can skip.
  bool is_hold = false;
};

class Retries {
 public:
  void Fail(std::string reason, Instant now) {
    obstacle_ = Obstacle{.reason = std::move(reason), .since = obstacle_ ? obstacle_->since : now};
    next_ = now + std::clamp<Duration>((now - obstacle_->since) / 2, kDelayMin, kDelayMax);
  }
  void Succeed() { *this = {}; }

  Instant next() const { return next_; }
  // Nothing while it may be just a change of leaders.
  std::optional<Obstacle> Lasting(Instant now) const {
    return obstacle_ && now - obstacle_->since >= kLastingAfter ? obstacle_ : std::nullopt;
  }

 private:
  static constexpr Duration kDelayMin = std::chrono::milliseconds(10);
  static constexpr Duration kDelayMax = std::chrono::milliseconds(500);
  static constexpr Duration kLastingAfter = std::chrono::seconds(2);

  std::optional<Obstacle> obstacle_;
  Instant next_;
};

}  // namespace weir::route
