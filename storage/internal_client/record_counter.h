// SPDX-License-Identifier: Apache-2.0
// Counts the records between two offsets of a partition that this node leads, by reading the
// headers of their batches. It reads little, and takes each offset that it has not read for a
// record, so a result is exact or an upper bound. One strand.
#pragma once

#include "common/host/host.h"
#include "storage/internal_client/leader_records.h"

namespace weir::storage {

// weir.node.v1.Coordination/CountRecords. `records` and all of `host` outlive the methods.
host::Methods RecordCounterMethods(host::Host host, broker::Records* records);

}  // namespace weir::storage
