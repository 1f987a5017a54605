// SPDX-License-Identifier: Apache-2.0
// The command that looks at a machine before a service starts there.
#pragma once

#include "cli/command/commands.h"

namespace weir::cli {

void AddCheckCommand(CLI::App& app, Invocation& invocation);

}  // namespace weir::cli
