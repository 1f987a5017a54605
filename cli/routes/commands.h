// SPDX-License-Identifier: Apache-2.0
// `weir route`.
#pragma once

#include "cli/command/commands.h"

namespace weir::cli {

void AddRouteCommands(CLI::App& app, Invocation& invocation);

}  // namespace weir::cli
