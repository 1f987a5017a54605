// SPDX-License-Identifier: Apache-2.0
// Measures JSON before a parser builds its tree, in which two bytes of text can take a hundred.
#pragma once

#include <cstddef>
#include <string_view>

#include "common/base/error.h"

namespace weir::input {

struct JsonLimits {
  size_t values_max = 0;
  size_t depth_max = 0;
  // Of one object. A tree that keeps their order searches them one by one.
  size_t members_max = 0;
};

// All are above what the cluster accepts in the patterns of a route.
inline constexpr JsonLimits kRuleJson{250'000, 100, 10'000};

// An error completes a sentence about the text, as in "is nested too deeply". It does not check the
// syntax.
Result<void> CheckJsonSize(std::string_view text, JsonLimits limits);

}  // namespace weir::input
