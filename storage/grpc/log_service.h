// SPDX-License-Identifier: Apache-2.0
// The gRPC edge of records: weir.log.v1.Log in domain words. It translates, and never decides.
#pragma once

#include "common/access/authorization/access_control.h"
#include "common/access/quota/client_quotas.h"
#include "common/host/host.h"
#include "common/host/network.h"
#include "storage/broker/catalog.h"
#include "storage/broker/producer_ids.h"
#include "storage/broker/records.h"

namespace weir::grpc_edge {

// All outlive the methods. One strand. An access::Guard authorizes their calls, except for the
// topics of Locate and the messages of AppendStream, which have an error code each.
struct LogService {
  broker::Records* records;
  broker::Catalog* catalog;
  access::AccessControl* access = nullptr;
  // For the streams; WithQuotas throttles the unary methods.
  access::ClientQuotas* quotas = nullptr;
  const host::Host* host = nullptr;
};

// All but what the node as a whole answers.
host::Methods LogMethods(LogService service);
// That: identities for producers. `ids` outlives it.
host::Methods ProducerMethods(broker::ProducerIds* ids);

}  // namespace weir::grpc_edge
