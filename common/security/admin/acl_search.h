// SPDX-License-Identifier: Apache-2.0
// Finds the stored ACLs that match a filter. Pure.
#pragma once

#include <vector>

#include "common/security/acl.h"
#include "common/security/state.h"

namespace weir::security {

// If so, FindAcls reads only that resource's ACLs; otherwise it reads all.
bool NamesOneResource(const AclFilter& filter);

// In the order of State::acls, into which they point.
std::vector<const Acl*> FindAcls(const State& state, const AclFilter& filter);

}  // namespace weir::security
