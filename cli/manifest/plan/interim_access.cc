// SPDX-License-Identifier: Apache-2.0
// Replays a plan, and rejects it if a stage would give somebody a right that they have neither
// before nor after it. That can only happen to those whose roles or password change.
#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "cli/manifest/plan/planner.h"
#include "common/security/authorizer.h"

namespace weir::cli::manifest {
namespace {

using security::Acl;
using security::Authorizer;

// By principal, with the change of its password if there is one.
using Subjects = std::map<std::string, const Change*>;

Subjects SubjectsOf(const Planner& planner) {
  Subjects subjects;
  for (const Change& change : planner.plan.changes) {
    const std::string user = std::string(security::kUserPrefix) + change.id.name;
    if (change.id.kind == Kind::kUser && user != planner.state.caller.principal)
      subjects[user] = &change;
    if (change.id.kind != Kind::kRole) continue;
    for (const Difference& member : change.differences) subjects.try_emplace(member.key);
  }
  return subjects;
}

// The rules that apply to it at some time.
std::set<Acl> RulesFor(const Planner& planner, const std::string& principal) {
  std::set<std::string> holders = {principal, std::string(security::kEveryUser)};
  for (const Objects* objects : {&planner.state.objects, &planner.wanted}) {
    for (auto at = objects->lower_bound({Kind::kRole, ""});
         at != objects->end() && at->first.kind == Kind::kRole; ++at) {
      if (at->second.entries.contains(principal))
        holders.insert(std::string(security::kRolePrefix) + at->first.name);
    }
  }
  std::set<Acl> rules;
  for (const Objects* objects : {&planner.state.objects, &planner.wanted}) {
    for (const std::string& holder : holders) {
      const auto found = objects->find({Kind::kAcl, holder});
      if (found == objects->end()) continue;
      for (const auto& [key, acl] : found->second.acls) rules.insert(acl);
    }
  }
  return rules;
}

// Tries the request that `rule` describes.
bool Allows(Authorizer& authorizer, const std::string& principal, const Acl& rule) {
  security::Identity identity{.principal = principal};
  if (principal.starts_with(security::kGroupPrefix))
    identity = {.principal = "User:", .groups = {principal}};
  const std::string host = rule.host.substr(0, rule.host.find('/'));
  return authorizer
      .Decide({identity, host, rule.operation, {rule.resource_type, rule.resource_name}})
      .is_allowed();
}

class InterimAccess {
 public:
  explicit InterimAccess(Planner& planner) : planner_(planner) {}

  void Check() {
    security::State access = AccessOf(planner_.state);
    before_.Update(access);
    std::map<Stage, security::State> stages;
    for (const Change& change : planner_.plan.changes) {
      if (!std::set{Kind::kUser, Kind::kRole, Kind::kAcl}.contains(change.id.kind)) continue;
      ApplyToAccess(planner_.wanted, planner_.state, change, access);
      stages[change.stage] = access;
    }
    after_.Update(access);
    const Subjects subjects = SubjectsOf(planner_);
    for (const auto& [stage, state] : stages) {
      interim_.Update(state);
      for (const auto& [principal, password] : subjects) {
        if (!CheckSubject(stage, principal, password)) return;
      }
    }
  }

 private:
  bool CheckSubject(Stage stage, const std::string& principal, const Change* password) {
    const bool is_old = password != nullptr && stage < password->stage;
    const bool is_new = password != nullptr && !is_old;
    if ((is_old && password->action == Action::kCreate) ||
        (is_new && password->action == Action::kDelete))
      return true;
    const std::set<Acl> rules = RulesFor(planner_, principal);
    const auto gained = std::ranges::find_if(rules, [&](const Acl& rule) {
      return Allows(interim_, principal, rule) && (is_new || !Allows(before_, principal, rule)) &&
             (is_old || !Allows(after_, principal, rule));
    });
    if (gained == rules.end()) return true;
    planner_.Reject(
        {}, "in the middle of this run, " + Legible(principal) + " would have more rights on " +
                Legible(gained->resource_name) +
                " than before or after it: apply the change of its roles in a run of its own");
    return false;
  }

  Planner& planner_;
  Authorizer before_{security::AuthorizationSettings()};
  Authorizer interim_{security::AuthorizationSettings()};
  Authorizer after_{security::AuthorizationSettings()};
};

}  // namespace

void CheckInterimAccess(Planner& planner) { InterimAccess(planner).Check(); }

}  // namespace weir::cli::manifest
