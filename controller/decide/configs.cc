// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/configs.h"

#include <set>
#include <string>

#include "common/base/concat.h"
#include "common/base/excerpt.h"
#include "common/metadata/cluster_config.h"
#include "common/metadata/features.h"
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

bool HasRemoteRecords(const metadata::Image& image, const TopicId& topic) {
  auto at = image.remote_logs.LowerBound({topic, PartitionIndex(0)});
  for (; at != image.remote_logs.end() && at->first.topic == topic; ++at) {
    if (!at->second.is_empty()) return true;
  }
  return false;
}

Answer<void> CheckTurningOff(const metadata::Image& tip, const metadata::Image& wanted,
                             const TopicId& topic) {
  if (!HasRemoteRecords(tip, topic) || !metadata::IsTiered(tip, topic)) return {};
  if (metadata::IsTiered(wanted, topic)) return {};
  if (metadata::TopicConfigOf(wanted, topic).tiering.deletes_on_disable) return {};
  // From this level on, the replicas download the records first.
  if (metadata::HasLosslessLevel(tip)) return {};
  return Refuse(
      ErrorCode::kInvalidConfig,
      "topic '" + tip.topics.Find(topic)->name +
          "' has records in the bucket, which the replicas can download only after weir "
          "cluster upgrade: run that first, or set remote.log.copy.disable=true instead to "
          "stop the uploads, or also set remote.log.delete.on.disable=true to delete them");
}

}  // namespace

Answer<void> CheckSettingLevel(const metadata::Image& tip, std::string_view key) {
  if (key.ends_with(".racks"))
    return metadata::RequireLevel(tip, metadata::kRacksLevel, "the settings of racks");
  if (key.ends_with(".context.name"))
    return metadata::RequireLevel(tip, metadata::kSchemaContextsLevel,
                                  "the schema contexts of topics");
  if (!key.starts_with("confluent.") && !key.starts_with("weir.schema.validation.")) return {};
  return metadata::RequireLevel(tip, metadata::kSchemasLevel, "the settings of schema validation");
}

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
  const bool is_tiered = metadata::IsTiered(wanted, changed);
  if (was_tiered == is_tiered) return {};
  if (is_tiered) {
    const std::string what = "remote.storage.enable=true";
    if (auto allowed = metadata::RequireTieringLevel(tip, what); !allowed) {
      return Refuse(ErrorCode::kInvalidConfig, allowed.error().message);
    }
    return metadata::RequireBuckets(tip, what);
  }
  if (only) return CheckTurningOff(tip, wanted, *only);
  for (const auto& [id, topic] : tip.topics) {
    if (auto allowed = CheckTurningOff(tip, wanted, id); !allowed) return allowed;
  }
  return {};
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
