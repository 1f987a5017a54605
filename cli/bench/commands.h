// SPDX-License-Identifier: Apache-2.0
// The commands that measure a cluster.
#pragma once

#include "cli/command/commands.h"

namespace weir::cli {

void AddBenchCommands(CLI::App& app, Invocation& invocation);

}  // namespace weir::cli
