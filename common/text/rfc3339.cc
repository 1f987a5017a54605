// SPDX-License-Identifier: Apache-2.0
#include "common/text/rfc3339.h"

#include <absl/time/time.h>

#include <algorithm>
#include <string>

namespace weir {

std::optional<UnixTime> ParseRfc3339(std::string_view text) {
  // Abseil would also read "infinite-future" and negative years, and ignore what follows a NUL.
  if (text.empty() || text.front() < '0' || text.front() > '9' || text.contains('\0')) {
    return std::nullopt;
  }
  constexpr size_t kDateLength = 10;
  std::string normal(text);
  if (normal.size() > kDateLength && normal[kDateLength] == ' ') normal[kDateLength] = 'T';
  std::ranges::replace(normal, ',', '.');
  // A space in a format matches any number of spaces, including none.
  for (const char* format : {"%E4Y-%m-%d%ET%H:%M:%E*S %Ez", "%E4Y-%m-%d%ET%H:%M %Ez"}) {
    absl::Time time;
    if (!absl::ParseTime(format, normal, &time, /*err=*/nullptr)) continue;
    const timespec parts = absl::ToTimespec(time);
    return UnixTime{parts.tv_sec, static_cast<int32_t>(parts.tv_nsec)};
  }
  return std::nullopt;
}

std::string FormatUtc(WallTime time, const char* format) {
  return absl::FormatTime(format, absl::FromUnixMillis(time.ms), absl::UTCTimeZone());
}

}  // namespace weir
