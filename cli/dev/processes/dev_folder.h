// SPDX-License-Identifier: Apache-2.0
// The directory of a dev cluster: creating it, and finding it from below.
#pragma once

#include <string>

#include "common/base/error.h"

namespace weir::cli {

inline constexpr char kDevFolder[] = ".weir";

// Also hides it from git, unless it is a directory with other files that the user has named.
Result<void> CreateDevFolder(const std::string& folder);

// kDevFolder, or else the absolute path of this user's nearest one in a parent directory.
std::string NearestDevFolder();

}  // namespace weir::cli
