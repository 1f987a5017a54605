// SPDX-License-Identifier: Apache-2.0
// Recovers the quorum of a simulated cluster, as its operator would.
#pragma once

#include <string>

#include "tests/cluster/cluster.h"

namespace weir::cluster {

// As `weir quorum recover` on the directory of a controller that is down, which is then started.
// Returns why that failed, or nothing.
std::string RecoverQuorumOn(Cluster& cluster, const std::string& controller);

}  // namespace weir::cluster
