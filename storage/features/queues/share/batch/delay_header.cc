// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/batch/delay_header.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <string>
#include <string_view>

#include "common/text/rfc3339.h"
#include "storage/features/queues/share/core/headers.h"
#include "storage/features/queues/share/core/run.h"

namespace weir::share {
namespace {

bool IsPrintable(char c) { return c >= ' ' && c <= '~'; }

std::optional<int64_t> ParseMilliseconds(std::string_view text) {
  uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return static_cast<int64_t>(std::min(number, static_cast<uint64_t>(kDueMax.ms)));
}

// It rounds up, so that no record is delivered early.
std::optional<int64_t> ParseDueTime(std::string_view text) {
  constexpr int64_t kNanosPerMs = 1'000'000;
  if (const auto ms = ParseMilliseconds(text)) return LooksLikeUnixSeconds(*ms) ? std::nullopt : ms;
  return ParseRfc3339(text).transform([](UnixTime time) {
    return time.seconds * 1000 + (time.nanos + kNanosPerMs - 1) / kNanosPerMs;
  });
}

WallTime WithinDueRange(int64_t ms) { return std::clamp(WallTime{ms}, kNoDue, kDueMax); }

// The text goes into logs and onto terminals, and a producer chose its bytes.
std::string Quoted(std::optional<std::string_view> value) {
  if (!value) return "null";
  std::string text(value->substr(0, kDelayValueBytesMax));
  std::ranges::replace_if(text, [](char c) { return !IsPrintable(c); }, '?');
  return "'" + text + (value->size() > text.size() ? "...'" : "'");
}

}  // namespace

Answer<WallTime> DueTimeOf(const records::Header& header, WallTime timestamp) {
  const bool is_relative = header.key == kDelayHeader;
  if (header.value && header.value->size() <= kDelayValueBytesMax) {
    const auto ms = is_relative ? ParseMilliseconds(*header.value) : ParseDueTime(*header.value);
    if (ms && is_relative) return WithinDueRange(WithinDueRange(timestamp.ms).ms + *ms);
    if (ms) return WithinDueRange(*ms);
  }
  return Refuse(ErrorCode::kInvalidRecord,
                "header " + std::string(header.key) + " is " + Quoted(header.value) +
                    (is_relative ? "; it must be a number of milliseconds as text, such as 30000"
                                 : "; it must be text, with milliseconds (not seconds) since 1970 "
                                   "or an RFC 3339 time such as 2030-01-31T08:00:00Z"));
}

}  // namespace weir::share
