// SPDX-License-Identifier: Apache-2.0
// Serves weir.admin.v1.Records at a node's client port, for every partition of the cluster. An
// access::Guard authorizes the calls. One strand.
#pragma once

#include "common/access/quota/client_quotas.h"
#include "storage/coordinator/peers.h"

namespace weir::record_service {

// Both outlive the methods. `shards` threads share the node's limit of concurrent reads.
host::Methods RecordsMethods(coordinator::Peers* peers, access::ClientQuotas* quotas,
                             size_t shards);

}  // namespace weir::record_service
