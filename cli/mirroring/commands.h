// SPDX-License-Identifier: Apache-2.0
// `weir mirror`.
#pragma once

#include "cli/command/commands.h"

namespace weir::cli {

void AddMirrorCommands(CLI::App& app, Invocation& invocation);
// Its verbs verify, promote, failover and failback.
void AddCutoverCommands(CLI::App* noun, Invocation& invocation);

}  // namespace weir::cli
