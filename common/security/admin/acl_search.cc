// SPDX-License-Identifier: Apache-2.0
#include "common/security/admin/acl_search.h"

namespace weir::security {

bool NamesOneResource(const AclFilter& filter) {
  return filter.resource_type && filter.resource_name && !filter.matches_by_resource;
}

std::vector<const Acl*> FindAcls(const State& state, const AclFilter& filter) {
  std::vector<const Acl*> found;
  if (!NamesOneResource(filter)) {
    for (const auto& [acl, unused] : state.acls) {
      if (filter.Matches(acl)) found.push_back(&acl);
    }
    return found;
  }
  for (const PatternType pattern : {PatternType::kLiteral, PatternType::kPrefixed}) {
    // Every stored ACL of the resource has a principal, so it sorts after this one.
    const Acl first{*filter.resource_type, pattern, *filter.resource_name};
    for (auto at = state.acls.LowerBound(first); at != state.acls.end(); ++at) {
      const Acl& acl = at->first;
      const bool is_same_resource = acl.resource_type == first.resource_type &&
                                    acl.pattern_type == pattern &&
                                    acl.resource_name == first.resource_name;
      if (!is_same_resource) break;
      if (filter.Matches(acl)) found.push_back(&acl);
    }
  }
  return found;
}

}  // namespace weir::security
