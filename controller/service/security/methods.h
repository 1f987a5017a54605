// SPDX-License-Identifier: Apache-2.0
// The services of proto/admin/security.proto and proto/node/delegation_tokens.proto. Callers are
// authorized before these methods run. What they are given outlives the methods. One strand.
#pragma once

#include "controller/service/admin_calls.h"

namespace weir::service {

host::Methods UserMethods(const AdminCalls* calls, host::Host host);
host::Methods AclMethods(const AdminCalls* calls);
host::Methods RoleMethods(const AdminCalls* calls);
host::Methods QuotaMethods(const AdminCalls* calls);
host::Methods DelegationTokenMethods(const AdminCalls* calls);

}  // namespace weir::service
