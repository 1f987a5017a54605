// SPDX-License-Identifier: Apache-2.0
// Decides when the journal may begin its next write. A write costs the same CPU time for one record
// as for ten, so a busy journal leaves a short gap in which more records gather. Pure.
//
// The journal is busy if records arrived while its last frame was waiting or being written. That
// never happens to a producer that sends one request at a time, so such a producer never waits.
#pragma once

#include <algorithm>
#include <chrono>

#include "common/base/time.h"

namespace weir::journal {

class Pacer {
 public:
  // Writes begin at most this far apart, and on a fast disk at most three write times apart.
  static constexpr Duration kIntervalMax = std::chrono::microseconds(900);

  void Wrote(Instant began, Instant ended, bool is_busy) {
    next_write_ = is_busy ? began + std::min(3 * (ended - began), kIntervalMax) : Instant();
  }
  Instant next_write() const { return next_write_; }

 private:
  Instant next_write_;
};

}  // namespace weir::journal
