// SPDX-License-Identifier: Apache-2.0
// Findings from what each process reports of its security. Pure.
#pragma once

#include "controller/service/findings.h"

namespace weir::service {

void FindSecurityProblems(const HealthFacts& facts, Findings& findings);

}  // namespace weir::service
