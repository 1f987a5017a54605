// SPDX-License-Identifier: Apache-2.0
#include "cli/manifest/plan/plan.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "cli/connection/secret_input.h"
#include "cli/manifest/format/setting.h"
#include "cli/manifest/plan/planner.h"
#include "cli/mirroring/source/pem_blocks.h"
#include "common/base/strings.h"
#include "common/text/text_file.h"

namespace weir::cli::manifest {
namespace {

struct KindSteps {
  void (*plan)(Planner&, const Object&, const Object*);
  // Null if the object consists only of its entries.
  void (*prune)(Planner&, const Object&) = nullptr;
};

// In the order of Kind.
constexpr std::array<KindSteps, kKindWords.size()> kSteps = {{{PlanSettings},
                                                              {PlanUser, PruneUser},
                                                              {PlanRole, PruneRole},
                                                              {PlanAcl},
                                                              {PlanQuota},
                                                              {PlanTopic, PruneTopic},
                                                              {PlanSettings},
                                                              {PlanSettings},
                                                              {PlanMirror, PruneMirror},
                                                              {PlanRoute, PruneRoute}}};

const KindSteps& StepsOf(Kind kind) { return kSteps.at(std::to_underlying(kind)); }

// `weir cluster init` sets min.insync.replicas, and resetting it would let writes be lost.
bool IsSetByWeir(Kind kind, const std::string& key) {
  return IsThrottle(key) || (kind == Kind::kCluster && key == "min.insync.replicas");
}

void Prune(Planner& planner, const Object& live) {
  const KindSteps& steps = StepsOf(live.id.kind);
  if (steps.prune != nullptr) return steps.prune(planner, live);
  steps.plan(planner, Object{.id = live.id}, &live);
}

// The wrong file or a mistyped prefix must not delete everything. A whole name is deliberate.
void CheckPruneScope(Planner& planner, const Selector& scope) {
  const auto is_defined = [&](const auto& entry) { return scope.Matches(entry.first); };
  if (!scope.is_prefix || std::ranges::any_of(planner.wanted, is_defined)) return;
  const Changes& changes = planner.plan.changes;
  const auto first = std::ranges::find_if(changes, [&](const Change& each) {
    return scope.Matches(each.id) && !planner.PrunesByName(each.id);
  });
  if (first == changes.end()) return;
  const std::string advice =
      scope.id.kind == Kind::kCluster
          ? "add a document with kind: cluster"
          : "name each, as in --prune " + Selector{first->id, /*is_prefix=*/false}.ToString();
  planner.Reject({}, "--prune " + scope.ToString() +
                         " would remove all that it selects, because the files define none of it; "
                         "if that is meant, " +
                         advice);
}

// It may be a typing error or a regular expression, and then protects nothing.
void WarnOfUnusedKeep(Planner& planner, const Selector& kept) {
  const auto matches = [&](const auto& each) { return kept.Matches(each.first); };
  if (std::ranges::any_of(planner.state.objects, matches)) return;
  planner.plan.warnings.push_back(
      {{},
       "--keep " + kept.ToString() +
           " matches nothing; it takes a name or a prefix, and no regular expression"});
}

void WarnOfSpared(Planner& planner, const Id& id) {
  if (id.kind == Kind::kTopic) {
    const TopicState& topic = planner.state.topics.at(id.name);
    if (topic.is_mirrored || topic.is_protected) return;
  }
  planner.plan.warnings.push_back({{},
                                   "--prune spares " + id.ToString() + ", because " +
                                       WhySpared(planner, id) +
                                       "; add it to the files, or name it with --keep or --prune " +
                                       Selector{id, /*is_prefix=*/false}.ToString()});
}

void WarnOfRouteOwner(Planner& planner, const Object& object, const std::string& removed) {
  const Id& id = object.id;
  if (id.kind != Kind::kRole && id.kind != Kind::kAcl) return;
  if (!RunsARoute(planner, id.kind == Kind::kRole ? removed : id.name)) return;
  planner.plan.warnings.push_back(
      {object.place, id.ToString() + " loses " + Legible(removed) +
                         ", which may stop a route that runs with its rights"});
}

Changes ByStage(Changes changes) {
  std::map<Stage, Changes> stages;
  for (Change& change : changes) stages[change.stage].push_back(std::move(change));
  Changes sorted;
  for (auto& [stage, some] : stages) std::ranges::move(some, std::back_inserter(sorted));
  return sorted;
}

}  // namespace

Change& Planner::Add(Action action, const Object& object, Stage stage, Differences differences,
                     Call call) {
  return plan.changes.emplace_back(Change{.action = action,
                                          .id = object.id,
                                          .place = object.place,
                                          .stage = stage,
                                          .differences = std::move(differences),
                                          .call = std::move(call)});
}

void Planner::Reject(Place place, std::string message) {
  plan.mistakes.push_back({std::move(place), std::move(message)});
}

Differences Planner::DiffEntries(const Object& object, const Object* live) {
  const Id& id = object.id;
  const bool has_settings = HasSettings(id.kind);
  // A mirror stores its source's defaults as the topic's own settings, which no file lists.
  const auto topic = id.kind == Kind::kTopic ? state.topics.find(id.name) : state.topics.end();
  const bool is_copy = topic != state.topics.end() &&
                       (topic->second.is_mirrored || !topic->second.origin_mirror.empty());
  const bool only_names_cluster =
      id.kind == Kind::kCluster && object.entries.empty() && !object.Text("id").empty();
  if (only_names_cluster && !Prunes(id)) return {};
  const bool prunes =
      (!is_copy || PrunesByName(id)) &&
      (Prunes(id) || (has_settings && options.prunes_settings && !AnyMatches(options.keep, id)));
  Differences differences;
  std::vector<std::string> unlisted;
  for (Difference& each : DiffValues(live != nullptr ? live->entries : Values(), object.entries)) {
    if (each.after.is_null() && has_settings && IsSetByWeir(id.kind, each.key)) continue;
    const bool is_mirrored =
        each.after.is_null() && live != nullptr &&
        (id.kind == Kind::kAcl ? state.mirrored_acls.contains(live->acls.at(each.key))
                               : state.mirrored_entries.contains({id, each.key}));
    if (is_mirrored && !PrunesByName(id)) continue;
    if (each.after.is_null() && !prunes) {
      unlisted.push_back(Legible(each.key));
      continue;
    }
    if (each.after.is_null()) WarnOfRouteOwner(*this, object, each.key);
    differences.push_back(std::move(each));
  }
  if (unlisted.empty()) return differences;
  std::string remedy = has_settings ? "config resets" : WordFor(id.kind) + " removes";
  if (is_copy) remedy = "topic:" + id.name + " resets";
  plan.warnings.push_back({object.place, id.ToString() + " keeps what the file does not list: " +
                                             Joined(unlisted, ", ") + "; --prune " + remedy +
                                             " that"});
  return differences;
}

std::optional<std::string> Planner::SecretOf(const Object& object, const std::string& key) {
  if (options.mode == Mode::kCheck) return std::nullopt;
  const auto reference = object.secrets.find(key);
  if (reference == object.secrets.end()) {
    Reject(object.place, object.id.ToString() +
                             " does not exist, and creating it needs a secret: " + "add " + key +
                             "-file: FILE or " + key + "-env: VARIABLE");
    return std::nullopt;
  }
  auto secret = options.read_secret(reference->second);
  const bool is_key = key == "source-key";
  if (secret && !is_key) secret = DecodeText(*secret);
  if (secret) secret = is_key ? PrivateKeyIn(*secret) : SecretIn(*secret);
  if (secret) return *secret;
  const bool is_needed = options.mode == Mode::kApply;
  (is_needed ? plan.mistakes : plan.warnings)
      .push_back({object.place.At(reference->second.line),
                  "the " + key + " of " + object.id.ToString() + ": " + secret.error().message +
                      (is_needed ? "" : "; without --dry-run, this is an error")});
  return std::nullopt;
}

bool Planner::Prunes(const Id& id) const {
  return AnyMatches(options.prune, id) && !AnyMatches(options.keep, id);
}

bool Planner::PrunesByName(const Id& id) const {
  return std::ranges::any_of(
      options.prune, [&](const Selector& each) { return !each.is_prefix && each.Matches(id); });
}

bool Planner::Deletes(const Id& id) const {
  if (wanted.contains(id) || state.Find(id) == nullptr || !Prunes(id)) return false;
  if (!PrunesByName(id) && !WhySpared(*this, id).empty()) return false;
  if (id.kind != Kind::kTopic) return true;
  const TopicState& topic = state.topics.at(id.name);
  return !topic.is_mirrored && !topic.is_protected;
}

Differences DiffValues(const Values& before, const Values& after) {
  Differences differences;
  for (const auto& [key, value] : after) {
    const auto old = before.find(key);
    const Json old_value = old == before.end() ? Json() : old->second.shown;
    if (old_value != value.shown) differences.push_back({key, old_value, value.shown, value.line});
  }
  for (const auto& [key, value] : before) {
    if (!after.contains(key)) differences.push_back({key, value.shown, Json()});
  }
  return differences;
}

Plan PlanChanges(const Objects& wanted, const ClusterState& state, const PlanOptions& options) {
  Planner planner{wanted, state, options};
  planner.plan.cluster_id = state.cluster_id;
  if (const auto cluster = wanted.find({Kind::kCluster, ""}); cluster != wanted.end()) {
    const std::string meant = cluster->second.Text("id");
    if (!meant.empty() && meant != state.cluster_id) {
      planner.Reject(cluster->second.PlaceOf("id"), "the files are for cluster " + Legible(meant) +
                                                        ", and this is " + state.cluster_id +
                                                        "; check --bootstrap or the profile");
      return std::move(planner.plan);
    }
  }
  for (const auto& [name, topic] : state.topics) {
    if (topic.gets_dead_letters) planner.dead_letter_topics.insert(name);
    if (topic.origin_mirror.empty() || topic.is_mirrored || wanted.contains({Kind::kTopic, name}))
      continue;
    planner.unlisted_promoted.insert(name);
  }
  for (const auto& [id, object] : wanted) StepsOf(id.kind).plan(planner, object, state.Find(id));
  for (const auto& [id, live] : state.objects) {
    if (planner.Deletes(id)) {
      Prune(planner, live);
    } else if (!wanted.contains(id) && planner.Prunes(id)) {
      WarnOfSpared(planner, id);
    }
  }
  for (const Selector& scope : options.prune) CheckPruneScope(planner, scope);
  for (const Selector& kept : options.keep) WarnOfUnusedKeep(planner, kept);
  OrderSettingChanges(planner);
  CheckTopicNames(planner);
  CheckTopicsInUse(planner);
  WarnOfMirrorConflicts(planner);
  OrderAccessChanges(planner);
  planner.plan.changes = ByStage(std::move(planner.plan.changes));
  CheckOwnAccess(planner);
  if (planner.plan.mistakes.empty()) CheckInterimAccess(planner);
  return std::move(planner.plan);
}

}  // namespace weir::cli::manifest
