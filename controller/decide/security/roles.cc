// SPDX-License-Identifier: Apache-2.0
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/metadata/security_records.h"
#include "common/security/admin/names.h"
#include "common/security/identity.h"
#include "controller/decide/security/changes.h"
#include "controller/decide/security/limits.h"

namespace weir::decide {
namespace {

using security::Quoted;
using security::Role;

std::unexpected<Refusal> RefuseUnknownRole(const std::string& name) {
  return Refuse(ErrorCode::kResourceNotFound,
                "there is no role " + Quoted(name) + ": 'weir role list' shows the roles");
}

// Stores the role with `members` and `added`.
Answer<Outcome> StoreRole(Draft& draft, const std::string& name, std::set<std::string> members,
                          const std::vector<std::string>& added) {
  for (const std::string& member : added) {
    RETURN_IF_ERROR(security::ValidateMember(member));
    members.insert(member);
    if (members.size() > kRoleMembersMax)
      return RefuseOverLimit("a role", kRoleMembersMax, "members");
  }
  const Role role{.members = {members.begin(), members.end()}};
  const Role* stored = draft.image().security.roles.Find(name);
  if (stored == nullptr || *stored != role) draft.Add(metadata::ToRecord(name, role));
  return Decided{};
}

}  // namespace

Answer<Outcome> AddChange(Draft& draft, const CreateRole& change) {
  RETURN_IF_ERROR(security::ValidateRoleName(change.name));
  const auto& roles = draft.image().security.roles;
  if (roles.Contains(change.name)) {
    return Refuse(ErrorCode::kDuplicateResource,
                  "role " + Quoted(change.name) + " already exists: 'weir role add' adds members");
  }
  if (roles.size() >= kClusterRolesMax)
    return RefuseOverLimit("a cluster", kClusterRolesMax, "roles");
  return StoreRole(draft, change.name, {}, change.members);
}

Answer<Outcome> AddChange(Draft& draft, const UpdateRole& change) {
  const Role* role = draft.image().security.roles.Find(change.name);
  if (role == nullptr) return RefuseUnknownRole(change.name);
  const std::set<std::string> removed(change.remove.begin(), change.remove.end());
  for (const std::string& member : change.add) {
    if (!removed.contains(member)) continue;
    return Refuse(ErrorCode::kInvalidRequest,
                  Quoted(member) + " is both added and removed: name it once");
  }
  std::set<std::string> members(role->members.begin(), role->members.end());
  for (const std::string& member : removed) {
    if (members.erase(member) > 0) continue;
    return Refuse(ErrorCode::kResourceNotFound,
                  Quoted(member) + " is not a member of role " + Quoted(change.name));
  }
  return StoreRole(draft, change.name, std::move(members), change.add);
}

Answer<Outcome> AddChange(Draft& draft, const DeleteRole& change) {
  if (!draft.image().security.roles.Contains(change.name)) return RefuseUnknownRole(change.name);
  draft.Add(metadata::ToRemoveRoleRecord(change.name));
  const security::AclFilter of_role{.principal = std::string(security::kRolePrefix) + change.name};
  if (AddChange(draft, DeleteAcls{{of_role}})) return Decided{};
  return Refuse(ErrorCode::kInvalidRequest,
                "role " + Quoted(change.name) +
                    " has more ACLs than one request can remove: delete some of them first");
}

}  // namespace weir::decide
