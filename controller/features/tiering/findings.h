// SPDX-License-Identifier: Apache-2.0
// The findings about tiered storage, from the metadata and the storage nodes' reports. Pure.
#pragma once

#include "controller/service/findings.h"

namespace weir::service {

// A bucket that cannot be used makes the cluster unhealthy only if some topic is tiered.
void FindTieringProblems(const HealthFacts& facts, Findings& findings);

}  // namespace weir::service
