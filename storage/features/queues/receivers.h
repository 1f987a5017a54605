// SPDX-License-Identifier: Apache-2.0
// ReceiveRecords and AcknowledgeRecords at the client's node, which calls the partitions' leaders
// and keeps nothing between calls. One strand.
#pragma once

#include "common/host/network.h"
#include "storage/internal_client/internal_client.h"

namespace weir::queues {

// The client's limit bounds the concurrent receives.
host::Methods ReceiverMethods(const storage::InternalClient& client);

}  // namespace weir::queues
