// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/share_config.h"

#include <ranges>
#include "common/base/strings.h"
#include "common/metadata/cluster_config.h"
#include "common/metadata/group_settings.h"
#include "common/metadata/topic_name.h"

namespace weir::metadata {
namespace {

OffsetReset OffsetResetIn(const std::string& text) {
  if (const auto age = ParseByDuration(text)) return {OffsetReset::Kind::kByDuration, *age};
  return {text == "earliest" ? OffsetReset::Kind::kEarliest : OffsetReset::Kind::kLatest};
}

std::optional<DeadLetterOwner> DeadLetterOwnerOf(const Image& image, const std::string& group) {
  const std::string* text = image.configs.Find({ConfigScope::kGroup, group, kDeadLetterOwnerKey});
  if (text == nullptr) return std::nullopt;
  std::vector<std::string> lines;
  for (const auto line : std::views::split(*text, '\n'))
    lines.emplace_back(line.begin(), line.end());
  lines.resize(std::max<size_t>(lines.size(), 2));
  return DeadLetterOwner{lines[0], lines[1], {lines.begin() + 2, lines.end()}};
}

}  // namespace

std::string TextOf(const DeadLetterOwner& owner) {
  std::string text = owner.principal + '\n' + owner.host;
  for (const std::string& group : owner.groups) text += '\n' + group;
  return text;
}

ShareGroupConfig ShareGroupConfigOf(const Image& image, const std::string& group) {
  const GroupSettings settings(image, group);
  ShareGroupConfig config{settings.Membership("share")};
  config.members_max = static_cast<size_t>(ClusterNumberOf(image, "group.share.max.size"));
  config.lock_duration = settings.Time("share.record.lock.duration.ms");
  config.delivery_limit = static_cast<int16_t>(settings.Number("share.delivery.count.limit"));
  config.locks_max = static_cast<int32_t>(settings.Number("share.partition.max.record.locks"));
  config.waiting_max = settings.Number("weir.share.partition.max.waiting.records");
  config.offset_reset = OffsetResetIn(settings.Text("share.auto.offset.reset"));
  config.reads_committed = settings.Text("share.isolation.level") == "read_committed";
  config.allows_renewal = settings.Bool("share.renew.acknowledge.enable");
  config.backoff = {.first = settings.Time("weir.share.retry.delay.ms"),
                    .factor = ParseRatio(settings.Text("weir.share.retry.factor")).value_or(1),
                    .max = settings.Time("weir.share.retry.max.delay.ms")};
  config.orders_by_key = settings.Bool("weir.share.order.by.key");
  config.dead_letter_topic = settings.Text(kDeadLetterTopicKey);
  config.copies_to_dead_letter = settings.Bool("errors.deadletterqueue.copy.record.enable");
  config.dead_letter_owner = DeadLetterOwnerOf(image, group);
  return config;
}

int64_t ShareSessionsMaxOf(const Image& image) {
  return ClusterNumberOf(image, "group.share.max.share.sessions");
}

Answer<void> ValidateDeadLetterTopicName(const Image& image, std::string_view name) {
  const std::string setting = std::string(kDeadLetterTopicKey) + ": ";
  if (const auto valid = ValidateTopicName(name); !valid) {
    return Refuse(ErrorCode::kInvalidConfig, setting + valid.error().message);
  }
  if (name.starts_with("__")) {
    return Refuse(ErrorCode::kInvalidConfig,
                  setting + "a dead-letter topic's name must not begin with \"__\"");
  }
  constexpr std::string_view kPrefixKey = "errors.deadletterqueue.topic.name.prefix";
  const std::string prefix(Trimmed(EffectiveClusterConfig(image, kPrefixKey).value));
  if (name.starts_with(prefix)) return {};
  return Refuse(ErrorCode::kInvalidConfig,
                setting + "a dead-letter topic's name must begin with the cluster's " +
                    std::string(kPrefixKey) + ", as in \"" + prefix + std::string(name) + "\"");
}

Answer<TopicId> FindDeadLetterTopic(const Image& image, const std::string& name) {
  RETURN_IF_ERROR(ValidateDeadLetterTopicName(image, name));
  const std::string opt_in = std::string(kAcceptsDeadLetters) + "=true";
  const TopicId* id = image.topic_ids.Find(name);
  if (id == nullptr) {
    return Refuse(ErrorCode::kUnknownTopicOrPartition,
                  "the dead-letter topic " + name + " does not exist: create it with " + opt_in);
  }
  if (ParseBool(EffectiveTopicConfig(image, *id, kAcceptsDeadLetters).value) == true) return *id;
  return Refuse(ErrorCode::kInvalidConfig,
                "the topic " + name + " does not accept dead letters: set " + opt_in + " on it");
}

bool CreatesDeadLetterTopics(const Image& image) {
  constexpr std::string_view kKey = "errors.deadletterqueue.auto.create.topics.enable";
  return ParseBool(EffectiveClusterConfig(image, kKey).value) == true;
}

}  // namespace weir::metadata
