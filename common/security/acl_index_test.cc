// SPDX-License-Identifier: Apache-2.0
// Compares the authorizer and its index with a search through a plain list, while ACLs and roles
// come and go. Few names, so that rules overlap.
#include "common/security/acl_index.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "common/base/planted_bug.h"
#include "common/security/authorizer.h"

namespace weir::security {
namespace {

const std::vector<std::string> kUsers = {"User:a", "User:b"};
const std::vector<std::string> kMembers = {"User:a", "User:b", "Group:g", "Group:h"};
const std::vector<std::string> kPrincipals = {"User:a",  "User:b", "User:*",
                                              "Group:g", "Role:r", "Role:s"};
const std::vector<std::string> kRoles = {"r", "s"};
const std::vector<std::string> kClients = {"10.0.0.1", "10.0.1.1", "::1", "name"};
// Which of them each host of an ACL matches.
const std::map<std::string, std::set<std::string>> kClientsOfHost = {
    {"*", {"10.0.0.1", "10.0.1.1", "::1", "name"}},
    {"10.0.0.1", {"10.0.0.1"}},
    {"::ffff:10.0.0.1", {"10.0.0.1"}},
    {"10.0.0.0/24", {"10.0.0.1"}},
    {"10.0.1.0/24", {"10.0.1.1"}},
    {"10.0.0.0/8", {"10.0.0.1", "10.0.1.1"}},
    {"0:0:0:0:0:0:0:1", {"::1"}},
    {"::/0", {"::1"}},
    {"name", {"name"}},
};
const std::vector<ResourceType> kTypes = {ResourceType::kTopic, ResourceType::kGroup};
const std::vector<Operation> kAsked = {Operation::kRead, Operation::kWrite, Operation::kDescribe,
                                       Operation::kAlterConfigs, Operation::kDescribeConfigs};

struct PlainList {
  static bool Covers(const Acl& acl, Resource resource) {
    if (acl.resource_type != resource.type) return false;
    if (acl.pattern_type == PatternType::kPrefixed) {
      return resource.name.starts_with(acl.resource_name);
    }
    return acl.resource_name == "*" || acl.resource_name == resource.name;
  }

  bool IsFor(const Acl& acl, const Identity& identity) const {
    std::set<std::string> own(identity.groups.begin(), identity.groups.end());
    own.insert(identity.principal);
    for (const auto& [name, role] : state.roles) {
      for (const std::string& member : role.members) {
        if (own.contains(member)) own.insert("Role:" + name);
      }
    }
    return acl.principal == "User:*" || own.contains(acl.principal);
  }

  bool Applies(const Acl& acl, const AccessRequest& request) const {
    using enum Operation;
    const bool is_implied =
        acl.permission == Permission::kAllow &&
        (request.operation == kDescribe
             ? acl.operation == kRead || acl.operation == kWrite
             : request.operation == kDescribeConfigs && acl.operation == kAlterConfigs);
    return (acl.operation == kAll || acl.operation == request.operation || is_implied) &&
           Covers(acl, request.resource) && IsFor(acl, request.identity) &&
           kClientsOfHost.at(acl.host).contains(std::string(request.host));
  }

  bool Allows(const AccessRequest& request) const {
    bool has_acl = false;
    bool has_allow = false;
    for (const Acl& acl : acls) {
      has_acl |= Covers(acl, request.resource);
      if (!Applies(acl, request)) continue;
      if (acl.permission == Permission::kDeny) return false;
      has_allow = true;
    }
    return has_allow || (is_open && !has_acl);
  }

  // If any name is allowed, then an ACL's own is, or one that continues it with an unused letter.
  bool AllowsWritingAny(const Identity& identity, std::string_view host, ResourceType type) const {
    std::vector<std::string> names = {"z"};
    for (const Acl& acl : acls)
      names.insert(names.end(), {acl.resource_name, acl.resource_name + "z"});
    return std::ranges::any_of(names, [&](const std::string& name) {
      return Allows({identity, host, Operation::kWrite, {type, name}});
    });
  }

  bool is_open;
  std::vector<Acl> acls;
  State state;
};

class Trial {
 public:
  explicit Trial(uint64_t seed)
      : random_(seed),
        list_{.is_open = seed % 3 == 0},
        authorizer_({.allows_everyone_if_no_acl_found = list_.is_open}),
        acls_max_(3 + seed % 5 * 15) {}

