// SPDX-License-Identifier: Apache-2.0
#include "common/schema/time_text.h"

#include <chrono>
#include <cstdlib>

#include "common/text/rfc3339.h"

namespace weir::schema {
namespace {

constexpr int64_t kTimestampSecondsMin = -62'135'596'800;
constexpr int64_t kTimestampSecondsMax = 253'402'300'799;
constexpr int64_t kDurationSecondsMax = 315'576'000'000;
constexpr int32_t kNanosMax = 999'999'999;

bool IsBetween(int64_t value, int64_t low, int64_t high) { return value >= low && value <= high; }

std::string Padded(int64_t value, size_t digits) {
  const std::string text = std::to_string(value);
  return std::string(digits - text.size(), '0') + text;
}

// With 0, 3, 6 or 9 digits.
std::string Fraction(int32_t nanos) {
  std::string digits = Padded(nanos, 9);
  while (digits.ends_with("000")) digits.resize(digits.size() - 3);
  return digits.empty() ? "" : "." + digits;
}

// It reads on after a mismatch, which `is_whole_match` reports at the end.
class TimeScanner {
 public:
  explicit TimeScanner(std::string_view text) : rest_(text) {}

  bool Take(std::string_view one_of) {
    const bool is_there = !rest_.empty() && one_of.contains(rest_.front());
    if (is_there) rest_.remove_prefix(1);
    return is_there;
  }
  void Expect(std::string_view one_of) { has_failed_ |= !Take(one_of); }

  int64_t Number(size_t digits_min, size_t digits_max, int64_t value_max) {
    int64_t value = 0;
    size_t digits = 0;
    for (; digits < digits_max && !rest_.empty() && IsBetween(rest_[0], '0', '9'); ++digits) {
      value = value * 10 + (rest_[0] - '0');
      rest_.remove_prefix(1);
    }
    has_failed_ |= digits < digits_min || value > value_max;
    return value;
  }

  int32_t Nanos() {
    if (!Take(".")) return 0;
    const size_t before = rest_.size();
    int64_t nanos = Number(1, 9, kNanosMax);
    for (size_t digits = before - rest_.size(); digits < 9; ++digits) nanos *= 10;
    return static_cast<int32_t>(nanos);
  }

  bool is_whole_match() const { return !has_failed_ && rest_.empty(); }

 private:
  std::string_view rest_;
  bool has_failed_ = false;
};

}  // namespace

std::optional<std::string> FormatTimestamp(SecondsAndNanos time) {
  if (!IsBetween(time.seconds, kTimestampSecondsMin, kTimestampSecondsMax) ||
      !IsBetween(time.nanos, 0, kNanosMax)) {
    return std::nullopt;
  }
  const std::chrono::sys_seconds instant{std::chrono::seconds(time.seconds)};
  const std::chrono::sys_days midnight = std::chrono::floor<std::chrono::days>(instant);
  const std::chrono::year_month_day date(midnight);
  const int64_t second = (instant - midnight).count();
  return Padded(static_cast<int>(date.year()), 4) + "-" +
         Padded(static_cast<unsigned>(date.month()), 2) + "-" +
         Padded(static_cast<unsigned>(date.day()), 2) + "T" + Padded(second / 3600, 2) + ":" +
         Padded(second / 60 % 60, 2) + ":" + Padded(second % 60, 2) + Fraction(time.nanos) + "Z";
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
  TimeScanner scanner(text);
  const int sign = scanner.Take("-") ? -1 : 1;
  const SecondsAndNanos time{sign * scanner.Number(1, 18, kDurationSecondsMax),
                             sign * scanner.Nanos()};
  scanner.Expect("s");
  return scanner.is_whole_match() ? std::optional(time) : std::nullopt;
}

}  // namespace weir::schema
