// SPDX-License-Identifier: Apache-2.0
// The commands of tiered storage.
#pragma once

#include "cli/command/commands.h"

namespace weir::cli {

// `weir bucket`.
void AddDiscardBackupsCommand(CLI::App* bucket_noun, Invocation& invocation);
void AddBucketCommands(CLI::App& app, Invocation& invocation);
void AddTopicRestoreCommand(CLI::App* topic_noun, Invocation& invocation);
// `weir check bucket`.
host::Task<int> CheckBucket(Cluster& cluster, Common common);

}  // namespace weir::cli
