// SPDX-License-Identifier: Apache-2.0
// What a member of a share group asks of one partition, and what it gets. Values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "common/base/ids.h"

namespace weir::share {

// In Kafka's numbers.
enum class AckType : int8_t { kGap = 0, kAccept = 1, kRelease = 2, kReject = 3, kRenew = 4 };

// Ranges include their last offset, as on the wire.
struct AckRange {
  Offset first;
  Offset last;
  // One for the whole range, or one for each offset.
  std::vector<AckType> types;
};

struct AcquiredRange {
  Offset first;
  Offset last;
  // 1 at the first delivery.
  int16_t delivery_count = 0;
  bool operator==(const AcquiredRange&) const = default;
};

struct AcquireLimits {
  int32_t records_max = 0;
  // Acquired ranges are split at the first batch boundary after this many records.
  int32_t batch_size = 0;
  // The first batch is returned even if it is larger.
  size_t bytes_max = 0;
  // Otherwise the last batch is acquired whole, even beyond `records_max`.
  bool is_strict = false;
};

}  // namespace weir::share
