// SPDX-License-Identifier: Apache-2.0
// The cluster settings of `weir dev run`. As in Kafka, a value that was set while the cluster ran
// takes precedence over them, so that a restart cannot undo a longer retention.
#pragma once

#include <map>
#include <string>

#include "cli/command/cluster.h"

namespace weir::cli {

// It notes in `folder` which values are its own. `defaults` replace no stored value.
host::Task<int> ApplyStartupSettings(Cluster& cluster, std::string folder,
                                     std::map<std::string, std::string> settings,
                                     std::map<std::string, std::string> defaults);

}  // namespace weir::cli
