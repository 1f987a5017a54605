// SPDX-License-Identifier: Apache-2.0
// The service weir.admin.v1.Operations. What it is given outlives the methods. One strand.
#pragma once

#include <functional>

#include "controller/service/admin_calls.h"
#include "proto/node/session.pb.h"

namespace weir::service {

// A data folder as its node says it; null: it does not.
using DiskOf = std::function<const node::v1::Disk*(NodeId, const DirectoryId&)>;

host::Methods OperationMethods(const AdminCalls* calls);
host::Methods RebalanceMethods(const AdminCalls* calls, host::Host host, DiskOf disk_of);

}  // namespace weir::service
