// SPDX-License-Identifier: Apache-2.0
// Searches without backtracking, by simulating a Thompson NFA. Unlike RE2 it has lookaround, and
// counts the steps that it really takes. Its time is linear in the text's length. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "common/schema/json/limits.h"
#include "common/schema/json/validator/ecma_pattern.h"

namespace weir::schema::json {

// Whether the pattern matches anywhere in `text`. Nothing beyond the budget, if ParsePatternTree
// rejects the pattern, or if its repetitions need too many states.
std::optional<bool> SearchWithNfa(const TranslatedPattern& pattern, std::string_view text,
                                  StepBudget& budget);

}  // namespace weir::schema::json
