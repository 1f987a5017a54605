// SPDX-License-Identifier: Apache-2.0
#include "controller/service/security/effects.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "common/base/concat.h"
#include "common/security/admin/messages.h"
#include "common/security/identity.h"
#include "controller/decide/security/decisions.h"
#include "controller/service/security/requests.h"

namespace weir::service {
namespace {

template <class Change>
const Change& ChangeIn(const decide::Command& command) {
  return std::get<Change>(std::get<decide::ChangeSecurity>(command).change);
}

// The decision has the limits on how much one request may search.
void AddAcls(const metadata::Image& tip, decide::DeleteAcls deletion, std::string resource,
             const std::string& whose, consent::Plan& plan) {
  const auto decision = decide::Decide(tip, decide::ChangeSecurity{std::move(deletion)}, {});
  if (!decision.answer) return;
  const auto& acls = std::get<decide::AclsDeleted>(*decision.answer).acls;
  if (acls.empty()) return;
  for (const security::Acl& acl : acls) plan.Bind(security::ToMessage(acl).SerializeAsString(), 0);
  std::string description = "deletes " + consent::Counted(std::ssize(acls), "ACL") + whose;
  const auto denials =
      std::ranges::count(acls, security::Permission::kDeny, &security::Acl::permission);
  if (denials > 0) description += ", which lifts " + consent::Counted(denials, "denial");
  plan.Add(consent::Loss{.kind = consent::kAccess,
                         .resource = std::move(resource),
                         .count = std::ssize(acls),
                         .description = std::move(description)});
}

}  // namespace

void PlanDeleteUser(const AdminCalls& calls, const host::Caller& /*caller*/,
                    const decide::Command& command, consent::Plan& plan) {
  const std::string& name = ChangeIn<decide::DeleteUser>(command).name;
  if (!calls.tip().security.users.Contains(name)) return;
  plan.Add(
      consent::Loss{.kind = consent::kAccess,
                    .resource = Concat(kUserCollection, name),
                    .description = "deletes the password and delegation tokens of user " + name});
}

void PlanDeleteRole(const AdminCalls& calls, const host::Caller& /*caller*/,
                    const decide::Command& command, consent::Plan& plan) {
  const std::string& name = ChangeIn<decide::DeleteRole>(command).name;
  AddAcls(calls.tip(), {{{.principal = Concat(security::kRolePrefix, name)}}},
          Concat(kRoleCollection, name), " of role " + name, plan);
}

void PlanDeleteAcls(const AdminCalls& calls, const host::Caller& /*caller*/,
                    const decide::Command& command, consent::Plan& plan) {
  AddAcls(calls.tip(), ChangeIn<decide::DeleteAcls>(command), consent::kAcls, "", plan);
}

}  // namespace weir::service
