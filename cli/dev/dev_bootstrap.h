// SPDX-License-Identifier: Apache-2.0
// The steps that bring up a dev cluster, in the background or in the foreground.
#pragma once

#include <string>

#include "cli/dev/dev_start.h"

namespace weir::cli {

Result<DevState> PlanNew(const DevOptions& options, PortsAsked ports);

// Bootstraps the running controllers if they are new, and stores the addresses of those that have
// moved. Returns an exit code.
int BootstrapQuorum(const Common& common, const DevState& state);

// Until all nodes are active, or `seconds` have passed.
host::Task<int> WaitForNodes(Cluster& cluster, int nodes, int seconds,
                             std::string* cluster_id = nullptr);

}  // namespace weir::cli
