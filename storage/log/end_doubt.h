// SPDX-License-Identifier: Apache-2.0
// How far the end of a log can be trusted. The checkpoint stores these values.
#pragma once

#include <cstdint>

namespace weir::log {

enum class EndDoubt : uint8_t {
  kNone = 0,
  // The last batches may have vanished without a trace, as after any crash.
  kUnverified = 1,
  // Acknowledged batches may well be missing, because the record of them is missing too.
  kMayLack = 2,
};

}  // namespace weir::log
