// SPDX-License-Identifier: Apache-2.0
// Matches as EventBridge does. It tests the fields of a pattern in the order of their dotted paths.
// A value that matches selects the array elements that it is in, and later tests see only those
// elements of these arrays. So {"exists": false} must hold for all elements of an array, unless an
// earlier field has selected one. Pure.
#pragma once

#include "common/pattern/pattern.h"

namespace weir::pattern {

// If not, Pattern::Matches has the same result, and is faster.
bool NeedsOrderedMatch(const Pattern& pattern);

bool MatchesInOrder(const Pattern& pattern, const JsonValue& event, StepBudget& budget);

}  // namespace weir::pattern
