// SPDX-License-Identifier: Apache-2.0
// The findings about mirroring, from the storage nodes' reports. Pure.
#pragma once

#include "controller/service/findings.h"

namespace weir::service {

// "mirror_stuck", "mirror_not_copied" and "mirror_source_written".
void FindMirrorProblems(const HealthFacts& facts, Findings& findings);

}  // namespace weir::service
