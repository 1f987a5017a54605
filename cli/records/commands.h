// SPDX-License-Identifier: Apache-2.0
// The commands that write, read and delete records.
#pragma once

#include <string>

#include "cli/command/cluster.h"
#include "cli/command/commands.h"

namespace weir::cli {

void AddProduceCommand(CLI::App& app, Invocation& invocation);
void AddVerifyCommand(CLI::App& app, Invocation& invocation);
void AddRecordsCommands(CLI::App& app, Invocation& invocation);
void AddTrimCommand(CLI::App* topic_noun, Invocation& invocation);
void AddOffsetsCommand(CLI::App* topic_noun, Invocation& invocation);

}  // namespace weir::cli
