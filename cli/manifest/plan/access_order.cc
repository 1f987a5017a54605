// SPDX-License-Identifier: Apache-2.0
// Orders the changes of rights, so that no moment allows what neither the state before the plan nor
// the one after it does. Denials come first and go last. A right is usually granted before the one
// that it replaces is revoked, so that clients keep working. The exceptions are here: who joins a
// role must not get its old rights, and who leaves one must not get its new ones.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "cli/manifest/plan/planner.h"
#include "common/metadata/share_config.h"
#include "common/mirroring/acls.h"
#include "common/security/identity.h"

namespace weir::cli::manifest {
namespace {

using security::Acl;
using security::Permission;

std::string PrincipalOf(const Id& id) {
  if (id.kind == Kind::kAcl) return id.name;
  return std::string(id.kind == Kind::kRole ? security::kRolePrefix : security::kUserPrefix) +
         id.name;
}

bool Covers(const Acl& a, const Acl& b) {
  if (a.pattern_type == security::PatternType::kPrefixed)
    return b.resource_name.starts_with(a.resource_name);
  return a.resource_name == security::kWildcard || a.resource_name == b.resource_name;
}

// The members of a group are not known.
bool MayShareMember(const Change& a, const Change& b) {
  return std::ranges::any_of(a.differences, [&](const Difference& one) {
    return std::ranges::any_of(b.differences, [&](const Difference& other) {
      return one.key == other.key || one.key.starts_with(security::kGroupPrefix) ||
             other.key.starts_with(security::kGroupPrefix);
    });
  });
}

class AccessOrder {
 public:
  explicit AccessOrder(Planner& planner) : planner_(planner), changes_(planner.plan.changes) {}

  void Run() {
    for (const Change& change : changes_) Note(change);
    for (Change& change : changes_) {
      const std::string principal = PrincipalOf(change.id);
      if (change.stage == Stage::kPrunedGrants && joined_.contains(principal))
        change.stage = Stage::kEarlyRevocations;
      if (change.stage == Stage::kGrants && left_.contains(principal))
        change.stage = Stage::kLateGrants;
      const bool widens = change.stage == Stage::kGrants || change.stage == Stage::kLateGrants ||
                          change.stage == Stage::kPrunedDenials;
      if (widens && ReachesEndingRoute(change)) Postpone(change, revoked_);
      // The old password must not get the new rights, nor the new one the old.
      if (ReplacesPassword(change)) change.stage = Stage::kPasswords;
      const bool deletes_user = change.id.kind == Kind::kUser && change.action == Action::kDelete;
      if (deletes_user && (grants_widely_ || granted_.contains(principal)))
        change.stage = Stage::kEarlyRevocations;
    }
    LeaveBeforeNewPasswords();
    OrderMemberships(Stage::kPrincipals, Stage::kDenyingJoins, Stage::kMixedJoins,
                     Stage::kGrantingJoins);
    OrderMemberships(Stage::kPrunedPrincipals, Stage::kDenyingLeaves, Stage::kMixedLeaves,
                     Stage::kPrunedPrincipals);
  }

 private:
  bool ReplacesPassword(const Change& change) const {
    return change.id.kind == Kind::kUser && change.action == Action::kUpdate &&
           PrincipalOf(change.id) != planner_.state.caller.principal;
  }

  void Note(const Change& change) {
    const std::string principal = PrincipalOf(change.id);
    if (change.stage == Stage::kGrants) {
      granted_.insert(principal);
      grants_widely_ |=
          principal == security::kEveryUser || principal.starts_with(security::kRolePrefix);
    } else if (change.stage == Stage::kPrunedGrants) {
      revoked_.insert(principal);
    } else if (change.id.kind == Kind::kRoute && change.stage != Stage::kUnreplacedRoutes &&
               planner_.state.objects.contains(change.id)) {
      CheckUndisturbed(*planner_.state.Find(change.id));
      for (const auto& [topic, line] : TopicsOf(*planner_.state.Find(change.id)))
        routed_.insert(topic);
    } else if (change.id.kind == Kind::kRole && change.stage == Stage::kPrincipals) {
      joined_.insert(principal);
      for (const Difference& member : change.differences) granted_.insert(member.key);
    } else if (change.id.kind == Kind::kRole) {
      left_.insert(principal);
    } else if ((change.id.kind == Kind::kUser && change.action == Action::kCreate) ||
               ReplacesPassword(change)) {
      joined_.insert({principal, std::string(security::kEveryUser)});
      for (const auto& [name, role] : before_.roles) {
        if (std::ranges::count(role.members, principal) > 0)
          joined_.insert(std::string(security::kRolePrefix) + name);
      }
    }
  }

  bool WakesOrFeeds(const Change& change, const Object& route) const {
    const std::string source = route.Text("source");
    if (change.action == Action::kDelete || change.id == route.id) return false;
    if (change.id.kind == Kind::kTopic)
      return change.action == Action::kCreate && TopicsOf(route).contains(change.id.name);
    if (change.id.kind == Kind::kMirror) return !planner_.state.topics.contains(source);
    if (change.id.kind == Kind::kRoute) {
      const Object& other = planner_.wanted.at(change.id);
      return other.Text("source") != source && TopicsOf(other).contains(source);
    }
    return std::ranges::any_of(change.differences, [&](const Difference& each) {
      return each.key.ends_with(metadata::kDeadLetterTopicKey) && each.after == source;
    });
  }

