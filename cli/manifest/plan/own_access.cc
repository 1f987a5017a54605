// SPDX-License-Identifier: Apache-2.0
// Follows the rights through a plan, so that no stage of it locks the caller out.
#include <algorithm>
#include <utility>

#include "cli/manifest/plan/planner.h"
#include "common/security/authorizer.h"

namespace weir::cli::manifest {
namespace {

bool IsAdministrator(const Caller& caller, const security::State& access) {
  // By --allow_everyone_if_no_acl_found, the right ends with the first ACL on the cluster, whatever
  // the later changes would grant.
  if (caller.super_user.empty() && !caller.deciding_rule) {
    return std::ranges::none_of(access.acls, [](const auto& each) {
      return each.first.resource_type == security::ResourceType::kCluster;
    });
  }
  security::AuthorizationSettings settings;
  if (!caller.super_user.empty()) settings.super_users.push_back(caller.super_user);
  security::Authorizer authorizer(settings);
  authorizer.Update(access);
  const security::Identity identity{.principal = caller.principal, .groups = caller.groups};
  return authorizer
      .Decide({identity, caller.host, security::Operation::kAlter, security::Resource::Cluster()})
      .is_allowed();
}

void ApplyToRole(const ClusterState& state, const Change& change, security::State& access) {
  const security::Role* before = access.roles.Find(change.id.name);
  security::Role role = before != nullptr ? *before : security::Role();
  for (const Difference& member : change.differences) {
    std::erase(role.members, member.key);
    if (!member.after.is_null()) role.members.push_back(member.key);
  }
  std::ranges::sort(role.members);
  access.roles.Set(change.id.name, std::move(role));
  const Object* acls =
      state.Find({Kind::kAcl, std::string(security::kRolePrefix) + change.id.name});
  if (change.action != Action::kDelete || acls == nullptr) return;
  for (const auto& [key, acl] : acls->acls) access.acls.Erase(acl);
}

}  // namespace

security::State AccessOf(const ClusterState& state) {
  security::State access;
  for (const auto& [id, object] : state.objects) {
    for (const auto& [key, acl] : object.acls) access.acls.Set(acl, {});
    if (id.kind == Kind::kRole)
      ApplyToRole(state, {.id = id, .differences = DiffValues({}, object.entries)}, access);
  }
  return access;
}

void ApplyToAccess(const Objects& wanted, const ClusterState& state, const Change& change,
                   security::State& access) {
  if (change.id.kind == Kind::kRole) ApplyToRole(state, change, access);
  if (change.id.kind != Kind::kAcl) return;
  for (const Difference& rule : change.differences) {
    if (rule.after.is_null()) {
      access.acls.Erase(state.objects.at(change.id).acls.at(rule.key));
    } else {
      access.acls.Set(wanted.at(change.id).acls.at(rule.key), {});
    }
  }
}

void CheckOwnAccess(Planner& planner) {
  const Caller& caller = planner.state.caller;
  if (!caller.is_administrator) return;
  const Changes& changes = planner.plan.changes;
  security::State access = AccessOf(planner.state);
  bool has_changed = false;
  for (size_t i = 0; i < changes.size(); ++i) {
    ApplyToAccess(planner.wanted, planner.state, changes[i], access);
    has_changed |= changes[i].id.kind == Kind::kAcl || changes[i].id.kind == Kind::kRole;
    const bool ends_stage = i + 1 == changes.size() || changes[i + 1].stage != changes[i].stage;
    if (!ends_stage || !std::exchange(has_changed, false) || IsAdministrator(caller, access))
      continue;
    return planner.Reject(
        {}, "this would lock you out: " + Legible(caller.principal) +
                " could no longer alter the cluster; grant that right with weir acl allow "
                "and keep it in the files, or apply them as another administrator");
  }
}

}  // namespace weir::cli::manifest
