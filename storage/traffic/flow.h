// SPDX-License-Identifier: Apache-2.0
// Counts records and bytes, and knows their rate during the last minute. A value.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include "common/base/time.h"

namespace weir::traffic {

class Flow {
 public:
  void Add(int64_t records, size_t bytes, Instant now);

  int64_t records() const { return records_; }
  int64_t bytes() const { return bytes_; }
  // The average of the last minute.
  double BytesPerSecond(Instant now) const;

 private:
  int64_t records_ = 0;
  int64_t bytes_ = 0;
  // The bytes of each quarter of a minute, from the one numbered `newest_` backwards. The last
  // minute reaches into five of them.
  std::array<int64_t, 5> slots_ = {};
  int64_t newest_ = 0;
};

}  // namespace weir::traffic
