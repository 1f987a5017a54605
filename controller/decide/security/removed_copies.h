// SPDX-License-Identifier: Apache-2.0
// Makes mirrors forget the ACLs, role members and quota values that an operator has removed. An
// equal one that is created later is then this cluster's own, even if the mirror is paused.
// Between clusters that mirror each other, a removed original is not copied back. Pure.
#pragma once

#include "common/security/state.h"
#include "controller/decide/draft.h"

namespace weir::decide {

// A mirror whose record does not fit into the entry forgets them in its next round.
void ForgetRemovedCopies(const security::State& before, Draft& draft);

}  // namespace weir::decide
