// SPDX-License-Identifier: Apache-2.0
// Moves one member a step towards its target. A task becomes active only after its previous owner
// has revoked it, and enters a process only after the process's other threads have. Pure.
#pragma once

#include <optional>

#include "storage/coordinator/streams/state.h"

namespace weir::coordinator::streams {

// `owned` is what the member says that it runs. If it does not say, it has revoked nothing.
Assignment Reconcile(const GroupState& group, const MemberId& member,
                     const std::optional<Tasks>& owned);

// In Kafka's words: "Empty", "NotReady", "Assigning", "Reconciling" or "Stable".
const char* StateNameOf(const GroupState& group);

}  // namespace weir::coordinator::streams
