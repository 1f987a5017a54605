// SPDX-License-Identifier: Apache-2.0
// The commands about what clients make: topics, groups, transactions.
#pragma once

#include "cli/command/commands.h"

namespace weir::cli {

void AddTopicCommands(CLI::App& app, Invocation& invocation);
void AddGroupCommands(CLI::App& app, Invocation& invocation);
void AddTransactionCommands(CLI::App& app, Invocation& invocation);

}  // namespace weir::cli
