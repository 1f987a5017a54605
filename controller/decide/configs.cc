// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/configs.h"

#include <set>
#include <string>

#include "common/base/concat.h"
#include "common/base/excerpt.h"
#include "common/metadata/tiering.h"
#include "common/metadata/topic_config.h"
#include "controller/decide/limits.h"

namespace weir::decide {
namespace {

// Topics that differ from the cluster in what is judged; the nil one stands for all others.
std::set<TopicId> Differing(const metadata::Image& image) {
  std::set<TopicId> topics = {TopicId()};
  for (const auto& [key, value] : image.configs) {
    if (key.scope != metadata::ConfigScope::kTopic || !metadata::IsJudgedTogether(key.key))
      continue;
    if (auto topic = TopicId::Parse(key.resource)) topics.insert(*topic);
  }
  return topics;
}

}  // namespace

Answer<void> CheckLeaderRacks(const metadata::Image& tip, const metadata::Image& wanted,
                              const TopicId& topic) {
  std::set<std::string_view> racks;
  for (const auto& [id, node] : tip.nodes) {
    if (!node.rack.empty()) racks.insert(node.rack);
  }
  const metadata::LeaderRacks before(tip, topic);
  const std::string list =
      metadata::EffectiveTopicConfig(wanted, topic, metadata::kLeaderRacksKey).value;
  for (const std::string_view rack : metadata::ParseList(list)) {
    if (racks.contains(rack) || before.Contains(rack)) continue;
    std::string known;
    for (const std::string_view each : racks) known = metadata::WithItems(known, each);
    return Refuse(ErrorCode::kInvalidConfig,
                  Concat("weir.leader.racks names \"", rack, "\", and no node is in that rack: ",
                         known.empty() ? "start the nodes with --rack"
                                       : "choose from " + Excerpt(known, 200)));
  }
  return {};
}

Answer<void> CheckTieringChange(const metadata::Image& tip, const metadata::Image& wanted,
                                const std::optional<TopicId>& only) {
  // The nil id stands for the cluster's default.
  const TopicId changed = only.value_or(TopicId());
  const bool was_tiered =
      (!only || tip.topics.Contains(changed)) && metadata::IsTiered(tip, changed);
  if (was_tiered || !metadata::IsTiered(wanted, changed)) return {};
  return metadata::RequireBuckets(tip, "remote.storage.enable=true");
}

Answer<void> CheckConfigBytes(const metadata::Image& tip, const metadata::Image& wanted) {
  bool grows = wanted.config_bytes > tip.config_bytes;
  if (!grows || wanted.config_bytes <= kClusterConfigBytesMax) return {};
  return Refuse(ErrorCode::kPolicyViolation,
                "the configs of the cluster and of all its topics would come to " +
                    std::to_string(wanted.config_bytes) + " bytes, and may come to " +
                    std::to_string(kClusterConfigBytesMax) +
                    ": reset some, or set for the whole cluster what many topics have in common");
}

Answer<void> CheckConfigsTogether(const metadata::Image& tip, const metadata::Image& wanted,
                                  const std::optional<TopicId>& only) {
  for (const TopicId& id : only ? std::set<TopicId>{*only} : Differing(wanted)) {
    auto valid = metadata::ValidateTogether(wanted, id);
    if (valid) continue;
    auto before = metadata::ValidateTogether(tip, id);
    if (!before && before.error().message == valid.error().message) continue;
    const metadata::Topic* topic = only ? nullptr : wanted.topics.Find(id);
    if (topic == nullptr) return valid;
    return Refuse(valid.error().code, "of topic '" + topic->name + "', " + valid.error().message);
  }
  return {};
}

}  // namespace weir::decide
