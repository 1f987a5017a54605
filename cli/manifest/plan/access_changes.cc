// SPDX-License-Identifier: Apache-2.0
// Users, roles, ACLs and quotas.
#include <algorithm>
#include <utility>

#include "cli/manifest/plan/planner.h"
#include "cli/security/quota_words.h"
#include "common/metadata/config_definition.h"
#include "common/security/admin/messages.h"
#include "common/security/identity.h"

namespace weir::cli::manifest {
namespace {

bool IsDenial(const Difference& rule) { return rule.key.starts_with("deny"); }

Call CallForAcls(const Object& owner, const Differences& rules, bool adds) {
  admin::CreateAclsRequest create;
  admin::DeleteAclsRequest remove;
  for (const Difference& rule : rules) {
    const security::Acl& acl = owner.acls.at(rule.key);
    *create.add_acls() = security::ToMessage(acl);
    *remove.add_filters() =
        security::ToMessage(security::AclFilter{.resource_type = acl.resource_type,
                                                .pattern_type = acl.pattern_type,
                                                .resource_name = acl.resource_name,
                                                .principal = acl.principal,
                                                .host = acl.host,
                                                .operation = acl.operation,
                                                .permission = acl.permission});
  }
  return adds ? Call::Of("Acls/CreateAcls", std::move(create))
              : Call::Of("Acls/DeleteAcls", std::move(remove));
}

Stage StageOfRule(const Difference& rule) {
  if (rule.after.is_null()) return IsDenial(rule) ? Stage::kPrunedDenials : Stage::kPrunedGrants;
  return IsDenial(rule) ? Stage::kDenials : Stage::kGrants;
}

template <class Request>
Request ForPassword(const Object& user, const std::optional<std::string>& password) {
  Request request;
  request.set_name("users/" + user.id.name);
  request.set_password(password.value_or(""));
  return request;
}

void WarnOfUnknownRole(Planner& planner, const Object& acl) {
  if (acl.acls.empty() || !acl.id.name.starts_with(security::kRolePrefix)) return;
  const Id role{Kind::kRole, acl.id.name.substr(security::kRolePrefix.size())};
  if (planner.wanted.contains(role) || planner.state.objects.contains(role)) return;
  planner.plan.warnings.push_back(
      {acl.place,
       role.ToString() +
           " is neither in the files nor in the cluster, so these ACLs apply to nobody"});
}

}  // namespace

void PlanUser(Planner& planner, const Object& object, const Object* live) {
  const bool is_updated = planner.options.updates_secrets && object.secrets.contains("password");
  if (live != nullptr && !is_updated) return;
  if (live == nullptr && object.id.name.contains(':')) {
    return planner.Reject(object.place,
                          "a name with ':' could not log in over gRPC or HTTP; a password is not "
                          "part of the name");
  }
  const auto password = planner.SecretOf(object, "password");
  const auto reference = object.secrets.find("password");
  const int line = reference == object.secrets.end() ? 0 : reference->second.line;
  Call call =
      live == nullptr
          ? Call::Of("Users/CreateUser", ForPassword<admin::CreateUserRequest>(object, password))
          : Call::Of("Users/SetPassword", ForPassword<admin::SetPasswordRequest>(object, password));
  planner
      .Add(live == nullptr ? Action::kCreate : Action::kUpdate, object, Stage::kPrincipals,
           {Difference{"password", Json(), kHiddenSecret, line}}, std::move(call))
      .can_be_validated = password.has_value();
}

void PruneUser(Planner& planner, const Object& live) {
  if (std::string(security::kUserPrefix) + live.id.name == planner.state.caller.principal) {
    return planner.Reject({}, "--prune would delete " + live.id.ToString() +
                                  ", as whom you are logged in: add that user to the files");
  }
  admin::DeleteUserRequest request;
  request.set_name("users/" + live.id.name);
  planner.Add(Action::kDelete, live, Stage::kPrunedPrincipals, {},
              Call::Of("Users/DeleteUser", std::move(request)));
}

void PlanRole(Planner& planner, const Object& object, const Object* live) {
  Differences added;
  Differences removed;
  for (Difference& each : planner.DiffEntries(object, live)) {
    (each.after.is_null() ? removed : added).push_back(std::move(each));
  }
  const std::string name = "roles/" + object.id.name;
  if (live == nullptr) {
    admin::CreateRoleRequest request;
    request.set_name(name);
    for (const Difference& each : added) request.add_members(each.key);
    planner.Add(Action::kCreate, object, Stage::kPrincipals, std::move(added),
                Call::Of("Roles/CreateRole", std::move(request)));
    return;
  }
  for (Differences* members : {&added, &removed}) {
    if (members->empty()) continue;
    const bool adds = members == &added;
    admin::UpdateRoleRequest request;
    request.set_name(name);
    for (const Difference& each : *members) {
      *(adds ? request.add_add_members() : request.add_remove_members()) = each.key;
    }
    planner.Add(Action::kUpdate, object, adds ? Stage::kPrincipals : Stage::kPrunedPrincipals,
                std::move(*members), Call::Of("Roles/UpdateRole", std::move(request)));
  }
}

void PruneRole(Planner& planner, const Object& live) {
  const Id of_acls{Kind::kAcl, std::string(security::kRolePrefix) + live.id.name};
  if (const auto acl = planner.wanted.find(of_acls); acl != planner.wanted.end()) {
    return planner.Reject(acl->second.place,
                          "--prune would delete " + live.id.ToString() +
                              ", and these ACLs with it: define the role, or remove them");
  }
  admin::DeleteRoleRequest request;
  request.set_name("roles/" + live.id.name);
  Change& change =
      planner.Add(Action::kDelete, live, Stage::kPrunedPrincipals, DiffValues(live.entries, {}),
                  Call::Of("Roles/DeleteRole", std::move(request)));
  if (planner.Deletes(of_acls)) change.foreseen.insert("roles/" + live.id.name);
}

void PlanAcl(Planner& planner, const Object& object, const Object* live) {
  WarnOfUnknownRole(planner, object);
  std::map<Stage, std::vector<Differences>> stages;
  for (Difference& rule : planner.DiffEntries(object, live)) {
    std::vector<Differences>& batches = stages[StageOfRule(rule)];
    if (batches.empty() || batches.back().size() == kAclBatchMax) batches.emplace_back();
    batches.back().push_back(std::move(rule));
  }
  for (auto& [stage, batches] : stages) {
    const bool adds = stage == Stage::kDenials || stage == Stage::kGrants;
    const Object* owner = adds ? &object : live;
    if (owner == nullptr) continue;
    for (Differences& rules : batches) {
      Call call = CallForAcls(*owner, rules, adds);
      planner.Add(adds ? Action::kCreate : Action::kDelete, object, stage, std::move(rules),
                  std::move(call));
    }
  }
}

void PlanQuota(Planner& planner, const Object& object, const Object* live) {
  Differences differences = planner.DiffEntries(object, live);
  const auto entity = ParseQuotaEntity(object.id.name);
  if (differences.empty() || !entity) return;
  admin::UpdateQuotaRequest request;
  *request.mutable_entity() = *entity;
  for (const Difference& each : differences) {
    if (each.after.is_null()) {
      request.add_remove(each.key);
      continue;
    }
    admin::QuotaValue& limit = *request.add_set();
    limit.set_key(each.key);
    limit.set_value(metadata::ParseRatio(object.entries.at(each.key).text).value_or(0));
  }
  const bool deletes = object.entries.empty();
  const Action action = live == nullptr ? Action::kCreate : Action::kUpdate;
  planner.Add(deletes ? Action::kDelete : action, object,
              deletes ? Stage::kPrunedTopicsAndQuotas : Stage::kPrincipals, std::move(differences),
              Call::Of("Quotas/UpdateQuota", std::move(request)));
}

}  // namespace weir::cli::manifest
