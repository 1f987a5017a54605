// SPDX-License-Identifier: Apache-2.0
// Warns where the files and a mirror both claim a topic.
#include <algorithm>
#include <string>

#include "cli/manifest/plan/planner.h"
#include "common/mirroring/settings.h"

namespace weir::cli::manifest {
namespace {

bool MirrorSelects(const Object& mirror, const std::string& topic) {
  const auto matches = [&](const Json& filter) { return mirror::Matches(TextOf(filter), topic); };
  const Json included = mirror.Field("topics");
  const Json excluded = mirror.Field("exclude-topics");
  return (included.empty() || std::any_of(included.begin(), included.end(), matches)) &&
         std::none_of(excluded.begin(), excluded.end(), matches);
}

void WarnOfShadowing(Planner& planner, const Change& creation) {
  for (auto at = planner.wanted.lower_bound({Kind::kMirror, ""});
       at != planner.wanted.end() && at->first.kind == Kind::kMirror; ++at) {
    if (!MirrorSelects(at->second, creation.id.name)) continue;
    planner.plan.warnings.push_back(
        {creation.place, creation.id.ToString() + " is created here, so " + at->first.ToString() +
                             " will not copy a topic of that name"});
  }
}

void WarnOfUndoing(Planner& planner, const Change& update) {
  const auto topic = planner.state.topics.find(update.id.name);
  if (topic == planner.state.topics.end() || !topic->second.is_mirrored) return;
  for (const Difference& each : update.differences) {
    if (mirror::IsClusterSpecific(each.key)) continue;
    planner.plan.warnings.push_back(
        {update.place, "the mirror of " + update.id.ToString() + " sets " + each.key +
                           " to the source's value, unless that would delete records or "
                           "exclude-settings has it"});
  }
}

}  // namespace

void WarnOfMirrorConflicts(Planner& planner) {
  for (const Change& change : planner.plan.changes) {
    if (change.id.kind != Kind::kTopic) continue;
    if (change.action == Action::kCreate) WarnOfShadowing(planner, change);
    if (change.call.method == "Configs/UpdateConfigs") WarnOfUndoing(planner, change);
  }
}

}  // namespace weir::cli::manifest
