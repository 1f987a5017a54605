// SPDX-License-Identifier: Apache-2.0
// The findings about schemas, from the storage nodes' reports. Pure.
#pragma once

#include "controller/service/findings.h"

namespace weir::service {

// "schema_registry_unavailable", "schema_registry_full" and "schema_validation_incomplete".
void FindSchemaRegistryProblems(const HealthFacts& facts, Findings& findings);

}  // namespace weir::service
