// SPDX-License-Identifier: Apache-2.0
#include "common/mirroring/acls.h"
#include "common/security/identity.h"

namespace weir::mirror {

std::optional<std::string> RoleOf(const security::Acl& acl) {
  if (!acl.principal.starts_with(security::kRolePrefix)) return std::nullopt;
  return acl.principal.substr(security::kRolePrefix.size());
}

std::vector<security::Acl> AclsByName(const security::Acl& acl,
                                      const std::set<std::string>& topics) {
  std::vector<security::Acl> named;
  if (acl.resource_type != security::ResourceType::kTopic) return named;
  const bool is_literal = acl.pattern_type == security::PatternType::kLiteral;
  const bool is_wildcard = is_literal && acl.resource_name == security::kWildcard;
  const std::string stem = is_wildcard ? "" : acl.resource_name;
  for (auto at = topics.lower_bound(stem); at != topics.end() && at->starts_with(stem); ++at) {
    if (is_literal && !is_wildcard && *at != stem) break;
    named.push_back(acl);
    named.back().pattern_type = security::PatternType::kLiteral;
    named.back().resource_name = *at;
  }
  return named;
}

}  // namespace weir::mirror
