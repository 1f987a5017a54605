// SPDX-License-Identifier: Apache-2.0
// The programs that `weir dev` starts: where they are, and which flags they have.
#pragma once

#include <string>
#include <vector>

#include "common/base/error.h"

namespace weir::cli {

// "controller" or "storage", as installed (weir-storage) or as built. Without `folder`: beside this
// program, else on the PATH.
Result<std::string> FindService(const std::string& name, const std::string& folder);

// The names of all flags of a service.
std::vector<std::string> FlagsOf(const std::string& program);

// Ours without WEIR_*, which are flags to a service, and meant for another one. Ends with null.
std::vector<char*> ServiceEnvironment();

}  // namespace weir::cli
