// SPDX-License-Identifier: Apache-2.0
// Gives {"a.b": 1, "a": {"c": 2}} the form {"a": {"b": 1, "c": 2}}. EventBridge joins the names
// along a path with dots, so it does not tell the two apart. Pure.
#pragma once

#include <cstddef>
#include <vector>

#include "common/pattern/json.h"

namespace weir::pattern {

// The value at `at` ends `values`. False, and nothing changes, if the result would have more than
// kJsonValuesMax values.
bool NestDottedNames(std::vector<JsonValue>& values, size_t at);

}  // namespace weir::pattern
