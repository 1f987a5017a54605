// SPDX-License-Identifier: Apache-2.0
// The commands about a cluster on this machine.
#pragma once

#include "cli/command/commands.h"

namespace weir::cli {

void AddDevCommands(CLI::App& app, Invocation& invocation);

}  // namespace weir::cli
