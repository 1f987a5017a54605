// SPDX-License-Identifier: Apache-2.0
#include "common/schema/avro/logical_time.h"

#include <array>

#include "common/schema/time_text.h"

namespace weir::schema::avro {
namespace {

constexpr int64_t kDaySeconds = 86'400;
constexpr int64_t kNanosPerSecond = 1'000'000'000;

using Form = LogicalTime::Form;
constexpr auto kLogicalTimes = std::to_array<LogicalTime>({
    {"date", false, Form::kDate},
    {"time-millis", false, Form::kTimeOfDay, 1'000},
    {"time-micros", true, Form::kTimeOfDay, 1'000'000},
    {"timestamp-millis", true, Form::kInstant, 1'000},
    {"timestamp-micros", true, Form::kInstant, 1'000'000},
    {"timestamp-nanos", true, Form::kInstant, kNanosPerSecond},
    {"local-timestamp-millis", true, Form::kLocal, 1'000},
    {"local-timestamp-micros", true, Form::kLocal, 1'000'000},
    {"local-timestamp-nanos", true, Form::kLocal, kNanosPerSecond},
});

// These two complete the text of a form to a timestamp.
std::string PrefixOf(Form form) { return form == Form::kTimeOfDay ? "1970-01-01T" : ""; }

std::string SuffixOf(Form form) {
  if (form == Form::kDate) return "T00:00:00Z";
  return form == Form::kInstant ? "" : "Z";
}

}  // namespace

std::optional<std::string> LogicalTime::Format(int64_t value) const {
  if (form == Form::kDate) value *= kDaySeconds;
  const int64_t borrow = value % per_second < 0 ? 1 : 0;
  const int64_t nanos = (value % per_second + borrow * per_second) * (kNanosPerSecond / per_second);
  const auto text = FormatTimestamp({(value / per_second) - borrow, static_cast<int32_t>(nanos)});
  if (!text || !text->starts_with(PrefixOf(form))) return std::nullopt;
  return text->substr(0, text->size() - SuffixOf(form).size()).substr(PrefixOf(form).size());
}

std::optional<int64_t> LogicalTime::Parse(std::string_view text) const {
  const auto time = ParseTimestamp(PrefixOf(form).append(text) + SuffixOf(form));
  const int64_t unit_nanos = kNanosPerSecond / per_second;
  if (!time || time->nanos % unit_nanos != 0) return std::nullopt;
  // A leap second would be the first second of the next day.
  if (form == Form::kTimeOfDay && time->seconds >= kDaySeconds) return std::nullopt;
  if (form == Form::kDate) return time->seconds / kDaySeconds;
  const __int128 value = (__int128{time->seconds} * per_second) + (time->nanos / unit_nanos);
  if (value < INT64_MIN || value > INT64_MAX) return std::nullopt;
  return static_cast<int64_t>(value);
}

const LogicalTime* FindLogicalTime(std::string_view name, bool is_long) {
  for (const LogicalTime& each : kLogicalTimes) {
    if (each.name == name && each.is_long == is_long) return &each;
  }
  return nullptr;
}

}  // namespace weir::schema::avro
