// SPDX-License-Identifier: Apache-2.0
// Topics, and the settings of all kinds that have them.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "cli/manifest/format/setting.h"
#include "cli/manifest/plan/planner.h"
#include "common/consent/hazards.h"
#include "common/metadata/cluster_config_table.h"
#include "proto/admin/admin.pb.h"
#include "proto/admin/operations.pb.h"

namespace weir::cli::manifest {
namespace {

void SetConfig(admin::Config& config, const std::string& key, const Value& value) {
  config.set_key(key);
  config.set_value(value.text);
}

// 0 asks for the cluster's default.
int32_t CountOf(const Object& topic, const std::string& key) {
  return topic.fields.contains(key) ? topic.Field(key).get<int32_t>() : 0;
}

void CreateTopic(Planner& planner, const Object& object) {
  admin::CreateTopicRequest request;
  request.set_topic(object.id.name);
  request.set_partition_count(CountOf(object, "partitions"));
  request.set_replication_factor(CountOf(object, "replicas"));
  for (const auto& [key, value] : object.entries) SetConfig(*request.add_configs(), key, value);
  Differences differences = DiffValues({}, object.fields);
  std::ranges::move(DiffValues({}, object.entries), std::back_inserter(differences));
  planner.Add(Action::kCreate, object, Stage::kTopics, std::move(differences),
              Call::Of("Topics/CreateTopic", std::move(request)));
}

void PlanPartitions(Planner& planner, const Object& object, const Object& live) {
  const int32_t count = CountOf(object, "partitions");
  const int32_t present = CountOf(live, "partitions");
  const Place place = object.PlaceOf("partitions");
  if (count == 0 || count == present) return;
  if (count < present) {
    return planner.Reject(place, object.id.ToString() + " has " + live.Text("partitions") +
                                     " partitions, and a topic cannot lose any: write " +
                                     live.Text("partitions") + " or more");
  }
  admin::AddPartitionsRequest request;
  request.set_name("topics/" + object.id.name);
  request.set_partition_count(count);
  planner.Add(Action::kUpdate, object, Stage::kPartitions,
              {Difference{"partitions", present, count, place.line}},
              Call::Of("Topics/AddPartitions", std::move(request)));
}

void PlanReplicas(Planner& planner, const Object& object, const Object& live) {
  const int32_t count = CountOf(object, "replicas");
  const int32_t present = CountOf(live, "replicas");
  const Place place = object.PlaceOf("replicas");
  const TopicState& state = planner.state.topics.at(live.id.name);
  const bool is_even = state.least_replica_count == state.most_replica_count;
  if (count == 0 || (count == present && is_even)) return;
  const Json before =
      is_even ? Json(present)
              : Json(std::to_string(state.least_replica_count) + " to " + std::to_string(present));
  admin::ChangeReplicationRequest request;
  auto& topic = *request.add_topics();
  topic.set_name("topics/" + object.id.name);
  topic.set_replication_factor(count);
  planner.Add(Action::kUpdate, object, Stage::kReplicas,
              {Difference{"replicas", before, count, place.line}},
              Call::Of("Operations/ChangeReplication", std::move(request)));
}

bool IsHazardKey(const std::string& key) {
  return std::ranges::count(consent::kHazardKeys, key) > 0;
}

// The settings that `change` sets, and without a value those that it resets.
std::map<std::string, std::optional<std::string>> NewValuesOf(const Change* change) {
  std::map<std::string, std::optional<std::string>> values;
  if (change == nullptr) return values;
  const auto& request = dynamic_cast<const admin::UpdateConfigsRequest&>(*change->call.request);
  for (const admin::Config& config : request.set()) values[config.key()] = config.value();
  for (const std::string& key : request.reset()) values[key] = std::nullopt;
  return values;
}

// What is in effect for a topic once the given changes are made. Either may be null.
SettingTexts RetentionAfter(const Object& live, SettingTexts settings, const Change* of_cluster,
                            const Change* of_topic) {
  const auto defaults = NewValuesOf(of_cluster);
  const auto own = NewValuesOf(of_topic);
  for (auto& [key, value] : settings) {
    if (const auto found = defaults.find(key); found != defaults.end()) {
      value = found->second.value_or(std::string(metadata::FindConfig(key)->default_value));
    }
    if (const auto found = own.find(key); found != own.end()) {
      value = found->second.value_or(value);
    } else if (live.entries.contains(key)) {
      value = live.entries.at(key).text;
    }
  }
  return settings;
}

// By the rules that the cluster applies too, but without figures.
std::set<std::string> LostAfter(const Object& live, const TopicState& topic,
                                const Change* of_cluster, const Change* of_topic) {
  const auto settings_after = [&](const Change* cluster, const Change* own) {
    return [settings = RetentionAfter(live, topic.inherited, cluster, own)](std::string_view key) {
      return settings.at(std::string(key));
    };
  };
  std::set<std::string> lost;
  for (const consent::Loss& loss : consent::TopicHazards(
           {live.id.name, topic.is_tiered, topic.most_replica_count},
           settings_after(nullptr, nullptr), settings_after(of_cluster, of_topic))) {
    lost.insert(loss.description);
  }
  return lost;
}

// The two changes are separate calls, so what holds between them must not destroy records either.
void OrderChangesOf(Planner& planner, const Object& live, const TopicState& topic,
                    Change& of_cluster, Change& of_topic) {
  const std::set<std::string> lost = LostAfter(live, topic, &of_cluster, &of_topic);
  if (!std::ranges::includes(lost, LostAfter(live, topic, &of_cluster, nullptr))) {
    of_topic.stage = Stage::kTopicsBeforeCluster;
    if (!std::ranges::includes(lost, LostAfter(live, topic, nullptr, &of_topic))) {
      return planner.Reject(
          of_topic.place,
          live.id.ToString() +
              " could lose records between its change and the "
              "cluster's, in either order: first apply only the settings that it adds");
    }
  }
  of_topic.losses.assign(lost.begin(), lost.end());
  for (Change* each : {&of_cluster, &of_topic}) each->foreseen.insert("topics/" + live.id.name);
}

// The cluster's preview has this loss only if the topic is compacted already.
void ForeseeKeyOrder(const Object& live, const TopicState& topic, const Change* of_cluster,
                     const Change* of_topic, Change& growth) {
  const auto is_compacted = [&](const Change* cluster, const Change* own) {
    return RetentionAfter(live, topic.inherited, cluster, own)["cleanup.policy"].contains(
        "compact");
  };
  if (is_compacted(nullptr, nullptr) || !is_compacted(of_cluster, of_topic)) return;
  const consent::Loss loss = consent::KeyOrderLoss(live.id.name);
  growth.losses.push_back(loss.description);
  growth.foreseen.insert(loss.resource);
}

}  // namespace

void PlanSettings(Planner& planner, const Object& object, const Object* live) {
  Differences differences = planner.DiffEntries(object, live);
  if (differences.empty()) return;
  const Kind kind = object.id.kind;
  admin::UpdateConfigsRequest request;
  request.set_name(ConfigsNameOf(object.id));
  for (const Difference& each : differences) {
    if (each.after.is_null()) {
      request.add_reset(each.key);
    } else {
      SetConfig(*request.add_set(), each.key, object.entries.at(each.key));
    }
  }
  const Stage stage = kind == Kind::kCluster ? Stage::kCluster
                      : kind == Kind::kTopic ? Stage::kTopics
                                             : Stage::kGroupsAndMirrors;
  planner.Add(Action::kUpdate, object, stage, std::move(differences),
              Call::Of("Configs/UpdateConfigs", std::move(request)));
}

void PlanTopic(Planner& planner, const Object& object, const Object* live) {
  if (live == nullptr) return CreateTopic(planner, object);
  PlanReplicas(planner, object, *live);
  PlanSettings(planner, object, live);
  PlanPartitions(planner, object, *live);
}

void PruneTopic(Planner& planner, const Object& live) {
  // By id, so that a topic which was recreated since the question stays.
  admin::DeleteTopicRequest request;
  request.set_topic_id(planner.state.topics.at(live.id.name).topic_id);
  planner.Add(Action::kDelete, live, Stage::kPrunedTopicsAndQuotas, {},
              Call::Of("Topics/DeleteTopic", std::move(request)));
}

void OrderSettingChanges(Planner& planner) {
  std::map<Id, Change*> changes;
  for (Change& change : planner.plan.changes) {
    const bool matters = change.call.method == "Configs/UpdateConfigs" &&
                         std::ranges::any_of(change.differences, IsHazardKey, &Difference::key);
    if (matters) changes[change.id] = &change;
  }
  const auto of_cluster = changes.extract({Kind::kCluster, ""});
  for (Change& each : planner.plan.changes) {
    if (each.call.method != "Topics/AddPartitions") continue;
    ForeseeKeyOrder(*planner.state.Find(each.id), planner.state.topics.at(each.id.name),
                    of_cluster ? of_cluster.mapped() : nullptr,
                    changes.contains(each.id) ? changes.at(each.id) : nullptr, each);
  }
  for (const auto& [id, of_topic] : changes) {
    const Object& live = *planner.state.Find(id);
    const TopicState& topic = planner.state.topics.at(id.name);
    if (of_cluster) {
      OrderChangesOf(planner, live, topic, *of_cluster.mapped(), *of_topic);
    } else {
      of_topic->losses_unless_validated = LostAfter(live, topic, nullptr, of_topic);
    }
  }
}

// The cluster would notice this only after it has created the first of the two.
void CheckTopicNames(Planner& planner) {
  std::map<std::string, std::string> names;
  for (const auto& [id, object] : planner.wanted) {
    if (id.kind != Kind::kTopic) continue;
    std::string metric_name = id.name;
    std::ranges::replace(metric_name, '.', '_');
    const auto [first, is_new] = names.try_emplace(metric_name, id.name);
    if (is_new) continue;
    planner.Reject(object.place, id.ToString() + " collides with " + first->second +
                                     ": names must differ in more than '.' and '_'");
  }
}

}  // namespace weir::cli::manifest
