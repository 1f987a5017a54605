// SPDX-License-Identifier: Apache-2.0
// weir(1), in roff.
#pragma once

#include <string>
#include <string_view>

#include "cli/generate/command_tree.h"

namespace weir::cli {

std::string ManPage(const CommandTree& root, std::string_view version);

}  // namespace weir::cli
