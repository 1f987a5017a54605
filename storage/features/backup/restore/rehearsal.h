// SPDX-License-Identifier: Apache-2.0
// Tries a new backup with the code that would restore it. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.h"

namespace weir::tier {

// Decodes the backup, plans its restore, and applies the plan's metadata to an empty cluster.
// Returns the names of the topics that would come back empty or short.
Result<std::vector<std::string>> RehearseRestore(std::string_view encoded);

}  // namespace weir::tier
