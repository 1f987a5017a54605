// SPDX-License-Identifier: Apache-2.0
// A client's regular expression, in RE2's syntax as Kafka takes it: matched in linear time. Pure.
#pragma once

#include <functional>
#include <string>

#include "common/base/error_code.h"

namespace weir::coordinator {

// Whether a whole name matches.
using Pattern = std::function<bool(const std::string& name)>;

// INVALID_REGULAR_EXPRESSION.
Answer<Pattern> PatternOf(const std::string& expression);

}  // namespace weir::coordinator
