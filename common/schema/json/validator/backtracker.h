// SPDX-License-Identifier: Apache-2.0
// A pattern on PCRE2, whose programs are small and have lookaround. Its searches can take
// exponential time, so it counts their steps. Any thread may search. Pure.
#pragma once

#include <cstddef>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/schema/json/limits.h"
#include "common/schema/json/validator/ecma_pattern.h"

struct pcre2_real_code_8;

namespace weir::schema::json {

class Backtracker {
 public:
  static std::expected<Backtracker, std::string> Compile(const TranslatedPattern& pattern);

  size_t memory_bytes() const;
  // Nothing beyond the budget, or if the search needs too much memory.
  std::optional<bool> Search(std::string_view text, StepBudget& budget) const;

 private:
  std::shared_ptr<pcre2_real_code_8> code_;
  // How many characters one item of the pattern can read before it fails.
  size_t reach_ = 0;
};

}  // namespace weir::schema::json
