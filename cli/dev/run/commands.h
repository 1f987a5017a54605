// SPDX-License-Identifier: Apache-2.0
// The command that runs a development cluster in the foreground.
#pragma once

#include "cli/command/commands.h"

namespace weir::cli {

void AddRunCommand(CLI::App* dev_noun, Invocation& invocation);

}  // namespace weir::cli
