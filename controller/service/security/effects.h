// SPDX-License-Identifier: Apache-2.0
// What the deletion of a user, a role or ACLs takes away.
#pragma once

#include "common/consent/plan.h"
#include "common/host/network.h"
#include "controller/service/admin_calls.h"

namespace weir::service {

// Each adds nothing for a command that the machine will refuse.
void PlanDeleteUser(const AdminCalls& calls, const host::Caller& caller,
                    const decide::Command& command, consent::Plan& plan);
void PlanDeleteRole(const AdminCalls& calls, const host::Caller& caller,
                    const decide::Command& command, consent::Plan& plan);
void PlanDeleteAcls(const AdminCalls& calls, const host::Caller& caller,
                    const decide::Command& command, consent::Plan& plan);

}  // namespace weir::service
