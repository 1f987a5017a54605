// SPDX-License-Identifier: Apache-2.0
// The cluster settings of `weir dev run`. As in Kafka, a value that was set while the cluster ran
// takes precedence over them, so that a restart cannot undo a longer retention.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "cli/command/cluster.h"

namespace weir::cli {

// In a cluster that has data, a change that deletes some waits until the start has succeeded, and a
// manifest has made its exceptions.
enum class SettingsPhase : uint8_t { kNewCluster, kKeeping, kDeleting };

// Of several names for one setting, its own wins, and then that in the smallest unit.
std::map<std::string, std::string> WithoutAliases(std::map<std::string, std::string> settings);

// It notes in `folder` which values are its own. `defaults` replace no stored value.
host::Task<int> ApplyStartupSettings(Cluster& cluster, std::string folder,
                                     std::map<std::string, std::string> settings,
                                     std::map<std::string, std::string> defaults,
                                     SettingsPhase phase);

}  // namespace weir::cli
