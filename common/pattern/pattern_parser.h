// SPDX-License-Identifier: Apache-2.0
// The syntax of event patterns (docs/reference/event-patterns.md). Pure.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "common/pattern/pattern.h"
#include "common/pattern/version.h"

namespace weir::pattern {

// The error names the JSON path, and says what would be right.
std::expected<Pattern, std::string> ParsePattern(std::string_view text,
                                                 Version version = Version::kEventBridge);

}  // namespace weir::pattern
