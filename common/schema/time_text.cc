// SPDX-License-Identifier: Apache-2.0
#include "common/schema/time_text.h"

#include <absl/time/time.h>

#include <cstdlib>

#include "common/text/rfc3339.h"

namespace weir::schema {
namespace {

constexpr int64_t kTimestampSecondsMin = -62'135'596'800;
constexpr int64_t kTimestampSecondsMax = 253'402'300'799;
constexpr int64_t kDurationSecondsMax = 315'576'000'000;
constexpr int32_t kNanosMax = 999'999'999;

bool IsBetween(int64_t value, int64_t low, int64_t high) { return value >= low && value <= high; }

// With 0, 3, 6 or 9 digits.
std::string Fraction(int32_t nanos) {
  std::string digits = std::to_string(int64_t{kNanosMax} + 1 + nanos).substr(1);
  while (digits.ends_with("000")) digits.resize(digits.size() - 3);
  return digits.empty() ? "" : "." + digits;
}

bool IsDigits(std::string_view text, size_t count_max) {
  return !text.empty() && text.size() <= count_max &&
         text.find_first_not_of("0123456789") == std::string_view::npos;
}

// Abseil would also read other units, sums of them, and more than nine decimals.
bool IsDecimalSeconds(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  if (!text.ends_with('s')) return false;
  text.remove_suffix(1);
  const size_t point = text.find('.');
  return IsDigits(text.substr(0, point), 18) &&
         (point == std::string_view::npos || IsDigits(text.substr(point + 1), 9));
}

}  // namespace

std::optional<std::string> FormatTimestamp(SecondsAndNanos time) {
  if (!IsBetween(time.seconds, kTimestampSecondsMin, kTimestampSecondsMax) ||
      !IsBetween(time.nanos, 0, kNanosMax)) {
    return std::nullopt;
  }
  return FormatUtc({time.seconds * 1000}, "%E4Y-%m-%dT%H:%M:%S") + Fraction(time.nanos) + "Z";
}

std::optional<SecondsAndNanos> ParseTimestamp(std::string_view text) {
  const auto time = ParseRfc3339(text);
  if (!time || !IsBetween(time->seconds, kTimestampSecondsMin, kTimestampSecondsMax)) {
    return std::nullopt;
  }
  return SecondsAndNanos{time->seconds, time->nanos};
}

std::optional<std::string> FormatDuration(SecondsAndNanos time) {
  const bool is_negative = time.seconds < 0 || time.nanos < 0;
  if (!IsBetween(time.seconds, -kDurationSecondsMax, kDurationSecondsMax) ||
      !IsBetween(time.nanos, -kNanosMax, kNanosMax) ||
      (is_negative && (time.seconds > 0 || time.nanos > 0))) {
    return std::nullopt;
  }
  return (is_negative ? "-" : "") + std::to_string(std::abs(time.seconds)) +
         Fraction(std::abs(time.nanos)) + "s";
}

std::optional<SecondsAndNanos> ParseDuration(std::string_view text) {
  absl::Duration rest;
  if (!IsDecimalSeconds(text) || !absl::ParseDuration(std::string(text), &rest))
    return std::nullopt;
  const int64_t seconds = absl::IDivDuration(rest, absl::Seconds(1), &rest);
  if (std::abs(seconds) > kDurationSecondsMax) return std::nullopt;
  return SecondsAndNanos{seconds, static_cast<int32_t>(absl::ToInt64Nanoseconds(rest))};
}

}  // namespace weir::schema
