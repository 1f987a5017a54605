// SPDX-License-Identifier: Apache-2.0
// Keeps this cluster's open transactions from committing what a failback removes.
#pragma once

#include <set>
#include <string>

#include "storage/features/mirroring/link/link.h"

namespace weir::mirror {

// Aborts those that write to the `held` topics, and waits for those that may commit offsets in
// them. POLICY_VIOLATION: one of the latter does not end.
host::Task<Answer<void>> EndOpenTransactions(const storage::ShardCore* core,
                                             std::set<std::string> held);

}  // namespace weir::mirror
