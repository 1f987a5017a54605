// SPDX-License-Identifier: Apache-2.0
#include "common/security/acl_index.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"

namespace weir::security {
namespace {

template <class Trees>
auto& TreeOf(Trees& trees, ResourceType type) {
  return trees.at(static_cast<size_t>(type) - static_cast<size_t>(ResourceType::kTopic));
}

template <class Trees>
bool AreEmpty(const Trees& trees) {
  return std::ranges::all_of(trees, [](const auto& tree) { return tree.empty(); });
}

// Calls change(T&) for what belongs to the ACL's pattern.
template <class Trees, class Change>
void UpdatePattern(Trees& trees, const Acl& acl, const Change& change) {
  const bool is_literal = acl.pattern_type == PatternType::kLiteral;
  const bool is_wildcard = is_literal && acl.resource_name == kWildcard;
  const std::string_view name = is_wildcard ? std::string_view() : acl.resource_name;
  TreeOf(trees, acl.resource_type).Update(name, [&](auto& patterns) {
    change(is_literal && !is_wildcard ? patterns.literal : patterns.prefixed);
  });
}

// Calls visit(const T&) for each pattern that applies.
template <class Trees, class Visit>
void ForEachPatternOf(const Trees& trees, Resource resource, PatternType type, const Visit& visit) {
  const auto visit_both = [&](const auto& patterns, bool is_whole_name) {
    visit(patterns.prefixed);
    if (is_whole_name && type == PatternType::kLiteral) visit(patterns.literal);
  };
  TreeOf(trees, resource.type).ForEachPrefixOf(resource.name, visit_both);
}

// A host that does not parse is never stored. If it were, it would match no client.
HostPattern KeyOf(const Acl& acl) {
  return HostPattern::Parse(acl.host).value_or(
      HostPattern{.kind = HostPattern::Kind::kName, .name = acl.host});
}

// Calls visit(const Acl&) for each ACL that applies to `host`: those for every host, and then the
// networks around it, with one lookup for each prefix length that is in use.
template <class ByHost, class Visit>
void ForEachAclOf(const ByHost& acls, const HostPattern& host, const Visit& visit) {
  auto at = acls.begin();
  for (; at != acls.end() && at->first.kind == HostPattern::Kind::kAny; ++at) visit(*at->second);
  if (at == acls.end() || host.kind == HostPattern::Kind::kAny) return;
  at = acls.lower_bound({host.kind});
  while (at != acls.end() && at->first.kind == host.kind) {
    const uint8_t bits = at->first.prefix_bits;
    if (bits > host.prefix_bits) return;
    const HostPattern network = host.Network(bits);
    for (at = acls.lower_bound(network); at != acls.end() && at->first == network; ++at) {
      visit(*at->second);
    }
    at = acls.lower_bound({host.kind, static_cast<uint8_t>(bits + 1)});
  }
}

bool Names(const Acl& acl, Operation operation) {
  return acl.operation == operation || acl.operation == Operation::kAll;
}

bool Implies(Operation granted, Operation wanted) {
  using enum Operation;
  if (wanted == kDescribeConfigs) return granted == kAlterConfigs;
  return wanted == kDescribe &&
         (granted == kRead || granted == kWrite || granted == kDelete || granted == kAlter);
}

}  // namespace

void AclIndex::Add(const Acl& acl) {
  UpdatePattern(by_principal_[acl.principal], acl, [&](ByHost& acls) {
    auto copy = std::make_unique<const Acl>(acl);
    const HostPattern host = KeyOf(*copy);
    // In the order of the ACLs, so that the deciding rule does not depend on their history.
    auto [at, end] = acls.equal_range(host);
    while (at != end && *at->second < acl) ++at;
    acls.emplace_hint(at, host, std::move(copy));
  });
  UpdatePattern(counts_, acl, [](size_t& count) { ++count; });
}

void AclIndex::Remove(const Acl& acl) {
  const auto principal = by_principal_.find(acl.principal);
  if (PLANTED_BUG("acl: removing an ACL drops a DENY beside it")) {
    if (principal == by_principal_.end()) return;
    UpdatePattern(principal->second, acl, [&](ByHost& acls) {
      std::erase_if(acls, [&](const auto& each) {
        return *each.second == acl || each.second->permission == Permission::kDeny;
      });
    });
    return;
  }
  CHECK(principal != by_principal_.end());
  UpdatePattern(principal->second, acl, [&](ByHost& acls) {
    const auto [first, end] = acls.equal_range(KeyOf(acl));
    const auto at = std::find_if(first, end, [&](const auto& each) { return *each.second == acl; });
    CHECK(at != end);
    acls.erase(at);
  });
  if (AreEmpty(principal->second)) by_principal_.erase(principal);
  UpdatePattern(counts_, acl, [](size_t& count) { --count; });
}

bool AclIndex::empty() const { return by_principal_.empty() && AreEmpty(counts_); }

void AclIndex::Collect(std::string_view principal, const Query& query, Matches& matches) const {
  const auto found = by_principal_.find(principal);
  if (found == by_principal_.end()) return;
  const auto collect = [&](const Acl& acl) {
    const bool is_named = Names(acl, query.operation);
    if (acl.permission == Permission::kDeny) {
      if (is_named && matches.deny == nullptr) matches.deny = &acl;
    } else if (matches.allow == nullptr && (is_named || Implies(acl.operation, query.operation))) {
      matches.allow = &acl;
    }
  };
  ForEachPatternOf(found->second, query.resource, query.pattern_type,
                   [&](const ByHost& acls) { ForEachAclOf(acls, query.host, collect); });
}

bool AclIndex::Covers(Resource resource, PatternType pattern_type) const {
  size_t total = 0;
  ForEachPatternOf(counts_, resource, pattern_type, [&](size_t count) { total += count; });
  return total > 0;
}

bool AclIndex::AnyAllow(std::string_view principal, const HostPattern& host, Operation operation,
                        ResourceType type, const std::function<bool(const Acl&)>& holds) const {
  const auto found = by_principal_.find(principal);
  if (found == by_principal_.end()) return false;
  bool is_found = false;
  const auto test = [&](const Acl& acl) {
    if (is_found || acl.permission != Permission::kAllow || !Names(acl, operation)) return;
    is_found = holds(acl);
  };
  return TreeOf(found->second, type).AnyOf([&](const Patterns<ByHost>& patterns) {
    ForEachAclOf(patterns.literal, host, test);
    ForEachAclOf(patterns.prefixed, host, test);
    return is_found;
  });
}

}  // namespace weir::security
