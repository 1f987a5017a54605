// SPDX-License-Identifier: Apache-2.0
// Points in time as text. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/time.h"

namespace weir {

struct UnixTime {
  int64_t seconds = 0;
  // From 0 to 999,999,999, also before 1970.
  int32_t nanos = 0;
};

// Reads all of RFC 3339, and the variants that common tools print: no seconds, a decimal comma,
// a space before the zone, and an offset such as +0200 or +02. The zone is required.
std::optional<UnixTime> ParseRfc3339(std::string_view text);

// The format is strftime's, with Abseil's additions such as %E4Y. The default gives
// "2026-05-01T13:45:00.250Z".
std::string FormatUtc(WallTime time, const char* format = "%E4Y-%m-%dT%H:%M:%E3SZ");

// Whether a number of milliseconds since 1970 was probably meant as seconds. As milliseconds it is
// a time before March 1973, and as seconds a time after it.
constexpr bool LooksLikeUnixSeconds(int64_t number) {
  return number >= 100'000'000 && number < 100'000'000'000;
}

}  // namespace weir
