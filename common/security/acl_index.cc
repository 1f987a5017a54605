// SPDX-License-Identifier: Apache-2.0
#include "common/security/acl_index.h"

#include <glog/logging.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/planted_bug.h"

namespace weir::security {
namespace {

template <class Trees>
auto& TreeOf(Trees& trees, ResourceType type) {
  if (type == ResourceType::kSubject) return trees.back();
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

// Where the entry of `acl` is, or belongs.
template <class ByHost>
auto PlaceOf(ByHost& entries, const Acl& acl) {
  const auto of_host = std::ranges::equal_range(entries, KeyOf(acl), {}, &ByHost::value_type::host);
  return std::ranges::find_if(of_host, [&](const auto& entry) { return *entry.acl >= acl; });
}

// Calls visit(const Entry&) for each ACL that applies to `client`: those for every host, and then
// the networks around it, with one search for each prefix length that is in use.
template <class ByHost, class Visit>
void ForEachEntryOf(const ByHost& entries, std::string_view client, const Visit& visit) {
  auto at = entries.begin();
  const auto end = entries.end();
  for (; at != end && at->host.kind == HostPattern::Kind::kAny; ++at) visit(*at);
  if (at == end) return;
  const std::optional<HostPattern> host = HostPattern::Parse(client);
  if (!host) return;
  const auto skip_to = [&](const HostPattern& key) {
    if (at == end || at->host >= key) return;
    at = entries.back().host < key
             ? end
             : std::ranges::lower_bound(at, end, key, {}, &ByHost::value_type::host);
  };
  skip_to({host->kind});
  while (at != end && at->host.kind == host->kind && at->host.prefix_bits <= host->prefix_bits) {
    const HostPattern network = host->Network(at->host.prefix_bits);
    for (skip_to(network); at != end && at->host == network; ++at) visit(*at);
    skip_to({host->kind, static_cast<uint8_t>(network.prefix_bits + 1)});
  }
}

bool Names(Operation named, Operation wanted) {
  return named == wanted || named == Operation::kAll;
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
    acls.insert(PlaceOf(acls, acl), {host, acl.operation, acl.permission, std::move(copy)});
  });
  UpdatePattern(counts_, acl, [](size_t& count) { ++count; });
}

void AclIndex::Remove(const Acl& acl) {
  const auto principal = by_principal_.find(acl.principal);
  if (PLANTED_BUG("acl: removing an ACL drops a DENY beside it")) {
    if (principal == by_principal_.end()) return;
    UpdatePattern(principal->second, acl, [&](ByHost& acls) {
      std::erase_if(acls, [&](const auto& each) {
        return *each.acl == acl || each.permission == Permission::kDeny;
      });
    });
    return;
  }
  CHECK(principal != by_principal_.end());
  UpdatePattern(principal->second, acl, [&](ByHost& acls) {
    const auto at = PlaceOf(acls, acl);
    CHECK(at != acls.end());
    CHECK(*at->acl == acl);
    acls.erase(at);
  });
  if (AreEmpty(principal->second)) by_principal_.erase(principal);
  UpdatePattern(counts_, acl, [](size_t& count) { --count; });
}

bool AclIndex::empty() const { return by_principal_.empty() && AreEmpty(counts_); }

void AclIndex::Collect(std::string_view principal, const Query& query, Matches& matches) const {
  const auto found = by_principal_.find(principal);
  if (found == by_principal_.end()) return;
  const auto collect = [&](const Entry& entry) {
    const bool is_named = Names(entry.operation, query.operation);
    if (entry.permission == Permission::kDeny) {
      if (is_named && matches.deny == nullptr) matches.deny = entry.acl.get();
    } else if (matches.allow == nullptr &&
               (is_named || Implies(entry.operation, query.operation))) {
      matches.allow = entry.acl.get();
    }
  };
  ForEachPatternOf(found->second, query.resource, query.pattern_type,
                   [&](const ByHost& acls) { ForEachEntryOf(acls, query.host, collect); });
}

bool AclIndex::Covers(Resource resource, PatternType pattern_type) const {
  size_t total = 0;
  ForEachPatternOf(counts_, resource, pattern_type, [&](size_t count) { total += count; });
  return total > 0;
}

bool AclIndex::AnyAllow(std::string_view principal, std::string_view host, Operation operation,
                        ResourceType type, const std::function<bool(const Acl&)>& holds) const {
  return Any(principal, host, operation, type, Permission::kAllow, holds);
}

bool AclIndex::HasDeny(std::string_view principal, std::string_view host, Operation operation,
                       ResourceType type) const {
  return Any(principal, host, operation, type, Permission::kDeny, [](const Acl&) { return true; });
}

bool AclIndex::Any(std::string_view principal, std::string_view host, Operation operation,
                   ResourceType type, Permission permission,
                   const std::function<bool(const Acl&)>& holds) const {
  const auto found = by_principal_.find(principal);
  if (found == by_principal_.end()) return false;
  bool is_found = false;
  const auto test = [&](const Entry& entry) {
    if (is_found || entry.permission != permission) return;
    is_found = Names(entry.operation, operation) && holds(*entry.acl);
  };
  return TreeOf(found->second, type).AnyOf([&](const Patterns<ByHost>& patterns) {
    ForEachEntryOf(patterns.literal, host, test);
    ForEachEntryOf(patterns.prefixed, host, test);
    return is_found;
  });
}

}  // namespace weir::security
