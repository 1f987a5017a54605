// SPDX-License-Identifier: Apache-2.0
// The commands about a cluster as a whole.
#pragma once

#include "cli/command/commands.h"

namespace weir::cli {

void AddClusterCommands(CLI::App& app, Invocation& invocation);
void AddConfigCommands(CLI::App& app, Invocation& invocation);
void AddFeatureCommands(CLI::App& app, Invocation& invocation);
void AddProfileCommands(CLI::App& app, Invocation& invocation);
void AddConfigureCommand(CLI::App* topic_noun, Invocation& invocation);
void AddUpgradeCommand(CLI::App* cluster_noun, Invocation& invocation);
void AddRestoreCommand(CLI::App* cluster_noun, Invocation& invocation);
void AddListenersCommand(CLI::App* cluster_noun, Invocation& invocation);

}  // namespace weir::cli
