// SPDX-License-Identifier: Apache-2.0
// Findings about disks that hang, are slow or are busy, and about nodes that their peers cannot
// reach. Each has the measurements behind it, and what the controller has done. Pure.
#pragma once

#include <string>

#include "controller/decide/degradation.h"
#include "controller/service/findings.h"

namespace weir::service {

// `path` is the directory's, or empty if it is not known.
std::string DescribeDiagnosis(const decide::Diagnosis& diagnosis, const std::string& path);

void FindHalfFailures(const HealthFacts& facts, Findings& findings);

}  // namespace weir::service
