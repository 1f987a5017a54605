// SPDX-License-Identifier: Apache-2.0
// The ACLs of the topics that groups and transactions refer to. A guard checks the group or the
// transactional id of a request; which topics are involved, only the coordinator knows. One strand.
#pragma once

#include "common/access/authorization/access_control.h"
#include "common/host/network.h"

namespace weir::grpc_edge {

// `methods` are those that forward to the coordinators. Their responses lose the partitions of
// topics that the caller may not describe, and a SeekGroup that names no topic needs READ on all in
// which the group has offsets. `access` outlives them.
host::Methods WithTopicAcls(host::Methods methods, access::AccessControl* access);

}  // namespace weir::grpc_edge
