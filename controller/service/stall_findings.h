// SPDX-License-Identifier: Apache-2.0
// The findings that say that work does not get done, whatever the cause. Each needs seconds without
// any progress, so a long queue that moves raises none. Pure.
#pragma once

#include "controller/service/findings.h"

namespace weir::service {

bool IsMetadataStalled(const HealthFacts& facts);
// "metadata_stalled".
void FindStalledMetadata(const HealthFacts& facts, Findings& findings);
// "partitions_stalled".
void FindStalledPartitions(const HealthFacts& facts, Findings& findings);

}  // namespace weir::service
