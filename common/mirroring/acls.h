// SPDX-License-Identifier: Apache-2.0
// What an ACL applies to. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include <optional>
#include "common/security/acl.h"

namespace weir::mirror {

// The role that is its principal, without "Role:".
std::optional<std::string> RoleOf(const security::Acl& acl);

// One literal ACL for each of `topics` that `acl` applies to.
std::vector<security::Acl> AclsByName(const security::Acl& acl,
                                      const std::set<std::string>& topics);

}  // namespace weir::mirror
