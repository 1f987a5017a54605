// SPDX-License-Identifier: Apache-2.0
// The decision about users, ACLs, roles, quotas and delegation tokens. Pure.
#pragma once

#include "controller/decide/decisions.h"

namespace weir::decide {

// A change is made whole, or not at all.
Decision Decide(const metadata::Image& tip, const ChangeSecurity& command, Now now);

}  // namespace weir::decide
