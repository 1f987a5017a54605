// SPDX-License-Identifier: Apache-2.0
// The regular expression of a `pattern` or `patternProperties` keyword. PCRE2 runs it, because RE2
// takes up to megabytes for a counted repetition. An NFA takes over a search that backtracks too
// much, and RE2 a pattern that PCRE2 rejects. One that both reject is kept, but cannot be applied.
// Pure.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/schema/json/limits.h"
#include "common/schema/json/validator/backtracker.h"

namespace re2 {
class RE2;
}

namespace weir::schema::json {

class Regex {
 public:
  // `source` outlives it.
  explicit Regex(std::string_view source);
  ~Regex();

  std::string_view source() const { return source_; }
  // Why it is not a regular expression in any dialect. Empty if it is one.
  const std::string& syntax_error() const { return syntax_error_; }
  // Why it cannot be applied. Empty if it can.
  const std::string& obstacle() const { return obstacle_; }
  // The most that it can grow to. If RE2 gave up on it, this is what RE2 was allowed to use.
  size_t memory_bytes() const { return memory_bytes_; }

  // Whether it matches anywhere in `text`. Nothing after an obstacle or beyond the budget.
  std::optional<bool> Search(std::string_view text, StepBudget& budget) const;

 private:
  std::string_view source_;
  TranslatedPattern pattern_;
  std::optional<Backtracker> backtracker_;
  // Only without a backtracker.
  std::unique_ptr<const re2::RE2> program_;
  std::string syntax_error_;
  std::string obstacle_;
  size_t memory_bytes_ = 0;
};

}  // namespace weir::schema::json
