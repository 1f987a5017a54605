// SPDX-License-Identifier: Apache-2.0
// One step of a member towards its target (KIP-848): it gives up before it takes, and takes only
// what nobody holds. Pure.
#pragma once

#include <optional>

#include "storage/coordinator/group/state.h"

namespace weir::coordinator::group {

// `owned`: what the member says that it has; nothing: all that it was given.
Assignment Reconcile(const Consumers& group, const MemberId& member,
                     const std::optional<Partitions>& owned);

// Each member has its target, and that is of the group's epoch.
bool IsReconciled(const Consumers& group);

}  // namespace weir::coordinator::group
