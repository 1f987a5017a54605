// SPDX-License-Identifier: Apache-2.0
// Scripts by which shells complete commands, flags and their choices. They never run `weir`.
#pragma once

#include <string>

#include "cli/generate/command_tree.h"

namespace weir::cli {

std::string BashCompletion(const CommandTree& root);
std::string ZshCompletion(const CommandTree& root);
std::string FishCompletion(const CommandTree& root);

}  // namespace weir::cli
