// SPDX-License-Identifier: Apache-2.0
// The commands for queues, which are share groups.
#pragma once

#include "cli/command/commands.h"

namespace weir::cli {

void AddQueueCommands(CLI::App& app, Invocation& invocation);
void AddLifecycleCommands(CLI::App* noun, Invocation& invocation);
void AddReceiveCommand(CLI::App* queue_noun, Invocation& invocation);

}  // namespace weir::cli
