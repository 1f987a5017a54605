// SPDX-License-Identifier: Apache-2.0
// Why something fails, and when to try it again: after half as long as it has been failing. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "common/base/error.h"
#include "common/base/time.h"

namespace weir::tier {

class Backoff {
 public:
  void Fail(Error error, Instant now, Duration delay_max) {
    if (!error_) since_ = now;
    error_ = std::move(error);
    retry_at_ = now + std::min(delay_max, std::max(kDelayMin, (now - since_) / 2));
  }
  void Clear() { error_.reset(); }

  const std::optional<Error>& error() const { return error_; }
  Instant retry_at() const { return retry_at_; }

 private:
  static constexpr Duration kDelayMin = std::chrono::milliseconds(100);

  std::optional<Error> error_;
  Instant since_;
  Instant retry_at_;
};

}  // namespace weir::tier
