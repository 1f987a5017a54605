// SPDX-License-Identifier: Apache-2.0
// The commands about where replicas and leaders are.
#pragma once

#include "cli/command/commands.h"

namespace weir::cli {

void AddNodeCommands(CLI::App& app, Invocation& invocation);
void AddPartitionCommands(CLI::App& app, Invocation& invocation);
void AddOperationCommands(CLI::App& app, Invocation& invocation);
void AddRebalanceCommand(CLI::App& noun, Invocation& invocation);
void AddSetReplicasCommand(CLI::App& noun, Invocation& invocation);

// All but the last; `app` has the noun "cluster" already.
inline void AddPlacementCommands(CLI::App& app, Invocation& invocation) {
  AddNodeCommands(app, invocation);
  AddPartitionCommands(app, invocation);
  AddOperationCommands(app, invocation);
  AddRebalanceCommand(*app.get_subcommand("cluster"), invocation);
}

}  // namespace weir::cli
