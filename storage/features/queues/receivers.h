// SPDX-License-Identifier: Apache-2.0
// ReceiveRecords and AcknowledgeRecords at the client's node, which calls the partitions' leaders
// and keeps nothing between calls. One strand.
#pragma once

#include "common/host/network.h"
#include "storage/features/search/gateway.h"

namespace weir::queues {

// The gateway's limit bounds the concurrent receives.
host::Methods ReceiverMethods(const record_service::Gateway& gateway);

}  // namespace weir::queues
