// SPDX-License-Identifier: Apache-2.0
// Translates a regular expression from ECMA-262, the dialect of JSON Schema, into what PCRE2 and
// RE2 read alike. As with the flag "u", it matches code points. Syntax errors are left for them to
// find. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace weir::schema::json {

struct TranslatedPattern {
  std::string expression;
  // What neither can do. If it is not empty, `expression` is of no use.
  std::string obstacle;
  // As in kPatternWidthMax. It bounds the states that a search tracks at once.
  int64_t width = 0;
  size_t property_count = 0;
  // It has lookaround or backreferences, or is too large for RE2.
  bool needs_backtracking = false;
  bool has_backreferences = false;
  // The highest lower bound of a repetition.
  size_t repetitions_min = 0;
};

TranslatedPattern TranslateEcmaPattern(std::string_view source);

}  // namespace weir::schema::json
