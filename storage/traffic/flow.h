// SPDX-License-Identifier: Apache-2.0
// Counts records and bytes, and keeps a moving average of their rate. A value.
#pragma once

#include <cstddef>
#include <cstdint>
#include "common/base/time.h"

namespace weir::traffic {

class Flow {
 public:
  void Add(int64_t records, size_t bytes, Instant now);

  int64_t records() const { return records_; }
  int64_t bytes() const { return bytes_; }
  // Of late: what is a minute old counts 1/e as much.
  double BytesPerSecond(Instant now) const;

 private:
  int64_t records_ = 0;
  int64_t bytes_ = 0;
  double rate_ = 0;
  Instant rate_at_;
};

}  // namespace weir::traffic
