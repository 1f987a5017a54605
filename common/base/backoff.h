// SPDX-License-Identifier: Apache-2.0
// Why something fails, and when to try it again: after half as long as it has been failing. It
// takes the time as an argument.
#pragma once

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/time.h"

namespace weir {

template <class Cause>
class Backoff {
 public:
  void Fail(Cause cause, Instant now, Duration delay_min, Duration delay_max) {
    if (!error_) since_ = now;
    error_ = std::move(cause);
    retry_at_ = now + std::min(delay_max, std::max(delay_min, (now - since_) / 2));
  }
  void Clear() { *this = {}; }

  // The last failure, unless there has been a success since.
  const std::optional<Cause>& error() const { return error_; }
  Instant since() const { return since_; }
  Instant retry_at() const { return retry_at_; }

 private:
  std::optional<Cause> error_;
  Instant since_;
  Instant retry_at_;
};

}  // namespace weir
