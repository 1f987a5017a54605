// SPDX-License-Identifier: Apache-2.0
// Reads a source's ACLs. On the client's strand.
#pragma once

#include "storage/features/mirroring/source/core/responses.h"
#include "storage/kafka/client/client.h"

namespace weir::mirror {

// CLUSTER_AUTHORIZATION_FAILED: the login lacks DESCRIBE on the cluster. It always waits.
host::Task<Answer<SourceAcls>> ReadSourceAcls(kafka::client::Client client);

}  // namespace weir::mirror