  // What differs first; empty if nothing does.
  std::string Run() {
    for (int step = 0; step < 120; ++step) {
      for (size_t changes = 1 + Below(3); changes > 0; --changes) Change();
      authorizer_.Update(list_.state);
      for (int question = 0; question < 10; ++question) {
        if (std::string wrong = Compare(question == 0); !wrong.empty()) return wrong;
      }
    }
    return "";
  }

  Acl RandomAcl() {
    auto host =
        std::next(kClientsOfHost.begin(), static_cast<ptrdiff_t>(Below(kClientsOfHost.size())));
    return {.resource_type = OneOf(kTypes),
            .pattern_type = Below(2) == 0 ? PatternType::kLiteral : PatternType::kPrefixed,
            .resource_name = Below(12) == 0 ? "*" : RandomName(),
            .principal = OneOf(kPrincipals),
            .host = Below(2) == 0 ? "*" : host->first,
            .operation = Below(4) == 0 ? Operation::kAll : OneOf(kAsked),
            .permission = Below(3) == 0 ? Permission::kDeny : Permission::kAllow};
  }

 private:
  size_t Below(size_t bound) { return random_() % bound; }
  template <class T>
  const T& OneOf(const std::vector<T>& all) {
    return all[Below(all.size())];
  }
  std::string RandomName() {
    std::string name;
    for (size_t left = 1 + Below(4); left > 0; --left) name += Below(3) == 0 ? 'b' : 'a';
    return name;
  }

  void Change() {
    if (Below(20) == 0) {
      list_.state.roles.Erase(OneOf(kRoles));
    } else if (Below(8) == 0) {
      const std::set<std::string> members = {OneOf(kMembers), OneOf(kMembers)};
      list_.state.roles.Set(OneOf(kRoles), {{members.begin(), members.end()}});
    } else if (Below(2 * acls_max_) < list_.acls.size()) {
      const Acl removed = OneOf(list_.acls);
      std::erase(list_.acls, removed);
      list_.state.acls.Erase(removed);
    } else {
      list_.acls.push_back(RandomAcl());
      list_.state.acls.Set(list_.acls.back(), {});
    }
  }

  std::string Compare(bool also_on_any) {
    Identity identity{.principal = OneOf(kUsers)};
    if (Below(2) == 0) identity.groups = {"Group:g", "Group:h"};
    const std::string name = RandomName();
    const AccessRequest request{identity, OneOf(kClients), OneOf(kAsked), {OneOf(kTypes), name}};
    const Decision decision = authorizer_.Decide(request);
    const bool names_a_rule_that_applies =
        decision.acl == nullptr ||
        (list_.state.acls.Contains(*decision.acl) && list_.Applies(*decision.acl, request));
    if (decision.is_allowed() != list_.Allows(request) || !names_a_rule_that_applies) {
      return Explain(request, decision);
    }
    const ResourceType type = request.resource.type;
    if (also_on_any && authorizer_.AllowsOnAny(identity, request.host, Operation::kWrite, type) !=
                           list_.AllowsWritingAny(identity, request.host, type)) {
      return "WRITE on any resource";
    }
    return "";
  }

  std::mt19937_64 random_;
  PlainList list_;
  Authorizer authorizer_;
  const size_t acls_max_;
};

constexpr uint64_t kSeeds = 60;

TEST(AclIndex, DecidesAsAPlainListDoes) {
  for (uint64_t seed = 0; seed < kSeeds; ++seed)
    EXPECT_EQ(Trial(seed).Run(), "") << "seed " << seed;
}

TEST(AclIndex, TheComparisonFindsALostDeny) {
  if (!kHasPlantedBugs) GTEST_SKIP() << "this build has no planted bugs";
  planted_bug = "acl: removing an ACL drops a DENY beside it";
  bool is_found = false;
  for (uint64_t seed = 0; seed < kSeeds && !is_found; ++seed) is_found = !Trial(seed).Run().empty();
  planted_bug = {};
  EXPECT_TRUE(is_found);
}

TEST(AclIndex, KeepsNothingOfRemovedAcls) {
  Trial trial(1);
  std::set<Acl> acls;
  while (acls.size() < 500) acls.insert(trial.RandomAcl());
  AclIndex index;
  for (const Acl& acl : acls) index.Add(acl);
  EXPECT_FALSE(index.empty());
  for (const Acl& acl : acls) index.Remove(acl);
  EXPECT_TRUE(index.empty());
}

}  // namespace
}  // namespace weir::security
