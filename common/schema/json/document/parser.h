// SPDX-License-Identifier: Apache-2.0
// Reads JSON text, which must be UTF-8 and may begin with a byte order mark. Unlike the parsers of
// common/pattern/json.h and schema_json.h, it rounds no number. Pure.
#pragma once

#include <cstddef>
#include <memory_resource>
#include <string>
#include <string_view>

#include "common/schema/json/document/value.h"
#include "common/schema/problem.h"

namespace weir::schema::json {

struct ParseOptions {
  size_t depth_max = 0;
  size_t members_max = kValuesMax;
  size_t values_max = kValuesMax;
  // Members keep their order and their repetitions, so Value::Find cannot be used.
  bool keeps_members = false;
  bool rejects_lone_surrogates = false;
};

// The result borrows `text` and `arena`, and nothing of `scratch`. Of two members with one name,
// the last counts, as in the JSON libraries of Java, Python, Go and JavaScript.
Checked<Value> ParseDocument(std::string_view text, ParseOptions options,
                             std::pmr::memory_resource& arena, std::pmr::memory_resource& scratch);

// Removes the white space between tokens, and changes nothing else. Any depth is allowed.
Checked<std::string> Compact(std::string_view text);

}  // namespace weir::schema::json
