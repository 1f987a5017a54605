// SPDX-License-Identifier: Apache-2.0
// The commands that write files for other programs.
#pragma once

#include "cli/command/commands.h"

namespace weir::cli {

void AddGenerateCommands(CLI::App& app, Invocation& invocation);
void AddMonitoringCommands(CLI::App* generate_noun, Invocation& invocation);

}  // namespace weir::cli
