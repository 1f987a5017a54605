// SPDX-License-Identifier: Apache-2.0
// Records the gRPC calls that change something in the audit log, with their outcome. One strand.
#pragma once

#include <google/protobuf/message.h>

#include <string>

#include "common/access/audit/audit_log.h"
#include "common/host/network.h"

namespace weir::access {

// api::IsAuditedChange says which methods those are. Dry runs, and calls that are redirected to the
// active controller, are not recorded. To be placed behind a Guard. `audit` outlives the methods.
host::Methods WithChangeAudit(host::Methods methods, AuditLog& audit);

// One line of bounded length, without secrets and without fields that this version does not know.
std::string AuditTextOf(const google::protobuf::Message& request);

}  // namespace weir::access
