// SPDX-License-Identifier: Apache-2.0
// ACLs by principal, resource name and host. A lookup allocates nothing, and its time grows with
// the length of the name and only logarithmically with the number of ACLs. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "common/security/acl.h"
#include "common/security/host_pattern.h"
#include "common/security/name_tree.h"

namespace weir::security {

// For a hash map with string keys that is searched by views. Its order must not be used.
struct TextHash : std::hash<std::string_view> {
  using is_transparent = void;
};
template <class Value>
using TextMap = std::unordered_map<std::string, Value, TextHash, std::equal_to<>>;

class AclIndex {
 public:
  struct Query {
    std::string_view host;
    Operation operation;
    Resource resource;
    // kPrefixed asks for the ACLs that apply to every name that starts with the resource's.
    PatternType pattern_type = PatternType::kLiteral;
  };
  // The first ACL of each permission that was found. Valid until that ACL is removed.
  struct Matches {
    const Acl* allow = nullptr;
    const Acl* deny = nullptr;
  };

  // `acl` is valid, and not in the index.
  void Add(const Acl& acl);
  // `acl` is in the index.
  void Remove(const Acl& acl);
  bool empty() const;

  // Fills what `matches` lacks from the ACLs of exactly that principal.
  void Collect(std::string_view principal, const Query& query, Matches& matches) const;
  // Whether any ACL applies to the resource, whatever its principal, host and operation.
  bool Covers(Resource resource, PatternType pattern_type) const;
  // Whether `holds` is true of any ALLOW of that principal on that type of resource, for that host,
  // with that operation or ALL.
  bool AnyAllow(std::string_view principal, std::string_view host, Operation operation,
                ResourceType type, const std::function<bool(const Acl&)>& holds) const;
  // Whether that principal has such a DENY.
  bool HasDeny(std::string_view principal, std::string_view host, Operation operation,
               ResourceType type) const;

 private:
  bool Any(std::string_view principal, std::string_view host, Operation operation,
           ResourceType type, Permission permission,
           const std::function<bool(const Acl&)>& holds) const;

  // What belongs to the literal and to the prefixed pattern of one name. The wildcard is filed as
  // the empty prefix.
  template <class T>
  struct Patterns {
    T literal{};
    T prefixed{};
    bool empty() const { return IsEmpty(literal) && IsEmpty(prefixed); }
  };
  // A tree for each type of resource.
  template <class T>
  using Trees = std::array<NameTree<Patterns<T>>, 7>;
  // It repeats what a check reads of its ACL, because cache misses dominate a check's time.
  struct Entry {
    // Borrows from `acl`.
    HostPattern host;
    Operation operation;
    Permission permission;
    std::unique_ptr<const Acl> acl;
  };
  // Sorted by host, and then by ACL, so that the deciding rule does not depend on their history.
  // Each ACL has its own entry, even if another means the same.
  using ByHost = std::vector<Entry>;

  static bool IsEmpty(const ByHost& acls) { return acls.empty(); }
  static bool IsEmpty(size_t count) { return count == 0; }

  TextMap<Trees<ByHost>> by_principal_;
  // How many ACLs each pattern has.
  Trees<size_t> counts_;
};

}  // namespace weir::security
