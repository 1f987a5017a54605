// SPDX-License-Identifier: Apache-2.0
// Amounts as people write them.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.h"
#include "common/base/time.h"

namespace weir::cli {

// "3MB", "64KiB", "1.5MB/s", "1000": bytes; k, M and G count thousands, Ki, Mi and Gi 1024s.
// "100Mb" is refused, because it may mean bits.
Result<int64_t> ParseBytes(std::string_view written);

// 1234567 as "1.2 MB".
std::string FormatBytes(int64_t bytes);

// Unlike a Duration, it may be centuries long.
using Span = std::chrono::duration<double, std::milli>;

// "500ms", "1.5m", "1h30m", "2 weeks". Every number needs a unit, and larger units come first.
std::optional<Span> ParseSpan(std::string_view text);

// The same for an option, where a bare number is seconds. From a millisecond to 30 days.
Result<Duration> ParseDuration(std::string_view text);
// It may also be zero.
Result<Duration> ParseWait(std::string_view text);

// In three digits: "850 us", "1.25 ms", "12 s".
std::string FormatDuration(Duration duration);

// "host:port,host:port". Refused where one is not that.
Result<std::vector<std::string>> ParseEndpoints(std::string_view text);

// "key=value".
Result<std::pair<std::string, std::string>> ParseSetting(std::string_view text);

}  // namespace weir::cli
