// SPDX-License-Identifier: Apache-2.0
// Reads the headers with which a producer delays a record's delivery. Pure.
#pragma once

#include <cstddef>

#include "common/base/error_code.h"
#include "common/base/time.h"
#include "common/records/record.h"

namespace weir::share {

// A longer value is malformed.
inline constexpr size_t kDelayValueBytesMax = 64;

// The due time that `header` sets, which is kDeliverAtHeader or kDelayHeader. `timestamp` is its
// record's. INVALID_RECORD says what the value should be.
Answer<WallTime> DueTimeOf(const records::Header& header, WallTime timestamp);

}  // namespace weir::share
