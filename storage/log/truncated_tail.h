// SPDX-License-Identifier: Apache-2.0
// What recovery has truncated from the end of a log.
#pragma once

#include <cstdint>
#include <string_view>

namespace weir::log {

enum class TruncatedTail : uint8_t {
  kNothing,
  // A crash explains it, although corruption can look the same.
  kTorn,
  // It was written completely, so it may have been acknowledged.
  kCorrupt,
};

// `bytes` are the front of what is truncated, which begins at `position` of its file.
TruncatedTail ClassifyTail(std::string_view bytes, uint64_t position);

}  // namespace weir::log
