// SPDX-License-Identifier: Apache-2.0
// Adds and removes replicas, so that a partition stays spread over racks, and its topic over nodes.
// Pure.
#pragma once

#include <cstddef>
#include <map>

#include "controller/balance/layout.h"

namespace weir::balance {

// No first replica changes. A partition stays as it is if too few nodes have the space for it.
void SetReplicationFactors(Layout& layout, const std::map<TopicId, size_t>& factors);

}  // namespace weir::balance
