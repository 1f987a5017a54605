// SPDX-License-Identifier: Apache-2.0
// Timestamps and durations as the strings of proto3 JSON. Each function returns nothing for a value
// that has no such string, or a string that has no such value. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace weir::schema {

struct SecondsAndNanos {
  int64_t seconds = 0;
  int32_t nanos = 0;
};

// RFC 3339, in the years 1 to 9999.
std::optional<std::string> FormatTimestamp(SecondsAndNanos time);
std::optional<SecondsAndNanos> ParseTimestamp(std::string_view text);

// Such as "-1.500s", up to 10,000 years.
std::optional<std::string> FormatDuration(SecondsAndNanos time);
std::optional<SecondsAndNanos> ParseDuration(std::string_view text);

}  // namespace weir::schema
