// SPDX-License-Identifier: Apache-2.0
// What the changes of topics and settings put at risk, as far as the metadata tells. The node that
// forwards the call adds the figures (storage/features/consent).
#pragma once

#include "common/consent/plan.h"
#include "common/host/network.h"
#include "controller/service/admin_calls.h"

namespace weir::service {

// Each adds nothing for a command that the machine will refuse.
void PlanDeleteTopic(const AdminCalls& calls, const host::Caller& caller,
                     const decide::Command& command, consent::Plan& plan);
void PlanAddPartitions(const AdminCalls& calls, const host::Caller& caller,
                       const decide::Command& command, consent::Plan& plan);
void PlanUpdateConfigs(const AdminCalls& calls, const host::Caller& caller,
                       const decide::Command& command, consent::Plan& plan);

}  // namespace weir::service
