// SPDX-License-Identifier: Apache-2.0
// What elections and moves of replicas destroy, and what holds up a drain.
#pragma once

#include "common/consent/plan.h"
#include "common/host/network.h"
#include "controller/service/admin_calls.h"

namespace weir::service {

// Each adds nothing for a command that the machine will refuse.
void PlanElectLeaders(const AdminCalls& calls, const host::Caller& caller,
                      const decide::Command& command, consent::Plan& plan);
void PlanReassign(const AdminCalls& calls, const host::Caller& caller,
                  const decide::Command& command, consent::Plan& plan);
void PlanDrainNode(const AdminCalls& calls, const host::Caller& caller,
                   const decide::Command& command, consent::Plan& plan);

}  // namespace weir::service
