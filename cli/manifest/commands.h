// SPDX-License-Identifier: Apache-2.0
// The commands that write a cluster's configuration to a manifest, and apply one.
#pragma once

#include "cli/command/commands.h"

namespace weir::cli {

void AddExportCommand(CLI::App& app, Invocation& invocation);
void AddApplyCommand(CLI::App& app, Invocation& invocation);

// As `weir apply -f`, without pruning. Returns an exit code.
int ApplyManifests(const Common& common, const Destination& destination,
                   const std::vector<std::string>& paths);

}  // namespace weir::cli
