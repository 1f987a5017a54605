// SPDX-License-Identifier: Apache-2.0
// What the steps of PlanChanges share. Pure. A Planner borrows its inputs.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "cli/manifest/plan/plan.h"
#include "common/security/state.h"

namespace weir::cli::manifest {

struct Planner {
  const Objects& wanted;
  const ClusterState& state;
  const PlanOptions& options;
  Plan plan = {};
  // Promoted topics that the files do not have yet. Nor will they have the ACLs of their clients.
  std::set<std::string> unlisted_promoted = {};
  std::set<std::string> dead_letter_topics = {};

  // The reference is valid until the next call.
  Change& Add(Action action, const Object& object, Stage stage, Differences differences, Call call);
  void Reject(Place place, std::string message);

  // An entry that `object` lacks is removed if it is pruned, and otherwise gets a warning.
  Differences DiffEntries(const Object& object, const Object* live);
  // Nothing if it cannot be had. That is then reported, as the mode demands.
  std::optional<std::string> SecretOf(const Object& object, const std::string& key);
  bool Deletes(const Id& id) const;
  bool Prunes(const Id& id) const;
  bool PrunesByName(const Id& id) const;
};

Differences DiffValues(const Values& before, const Values& after);

// For an object of the manifest. `live` is null if the cluster lacks it. An acl, a quota and
// settings are pruned as an object without entries.
void PlanSettings(Planner& planner, const Object& object, const Object* live);
void PlanTopic(Planner& planner, const Object& object, const Object* live);
void PlanUser(Planner& planner, const Object& object, const Object* live);
void PlanRole(Planner& planner, const Object& object, const Object* live);
void PlanAcl(Planner& planner, const Object& object, const Object* live);
void PlanQuota(Planner& planner, const Object& object, const Object* live);
void PlanMirror(Planner& planner, const Object& object, const Object* live);
void PlanRoute(Planner& planner, const Object& object, const Object* live);

void PruneTopic(Planner& planner, const Object& live);
void PruneUser(Planner& planner, const Object& live);
void PruneRole(Planner& planner, const Object& live);
void PruneMirror(Planner& planner, const Object& live);
void PruneRoute(Planner& planner, const Object& live);

// Each with the line that names it.
std::map<std::string, int> TopicsOf(const Object& route);
// What else has created or uses a live object, which is then pruned only by its full name. Empty:
// nothing.
std::string WhySpared(const Planner& planner, const Id& id);
// A route that exists after the plan is owned by this user, or by a member of this role.
bool RunsARoute(const Planner& planner, const std::string& principal);

// These judge the changes together.
void OrderSettingChanges(Planner& planner);
void CheckTopicNames(Planner& planner);
void CheckTopicsInUse(Planner& planner);
void WarnOfMirrorConflicts(Planner& planner);
// Gives the changes of users, roles and ACLs their stages.
void OrderAccessChanges(Planner& planner);
// The changes are in their order.
void CheckOwnAccess(Planner& planner);
void CheckInterimAccess(Planner& planner);

// The ACLs and roles of a cluster, and what a change of the plan makes of them.
security::State AccessOf(const ClusterState& state);
void ApplyToAccess(const Objects& wanted, const ClusterState& state, const Change& change,
                   security::State& access);

}  // namespace weir::cli::manifest
