// SPDX-License-Identifier: Apache-2.0
// The findings about queues, from the storage nodes' reports. Pure.
#pragma once

#include "controller/service/findings.h"

namespace weir::service {

// "dead_letters_held" and "queue_stalled".
void FindStalledQueues(const HealthFacts& facts, Findings& findings);

}  // namespace weir::service
