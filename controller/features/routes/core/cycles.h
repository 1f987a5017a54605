// SPDX-License-Identifier: Apache-2.0
// Whether routes could copy a record back to a topic that it came from. Pure.
#pragma once

#include <optional>
#include <string>

#include "common/metadata/image.h"
#include "common/metadata/route.h"

namespace weir::decide {

// A shortest cycle that `added` would close, as "a -> b (route one) -> a (route two)". Patterns are
// ignored, and paused routes count. So do deleted topics, because routes follow topics by name.
std::optional<std::string> FindCycle(const metadata::Image& image, const metadata::Route& added);

}  // namespace weir::decide
