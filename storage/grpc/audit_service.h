// SPDX-License-Identifier: Apache-2.0
// weir.node.v1.Audit: appends the audit entries of any process to the audit topic. One strand.
#pragma once

#include <string>

#include "common/host/network.h"
#include "storage/broker/catalog.h"
#include "storage/broker/records.h"

namespace weir::grpc_edge {

// `topic`: this node's audit topic, or empty. The others outlive the methods.
host::Methods AuditMethods(broker::Records* records, const broker::Catalog* catalog,
                           std::string topic);

}  // namespace weir::grpc_edge
