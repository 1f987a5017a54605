// SPDX-License-Identifier: Apache-2.0
#include "controller/service/topic_effects.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "common/access/security_services.h"
#include "common/base/concat.h"
#include "common/consent/hazards.h"
#include "common/metadata/apply.h"
#include "common/metadata/records.h"
#include "common/metadata/topic_config.h"
#include "controller/decide/config_change.h"

namespace weir::service {
namespace {

using metadata::Image;

// It bounds the size of an effect, and the calls that its figures take.
constexpr int kNamedTopicsMax = 200;

void AddOfTopic(const metadata::Topic& topic, consent::Loss loss, consent::Plan& plan) {
  loss.resource = "topics/" + topic.name;
  plan.Bind(loss.resource, topic.id.ToBytes());
  plan.Add(std::move(loss));
}

Image ImageAfter(Image image, const decide::ConfigChange& change) {
  const auto write = [&](const std::string& key, const std::string* value) {
    const metadata::ConfigKey where{change.scope, change.resource, key};
    if (value == nullptr && !image.configs.Contains(where)) return;
    image = metadata::Apply(std::move(image), metadata::ToRecord(where, value));
  };
  for (const auto& [key, value] : change.set) write(key, &value);
  for (const std::string& key : change.reset) write(key, nullptr);
  return image;
}

bool TouchesTopics(const decide::ConfigChange& change) {
  const auto is_hazard = [](const std::string& key) {
    return std::ranges::count(consent::kHazardKeys, key) > 0;
  };
  return std::ranges::any_of(change.set, [&](const auto& each) { return is_hazard(each.first); }) ||
         std::ranges::any_of(change.reset, is_hazard);
}

void AddOfAllTopics(const AdminCalls& calls, const host::Caller& caller, const Image& after,
                    consent::Plan& plan) {
  int named = 0;
  // By setting: one of the losses that are not named, and how many there are.
  std::map<std::string, std::pair<consent::Loss, int64_t>> others;
  for (const auto& [name, id] : after.topic_ids) {
    const metadata::Topic& topic = *after.topics.Find(id);
    const auto losses = consent::TopicHazards(calls.tip(), after, topic);
    if (losses.empty()) continue;
    const bool is_named = calls.security().access.Allows(caller, security::Operation::kDescribe,
                                                         security::Resource::Topic(name)) &&
                          ++named <= kNamedTopicsMax;
    for (const consent::Loss& loss : losses) {
      if (is_named) {
        AddOfTopic(topic, loss, plan);
      } else {
        ++others.try_emplace(loss.setting, loss, 0).first->second.second;
      }
    }
  }
  for (const auto& [setting, counted] : others) {
    plan.Add(consent::Loss{
        .kind = counted.first.kind,
        .resource = std::string(consent::kOtherTopics),
        .description = Concat("puts records of ", consent::Counted(counted.second, "topic"),
                              " at risk that are not named here, through ", setting),
        .setting = setting});
  }
}

}  // namespace

void PlanDeleteTopic(const AdminCalls& calls, const host::Caller& /*caller*/,
                     const decide::Command& command, consent::Plan& plan) {
  const auto& deletion = std::get<decide::DeleteTopic>(command);
  const metadata::Topic* topic =
      deletion.id ? calls.tip().topics.Find(*deletion.id) : calls.tip().TopicNamed(deletion.name);
  if (topic == nullptr) return;
  AddOfTopic(*topic, {.kind = consent::kRecords, .description = "deletes " + topic->name}, plan);
}

void PlanAddPartitions(const AdminCalls& calls, const host::Caller& /*caller*/,
                       const decide::Command& command, consent::Plan& plan) {
  const metadata::Topic* topic =
      calls.tip().TopicNamed(std::get<decide::AddPartitions>(command).topic);
  if (topic == nullptr || !metadata::TopicConfigOf(calls.tip(), topic->id).is_compacted) return;
  AddOfTopic(*topic, consent::KeyOrderLoss(topic->name), plan);
}

void PlanUpdateConfigs(const AdminCalls& calls, const host::Caller& caller,
                       const decide::Command& command, consent::Plan& plan) {
  const Image& tip = calls.tip();
  const auto change = decide::ChangeIn(tip, std::get<decide::UpdateConfigs>(command));
  if (!change) return;
  const Image after = ImageAfter(tip, *change);
  if (change->topic) {
    const metadata::Topic& topic = *tip.topics.Find(*change->topic);
    for (auto& loss : consent::TopicHazards(tip, after, topic)) AddOfTopic(topic, loss, plan);
  } else if (change->scope == metadata::ConfigScope::kCluster) {
    for (auto& loss : consent::ClusterHazards(tip, after)) plan.Add(std::move(loss));
    if (TouchesTopics(*change)) AddOfAllTopics(calls, caller, after, plan);
    for (auto& loss : consent::QueueHazards(tip, after, "")) plan.Add(std::move(loss));
  } else if (change->scope == metadata::ConfigScope::kGroup) {
    for (auto& loss : consent::QueueHazards(tip, after, change->resource))
      plan.Add(std::move(loss));
  }
}

}  // namespace weir::service
