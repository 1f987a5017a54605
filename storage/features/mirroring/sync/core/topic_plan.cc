// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/sync/core/topic_plan.h"

#include <utility>

#include "common/base/excerpt.h"
#include "common/metadata/config_definition.h"
#include "common/metadata/mirror.h"

namespace weir::mirror {
namespace {

// The topic here that follows `source`. Nil: there is none yet. Nothing: it is left alone.
std::optional<TopicId> TargetOf(const metadata::Image& image, const std::string& mirror,
                                const SourceTopic& source) {
  const metadata::Topic* local = image.TopicNamed(source.name);
  if (local == nullptr) return TopicId();
  const metadata::MirroredTopic* state = image.mirrored_topics.Find(local->id);
  if (state == nullptr || state->mirror != mirror || !state->is_copied()) return std::nullopt;
  const bool is_other =
      !state->source_id.is_nil() && !source.id.is_nil() && state->source_id != source.id;
  return is_other ? std::nullopt : std::optional(local->id);
}

// A source begins to have topic ids when it is upgraded.
bool NeedsChange(const metadata::Image& image, const TopicId& target, const SourceTopic& source) {
  return target.is_nil() || image.PartitionCount(target) < std::ssize(source.epochs) ||
         (image.mirrored_topics.Find(target)->source_id.is_nil() && !source.id.is_nil());
}

std::optional<Problem> WhyTaken(const metadata::Image& image, const std::string& mirror,
                                const std::string& name) {
  const metadata::MirroredTopic* state = image.mirrored_topics.Find(image.TopicNamed(name)->id);
  if (state != nullptr && state->mirror == mirror) return std::nullopt;
  const std::string exclude = "exclude it with weir mirror update " + mirror;
  if (state != nullptr && state->is_read_only()) {
    return Problem{
        Causes::CAUSE_NOT_COPIED,
        "the topic is not copied, because mirror " + state->mirror + " copies one of the same name",
        exclude};
  }
  return Problem{Causes::CAUSE_NOT_COPIED,
                 "the topic is not copied, because it exists here already",
                 "make it follow the source with weir mirror failback " + mirror +
                     ", delete it here so that it is copied afresh, or " + exclude};
}

Problem UnreadSettingsProblem(const Refusal& error) {
  Problem problem = SourceProblem({error.code, "its settings cannot be read: " + error.message});
  if (error.code == ErrorCode::kTopicAuthorizationFailed) {
    problem.next_step = "grant DESCRIBE_CONFIGS on the topic at the source";
  }
  return problem;
}

Problem RefusedSettingsProblem(const std::string& mirror,
                               const std::map<std::string, std::string>& refused) {
  std::string message;
  for (const auto& [name, why] : refused) {
    if (!message.empty()) message += "; ";
    message +=
        "the setting " + Excerpt(name, metadata::kConfigWordBytesMax) + " is not copied: " + why;
  }
  return {Causes::CAUSE_NOT_COPIED, std::move(message),
          "change the setting at the source, or exclude it with weir mirror update " + mirror};
}

Problem HeldSettingsProblem(const std::string& mirror, const admin::v1::MirrorSpec& spec,
                            const std::string& topic,
                            const std::map<std::string, std::string>& held) {
  std::string values;
  std::string exclusions;
  for (const auto& [name, value] : held) {
    values += " " + name + "=" + value;
    exclusions += " --exclude-setting " + topic + ":" + name;
  }
  if (!spec.excluded_settings().empty()) exclusions += " and its other exclusions";
  return {Causes::CAUSE_NOT_COPIED, "the source has" + values + ", which would delete records here",
          "correct it at the source, accept it with weir topic configure " + topic + values +
              ", or keep this cluster's own with weir mirror update " + mirror + exclusions};
}

}  // namespace

TopicSelection SelectTopics(const metadata::Image& image, const std::string& mirror,
                            std::vector<SourceTopic> source, const std::string& cursor) {
  TopicSelection selection;
  size_t turns = 0;
  std::string last_turn;
  for (SourceTopic& topic : source) {
    const std::optional<TopicId> target = TargetOf(image, mirror, topic);
    if (!target) {
      if (auto problem = WhyTaken(image, mirror, topic.name)) {
        selection.taken.emplace(topic.name, *std::move(problem));
      }
    } else if (NeedsChange(image, *target, topic)) {
      selection.examined.push_back(std::move(topic));
    } else if (topic.name > cursor && turns < kSettingsTopicsPerRound) {
      ++turns;
      last_turn = topic.name;
      selection.examined.push_back(std::move(topic));
    } else {
      if (topic.name > cursor) selection.cursor = last_turn;
      selection.deferred.push_back(std::move(topic.name));
    }
  }
  return selection;
}

TopicPlan PlanTopic(const metadata::Image& image, const std::string& mirror,
                    const admin::v1::MirrorSpec& spec, const SourceTopic& source,
                    const Answer<SourceSettings>& settings) {
  const std::optional<TopicId> target = TargetOf(image, mirror, source);
  TopicPlan plan;
  if (!target) return plan;
  SettingsPlan wanted;
  if (settings) {
    wanted = PlanSettings(spec, image, *target, source.name, *settings);
    if (!wanted.refused.empty()) plan.problem = RefusedSettingsProblem(mirror, wanted.refused);
    if (!wanted.held.empty())
      plan.problem = HeldSettingsProblem(mirror, spec, source.name, wanted.held);
  } else {
    plan.problem = UnreadSettingsProblem(settings.error());
    if (target->is_nil()) return plan;
  }
  wanted.changes.merge(wanted.pins);
  if (wanted.changes.empty() && !NeedsChange(image, *target, source)) return plan;
  plan.change = node::v1::ChangeMirrorRequest::Topic();
  plan.change->set_name(source.name);
  plan.change->set_source_topic_id(source.id.ToBytes());
  for (const LeaderEpoch epoch : source.epochs) plan.change->add_source_epochs(epoch.value());
  for (const auto& [name, value] : wanted.changes) {
    auto& setting = *plan.change->add_settings();
    setting.set_key(name);
    setting.set_value(value);
  }
  return plan;
}

}  // namespace weir::mirror
