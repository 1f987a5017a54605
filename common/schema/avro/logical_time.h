// SPDX-License-Identifier: Apache-2.0
// Avro's logical types for dates and times, and their values in ISO 8601. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace weir::schema::avro {

struct LogicalTime {
  enum class Form : uint8_t { kDate, kTimeOfDay, kInstant, kLocal };

  // Nothing for a value beyond the years 1 to 9999, or beyond a day.
  std::optional<std::string> Format(int64_t value) const;
  // Nothing also for a text that is more precise than the type.
  std::optional<int64_t> Parse(std::string_view text) const;

  std::string_view name;
  bool is_long = true;
  Form form = Form::kInstant;
  int64_t per_second = 1;
};

// Null unless `name` is such a logical type of a long, or else of an int.
const LogicalTime* FindLogicalTime(std::string_view name, bool is_long);

}  // namespace weir::schema::avro
