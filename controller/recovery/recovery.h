// SPDX-License-Identifier: Apache-2.0
// The two steps of a recovery that touch the world; between them stands the plan, and consent.
// `host` has the survivor's data folder as its disk, and `log` is the one that lies there.
#pragma once

#include <optional>
#include <vector>

#include "common/host/host.h"
#include "common/host/task.h"
#include "controller/quorum/quorum_log.h"
#include "controller/recovery/plan.h"

namespace weir::recovery {

// The controller that an empty directory becomes if no other is left.
struct NewController {
  ControllerId id;
  host::Endpoint endpoint;
};

// Loads the log, and asks `nodes` and all processes that the metadata names. Changes nothing.
// Fails if a process rejects the credentials: it may know more, or be a controller that still runs.
// Controllers are called over `to_controllers`, if that is given.
host::Task<Result<Evidence>> GatherEvidence(host::Host host, quorum::QuorumLog& log,
                                            std::vector<host::Endpoint> nodes,
                                            host::Network* to_controllers = nullptr,
                                            std::optional<NewController> newcomer = std::nullopt);

// Broken off, it leaves a folder that votes nowhere, and can be recovered again.
host::Task<Result<void>> CarryOut(host::Host host, quorum::QuorumLog& log, Plan plan);

}  // namespace weir::recovery
