// SPDX-License-Identifier: Apache-2.0
// The commands that manage users, ACLs, roles and quotas.
#pragma once

#include "cli/command/commands.h"

namespace weir::cli {

void AddUserCommands(CLI::App& app, Invocation& invocation);
void AddAclCommands(CLI::App& app, Invocation& invocation);
void AddRoleCommands(CLI::App& app, Invocation& invocation);
void AddQuotaCommands(CLI::App& app, Invocation& invocation);

}  // namespace weir::cli
