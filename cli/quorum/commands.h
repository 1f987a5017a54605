// SPDX-License-Identifier: Apache-2.0
// The commands about the controllers and their log.
#pragma once

#include "cli/command/commands.h"

namespace weir::cli {

void AddQuorumCommands(CLI::App& app, Invocation& invocation);
void AddInspectCommands(CLI::App& app, Invocation& invocation);

}  // namespace weir::cli
