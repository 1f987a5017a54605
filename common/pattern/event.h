// SPDX-License-Identifier: Apache-2.0
// A record as patterns see it: {"key": ..., "headers": {...}, "value": ...}. Pure.
#pragma once

#include <string_view>
#include <vector>

#include "common/pattern/json.h"
#include "common/records/record.h"

namespace weir::pattern {

inline constexpr std::string_view kValueField = "value";
inline constexpr std::string_view kKeyField = "key";
inline constexpr std::string_view kHeadersField = "headers";

class Event {
 public:
  // Borrows the record's bytes until the next call. Returns false if the value is not JSON.
  bool Assign(const records::Record& record, bool parses_value);

  const JsonValue& root() const { return values_.front(); }

 private:
  JsonParser parser_;
  std::vector<JsonValue> values_;
};

}  // namespace weir::pattern