  void CheckUndisturbed(const Object& route) {
    for (const Change& change : changes_) {
      if (!WakesOrFeeds(change, route)) continue;
      planner_.Reject(change.place,
                      change.id.ToString() + " could let " + route.id.ToString() +
                          " copy more before it changes: apply that route's change first");
    }
  }

  // `dependents` have another change that must not come before this one.
  void Postpone(Change& change, const std::set<std::string>& dependents) {
    change.stage = Stage::kRightsAfterRoutes;
    if (!dependents.contains(PrincipalOf(change.id))) return;
    planner_.Reject(change.place, change.id.ToString() +
                                      " cannot change in the same run as a route on its topics: "
                                      "apply the route's change first");
  }

  bool ReachesEndingRoute(const Change& change) const {
    const Object& owner =
        (change.action == Action::kDelete ? planner_.state.objects : planner_.wanted).at(change.id);
    return std::ranges::any_of(change.differences, [&](const Difference& rule) {
      return !mirror::AclsByName(owner.acls.at(rule.key), routed_).empty();
    });
  }

  // By principal, once the changes before `stage` are made.
  std::map<std::string, std::vector<Acl>> AclsAt(Stage stage) const {
    security::State access = before_;
    for (const Change& change : changes_) {
      if (change.id.kind == Kind::kAcl && change.stage < stage)
        ApplyToAccess(planner_.wanted, planner_.state, change, access);
    }
    std::map<std::string, std::vector<Acl>> acls;
    for (const auto& each : access.acls) acls[each.first.principal].push_back(each.first);
    return acls;
  }

  void LeaveBeforeNewPasswords() {
    auto acls = AclsAt(Stage::kEarlyRevocations);
    const auto is_new = [&](const Difference& member) { return joined_.contains(member.key); };
    for (Change& change : changes_) {
      if (change.id.kind == Kind::kRole && change.stage == Stage::kPrunedPrincipals &&
          std::ranges::any_of(change.differences, is_new) &&
          std::ranges::count(acls[PrincipalOf(change.id)], Permission::kDeny, &Acl::permission) ==
              0)
        change.stage = Stage::kEarlyRevocations;
    }
  }

  // A membership denies, grants or does both, as its role does at that moment.
  void OrderMemberships(Stage from, Stage denying, Stage mixed, Stage granting) {
    auto acls = AclsAt(mixed);
    std::vector<const Change*> earlier;
    for (Change& change : changes_) {
      if (change.id.kind != Kind::kRole || change.stage != from) continue;
      const std::vector<Acl>& own = acls[PrincipalOf(change.id)];
      const auto denials = std::ranges::count(own, Permission::kDeny, &Acl::permission);
      change.stage = denials == 0 ? granting : denying;
      const Permission widening =
          from == Stage::kPrincipals ? Permission::kAllow : Permission::kDeny;
      const bool widens_route = std::ranges::any_of(own, [&](const Acl& acl) {
        return acl.permission == widening && !mirror::AclsByName(acl, routed_).empty();
      });
      if (denials == 0 || denials == std::ssize(own)) {
        if (widens_route) Postpone(change, denials == 0 ? std::set<std::string>() : granted_);
        continue;
      }
      if (widens_route)
        planner_.Reject(change.place,
                        change.id.ToString() +
                            " both allows and denies, so its members could give a right to a route "
                            "that is about to change: apply the route's change first");
      change.stage = mixed;
      for (const Change* other : earlier) {
        if (!Contradict(own, acls[PrincipalOf(other->id)]) || !MayShareMember(change, *other))
          continue;
        planner_.Reject(change.place, change.id.ToString() + " and " + other->id.ToString() +
                                          " deny what the other allows, so a member could gain a "
                                          "right between their changes: apply one of them first");
      }
      earlier.push_back(&change);
    }
  }

  static bool Contradict(const std::vector<Acl>& some, const std::vector<Acl>& others) {
    return std::ranges::any_of(some, [&](const Acl& a) {
      return std::ranges::any_of(others, [&](const Acl& b) {
        return a.permission != b.permission && a.resource_type == b.resource_type &&
               (Covers(a, b) || Covers(b, a));
      });
    });
  }

  Planner& planner_;
  Changes& changes_;
  const security::State before_ = AccessOf(planner_.state);
  // Principals that stand for more users after the plan, and for fewer.
  std::set<std::string> joined_;
  std::set<std::string> left_;
  std::set<std::string> granted_;
  std::set<std::string> revoked_;
  // The topics of routes that are replaced or get another owner.
  std::set<std::string> routed_;
  bool grants_widely_ = false;
};

}  // namespace

void OrderAccessChanges(Planner& planner) { AccessOrder(planner).Run(); }

}  // namespace weir::cli::manifest
