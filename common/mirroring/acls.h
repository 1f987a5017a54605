// SPDX-License-Identifier: Apache-2.0
// Narrows an ACL to some topics. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "common/security/acl.h"

namespace weir::mirror {

// One literal ACL for each of `topics` that `acl` applies to.
std::vector<security::Acl> AclsByName(const security::Acl& acl,
                                      const std::set<std::string>& topics);

}  // namespace weir::mirror
