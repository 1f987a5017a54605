// SPDX-License-Identifier: Apache-2.0
// The command that reads records.
#pragma once

#include "cli/command/commands.h"

namespace weir::cli {

void AddConsumeCommand(CLI::App& app, Invocation& invocation);

}  // namespace weir::cli
