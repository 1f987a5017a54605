// SPDX-License-Identifier: Apache-2.0
// Why something has been failing and since when, and when to try it again. Takes the time as an
// argument.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include "common/base/backoff.h"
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
    backoff_.Fail(std::move(reason), now, kDelayMin, kDelayMax);
  }
  void Succeed() { backoff_.Clear(); }

  Instant next() const { return backoff_.retry_at(); }
  // Nothing while it may be just a change of leaders.
  std::optional<Obstacle> Lasting(Instant now) const {
    const std::optional<std::string>& reason = backoff_.error();
    if (!reason || now - backoff_.since() < kLastingAfter) return std::nullopt;
    return Obstacle{.reason = *reason, .since = backoff_.since()};
  }

 private:
  static constexpr Duration kDelayMin = std::chrono::milliseconds(10);
  static constexpr Duration kDelayMax = std::chrono::milliseconds(500);
  static constexpr Duration kLastingAfter = std::chrono::seconds(2);

  Backoff<std::string> backoff_;
};

}  // namespace weir::route
