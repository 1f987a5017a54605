// SPDX-License-Identifier: Apache-2.0
// Sends the changes of a plan to the cluster, and notes in each what became of it.
#pragma once

#include "cli/command/cluster.h"
#include "cli/manifest/plan/change.h"

namespace weir::cli::manifest {

// Changes nothing, notes each change's effect, and returns every refusal.
host::Task<Diagnostics> Validate(Cluster& cluster, Changes& changes);

// Stage by stage. It stops at the first failure, and returns those of the calls under way. It
// asks again about a change that would do more than Validate has found.
host::Task<Diagnostics> Execute(Cluster& cluster, Common common, Changes& changes);

}  // namespace weir::cli::manifest
