// SPDX-License-Identifier: Apache-2.0
// The routes and queues that the deletion of a topic would affect.
#pragma once

#include <set>
#include <string>

#include "cli/command/cluster.h"

namespace weir::cli {

// Of those that the caller may describe.
host::Task<void> WarnOfDependents(Cluster& cluster, std::set<std::string> topics);

}  // namespace weir::cli
