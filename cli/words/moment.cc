// SPDX-License-Identifier: Apache-2.0
#include "cli/words/moment.h"

#include <charconv>
#include <cmath>
#include <optional>

#include "cli/words/quantity.h"
#include "common/flags/values.h"
#include "common/text/rfc3339.h"

namespace weir::cli {
namespace {

std::optional<int64_t> ParseDigits(std::string_view text) {
  int64_t number = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
  if (error != std::errc() || end != text.end() || text.starts_with('-')) return std::nullopt;
  return number;
}

std::optional<WallTime> ParseWithZone(const std::string& text) {
  return ParseRfc3339(text).transform(
      [](UnixTime time) { return WallTime{time.seconds * 1000 + time.nanos / 1'000'000}; });
}

std::optional<WallTime> ParseDate(const std::string& text) {
  return ParseWithZone(text + "T00:00Z");
}

// Kafka's tools read their own form, 2026-05-01T13:45:00.000, as UTC. Any other time without a zone
// may be local.
Result<WallTime> AsUtc(const std::string& text, WallTime time) {
  if (text.size() == 23 && text[10] == 'T' && text[19] == '.') return time;
  return Fail(
      Error::Kind::kInvalid,
      flags::Printable(text) + " has no time zone: add Z for UTC, or an offset such as +02:00");
}

// "@1714571100", as `date -d` takes it.
std::optional<int64_t> ParseSeconds(std::string_view text) {
  const auto number = ParseDigits(text);
  // A larger number was meant as milliseconds.
  constexpr int64_t kSecondsIn5138 = 100'000'000'000;
  if (!number || *number >= kSecondsIn5138) return std::nullopt;
  return *number * 1000;
}

// `date +%s` gives seconds, `date +%s%N` nanoseconds. As milliseconds they would be of the first
// years after 1970, or of none that anybody means: who wants those writes a date.
Result<WallTime> Milliseconds(int64_t number) {
  constexpr int64_t kMillisecondsIn5138 = 100'000'000'000'000;
  const std::string text = std::to_string(number);
  if (text.size() == 8 && text.starts_with("20")) {
    const std::string date = text.substr(0, 4) + "-" + text.substr(4, 2) + "-" + text.substr(6);
    if (ParseDate(date))
      return Fail(Error::Kind::kInvalid, "'" + text + "' looks like a date: write " + date);
  }
  if (LooksLikeUnixSeconds(number)) {
    return Fail(Error::Kind::kInvalid, "'" + text + "' looks like seconds since 1970: write @" +
                                           text + " for those, or " + text +
                                           "000; without @ it is milliseconds");
  }
  if (number >= kMillisecondsIn5138) {
    return Fail(Error::Kind::kInvalid,
                "'" + text +
                    "' is too large for milliseconds since 1970: those of today have 13 "
                    "digits");
  }
  return WallTime{number};
}

}  // namespace

Result<WallTime> ParseMoment(std::string_view written, WallTime now) {
  const std::string text = flags::Unquoted(written);
  if (text.starts_with('-')) {
    if (const auto age = ParseSpan(text.substr(1))) {
      return WallTime{now.ms - std::llround(age->count())};
    }
  } else if (text.starts_with('@')) {
    if (const auto ms = ParseSeconds(text.substr(1))) return WallTime{*ms};
  }
  if (const auto number = ParseDigits(text)) return Milliseconds(*number);
  if (const auto time = ParseWithZone(text)) return *time;
  if (const auto date = ParseDate(text)) return *date;
  if (const auto time = ParseWithZone(text + "Z")) return AsUtc(text, *time);
  return Fail(Error::Kind::kInvalid,
              flags::Printable(text) +
                  " is no point in time; write 2026-05-01T13:45:00Z, 2026-05-01, -90m, or "
                  "milliseconds since 1970 (@ and seconds)");
}

std::string FormatMoment(WallTime time) { return FormatUtc(time); }

}  // namespace weir::cli
