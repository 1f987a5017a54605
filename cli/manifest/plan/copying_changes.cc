// SPDX-License-Identifier: Apache-2.0
// Routes and mirrors.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "cli/manifest/format/keys.h"
#include "cli/manifest/format/mirror_fields.h"
#include "cli/manifest/plan/planner.h"
#include "common/security/identity.h"
#include "common/text/nearest.h"
#include "proto/admin/routes.pb.h"

namespace weir::cli::manifest {
namespace {

// Their order has no effect.
std::set<std::string> RuleSetOf(const Object& route) {
  std::set<std::string> rules;
  for (const Value& rule : route.rules) rules.insert(Legible(rule.shown));
  return rules;
}

std::optional<Place> FirstEditOf(const Object& route, const Object& live) {
  for (const char* key : {"source", "invalid-target"}) {
    if (route.Field(key) != live.Field(key)) return route.PlaceOf(key);
  }
  const std::set<std::string> rules = RuleSetOf(live);
  for (const Value& rule : route.rules) {
    if (!rules.contains(Legible(rule.shown))) return route.place.At(rule.line);
  }
  return RuleSetOf(route) == rules ? std::nullopt : std::optional(route.place);
}

std::string UnknownTopic(const Planner& planner, const std::string& topic) {
  std::vector<std::string> names;
  for (const Objects* objects : {&planner.wanted, &planner.state.objects}) {
    for (const auto& [id, object] : *objects) {
      if (id.kind == Kind::kTopic) names.push_back(id.name);
    }
  }
  const auto nearest = Nearest(topic, names);
  return "topic " + Legible(topic) + " is neither in the files nor in the cluster; " +
         (nearest ? "did you mean " + *nearest + "?" : "define it");
}

// Returns whether they all exist already.
bool CheckTopicsOf(Planner& planner, const Object& route) {
  const bool may_be_mirrored = std::ranges::any_of(
      planner.plan.changes, [](const Change& each) { return each.id.kind == Kind::kMirror; });
  bool all_exist = true;
  for (const auto& [topic, line] : TopicsOf(route)) {
    if (planner.state.topics.contains(topic)) continue;
    if (planner.wanted.contains({Kind::kTopic, topic}) ||
        (may_be_mirrored && topic == route.Text("source"))) {
      all_exist = false;
    } else if (!planner.state.partial_kinds.contains(Kind::kTopic)) {
      planner.Reject(route.place.At(line), UnknownTopic(planner, topic));
    }
  }
  return all_exist;
}

void CreateRoute(Planner& planner, const Object& route) {
  admin::CreateRouteRequest request;
  request.set_name("routes/" + route.id.name);
  request.set_source(route.Text("source"));
  request.set_invalid_target(route.Text("invalid-target"));
  request.set_from_beginning(route.Text("from-beginning") == "true");
  if (const std::string owner = route.Text("owner");
      !owner.empty() && owner != planner.state.caller.principal) {
    request.set_owner_user(owner.substr(security::kUserPrefix.size()));
  }
  Values fields = route.fields;
  if (fields.erase("pattern-version") > 0) {
    planner.plan.warnings.push_back(
        {route.PlaceOf("pattern-version"),
         route.id.ToString() + " was written for pattern version " + route.Text("pattern-version") +
             ", and a new route gets the cluster's newest, which may match other records: try its "
             "rules with weir route test, and remove this key"});
  }
  Differences differences = DiffValues({}, fields);
  for (const Value& rule : route.rules) {
    admin::RouteRule& added = *request.add_rules();
    added.set_target(TextOf(rule.shown["target"]));
    added.set_pattern(Legible(rule.shown["pattern"]));
    differences.push_back(
        {"rule " + std::to_string(request.rules_size()), Json(), rule.shown, rule.line});
  }
  admin::TestRouteRequest test;
  *test.mutable_rules() = request.rules();
  const bool has_topics = CheckTopicsOf(planner, route);
  Change& change = planner.Add(Action::kCreate, route, Stage::kRoutes, std::move(differences),
                               Call::Of("Routes/CreateRoute", std::move(request)));
  change.can_be_validated = has_topics;
  change.partial_check = Call::Of("Routes/TestRoute", std::move(test));
}

void PlanOwner(Planner& planner, const Object& route, const Object& live) {
  const std::string& caller = planner.state.caller.principal;
  const std::string owner = route.Text("owner");
  const std::string present = live.Text("owner");
  if (owner.empty() || owner == present) return;
  admin::SetRouteOwnerRequest request;
  request.set_name("routes/" + route.id.name);
  if (owner != caller) request.set_user(owner.substr(security::kUserPrefix.size()));
  planner.Add(Action::kUpdate, route, Stage::kRouteOwners,
              {Difference{"owner", present, owner, route.PlaceOf("owner").line}},
              Call::Of("Routes/SetRouteOwner", std::move(request)));
}

// Returns whether all could be read.
bool AddSecrets(Planner& planner, const Object& mirror, bool is_new, admin::MirrorSecrets& secrets,
                Differences& differences) {
  bool has_all = true;
  for (const std::string& key : SecretsNeededBy(mirror)) {
    const auto reference = mirror.secrets.find(key);
    const bool is_named = reference != mirror.secrets.end();
    // The cluster keeps the stored one, or says why it cannot.
    if (!is_new && !is_named) continue;
    const auto secret = planner.SecretOf(mirror, key);
    has_all = has_all && secret.has_value();
    const std::string field(std::ranges::find(kKeys, key, &Key::name)->field);
    admin::MirrorSecrets::GetReflection()->SetString(
        &secrets, admin::MirrorSecrets::GetDescriptor()->FindFieldByName(field),
        secret.value_or(""));
    differences.push_back({key, Json(), kHiddenSecret, is_named ? reference->second.line : 0});
  }
  return has_all;
}

template <class Request>
Request ForMirror(const Object& mirror, const admin::MirrorSecrets& secrets) {
  Request request;
  request.set_name("mirrors/" + mirror.id.name);
  *request.mutable_spec() = SpecOf(mirror.fields);
  *request.mutable_secrets() = secrets;
  return request;
}

}  // namespace

std::map<std::string, int> TopicsOf(const Object& route) {
  std::map<std::string, int> topics;
  for (const char* key : {"source", "invalid-target"}) {
    if (route.fields.contains(key)) topics.try_emplace(route.Text(key), route.PlaceOf(key).line);
  }
  for (const Value& rule : route.rules) topics.try_emplace(TextOf(rule.shown["target"]), rule.line);
  return topics;
}

void PlanRoute(Planner& planner, const Object& object, const Object* live) {
  if (live == nullptr) return CreateRoute(planner, object);
  if (const auto edit = FirstEditOf(object, *live)) {
    planner.Reject(*edit, object.id.ToString() +
                              " exists with other topics or rules, which cannot be changed: give "
                              "it a new name, and prune the old route when that has no lag");
  }
  PlanOwner(planner, object, *live);
}

void PruneRoute(Planner& planner, const Object& live) {
  admin::DeleteRouteRequest request;
  request.set_name("routes/" + live.id.name);
  const bool is_replaced = std::ranges::any_of(planner.wanted, [&](const auto& each) {
    return each.first.kind == Kind::kRoute && !planner.state.objects.contains(each.first) &&
           each.second.Text("source") == live.Text("source");
  });
  planner.Add(Action::kDelete, live, is_replaced ? Stage::kPrunedRoutes : Stage::kUnreplacedRoutes,
              {}, Call::Of("Routes/DeleteRoute", std::move(request)));
}

void PlanMirror(Planner& planner, const Object& object, const Object* live) {
  const bool is_new = live == nullptr;
  Differences differences = DiffValues(is_new ? Values() : live->fields, object.fields);
  const bool changes_login = std::ranges::any_of(
      differences, [](const Difference& each) { return each.key.starts_with("source"); });
  admin::MirrorSecrets secrets;
  bool has_secrets = true;
  if (changes_login || planner.options.updates_secrets) {
    has_secrets = AddSecrets(planner, object, is_new, secrets, differences);
  }
  if (differences.empty()) return;
  Call call = is_new ? Call::Of("Mirrors/CreateMirror",
                                ForMirror<admin::CreateMirrorRequest>(object, secrets))
                     : Call::Of("Mirrors/UpdateMirror",
                                ForMirror<admin::UpdateMirrorRequest>(object, secrets));
  Change& change = planner.Add(is_new ? Action::kCreate : Action::kUpdate, object,
                               Stage::kGroupsAndMirrors, std::move(differences), std::move(call));
  change.can_be_validated = has_secrets;
}

void PruneMirror(Planner& planner, const Object& live) {
  admin::DeleteMirrorRequest request;
  request.set_name("mirrors/" + live.id.name);
  planner.Add(Action::kDelete, live, Stage::kPrunedMirrors, {},
              Call::Of("Mirrors/DeleteMirror", std::move(request)));
}

void CheckTopicsInUse(Planner& planner) {
  const auto check = [&](const Object& user, const std::string& topic, int line) {
    if (!planner.Deletes({Kind::kTopic, topic})) return;
    planner.Reject(user.place.At(line), "--prune would delete topic " + topic + ", which " +
                                            user.id.ToString() +
                                            " uses: add the topic to the files");
  };
  for (const Objects* objects : {&planner.wanted, &planner.state.objects}) {
    for (const auto& [id, object] : *objects) {
      const bool is_replaced = objects != &planner.wanted && planner.wanted.contains(id);
      if (is_replaced || planner.Deletes(id)) continue;
      if (id.kind == Kind::kRoute) {
        for (const auto& [topic, line] : TopicsOf(object)) check(object, topic, line);
      }
      const auto dead_letters = object.entries.find("errors.deadletterqueue.topic.name");
      if (dead_letters == object.entries.end()) continue;
      check(object, dead_letters->second.text, dead_letters->second.line);
    }
  }
}

}  // namespace weir::cli::manifest
