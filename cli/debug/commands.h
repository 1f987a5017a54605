// SPDX-License-Identifier: Apache-2.0
// The commands that ask each process for itself.
#pragma once

#include "cli/command/commands.h"

namespace weir::cli {

void AddDebugCommands(CLI::App& app, Invocation& invocation);
void AddVersionCommand(CLI::App& app, Invocation& invocation);
void AddLevelCommand(CLI::App* log_noun, Invocation& invocation);

}  // namespace weir::cli
