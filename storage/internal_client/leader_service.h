// SPDX-License-Identifier: Apache-2.0
// The leader's side of InternalClient and TimestampLookup, at a shard's internal port. One strand.
#pragma once

#include "common/host/network.h"
#include "storage/internal_client/leader_records.h"

namespace weir::storage {

host::Methods InternalClientMethods(const LeaderRecords& leader);

}  // namespace weir::storage
