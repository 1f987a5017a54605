// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/tiering.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>

#include "common/metadata/cluster_config.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/topic_config.h"

namespace weir::metadata {
namespace {

// Each value was validated before it came into the image.
int64_t NumberIn(const EffectiveConfig& config) {
  const auto number = ParseNumber(config.value);
  CHECK(number) << "a setting of tiered storage is no number: " << config.value;
  return *number;
}

// `unit` is "ms" or "bytes".
Answer<void> ValidateLocalLimits(const Image& image, const TopicId& topic,
                                 const std::string& unit) {
  const std::string total_key = "retention." + unit;
  const std::string local_key = "local." + total_key;
  const std::string lag_key = "remote.copy.lag." + unit;
  // A topic that asked for neither tiering nor a local limit is not refused for the cluster's local
  // limits. If they exceed its total retention, that applies first.
  const auto is_own = [&](const std::string& key) {
    return image.configs.Contains({ConfigScope::kTopic, topic.ToString(), key});
  };
  if (EffectiveTopicConfig(image, topic, kRemoteStorageEnable).is_default && !is_own(local_key) &&
      !is_own(lag_key)) {
    return {};
  }
  const int64_t total = NumberIn(EffectiveTopicConfig(image, topic, total_key));
  const int64_t configured = NumberIn(EffectiveTopicConfig(image, topic, local_key));
  const int64_t local = configured == -2 ? total : configured;
  const int64_t lag = NumberIn(EffectiveTopicConfig(image, topic, lag_key));
  const std::string both = local_key + " would be " + std::to_string(local) + " and " + total_key +
                           " " + std::to_string(total);
  if (total != -1 && (local == -1 || local > total)) {
    return Refuse(ErrorCode::kInvalidConfig,
                  both + ", but the local retention cannot exceed the total: set " + local_key +
                      " to at most " + std::to_string(total) + ", or to -2");
  }
  if (local != -1 && lag > local) {
    return Refuse(ErrorCode::kInvalidConfig,
                  lag_key + " would be " + std::to_string(lag) +
                      ", but an upload cannot be delayed beyond the local retention: set it to at "
                      "most " +
                      std::to_string(local) + ", or raise " + local_key);
  }
  const bool is_copy_disabled =
      ParseBool(EffectiveTopicConfig(image, topic, "remote.log.copy.disable").value) == true;
  if (is_copy_disabled && local != total) {
    return Refuse(ErrorCode::kInvalidConfig,
                  both + ", but with remote.log.copy.disable=true new records stay on disk: set " +
                      local_key + "=-2 in the same request");
  }
  return {};
}

}  // namespace

bool HasBucket(const Node& node) {
  return std::ranges::count(node.features, kBucketFeature, &FeatureRange::name) > 0;
}

Answer<void> RequireBuckets(const Image& image, std::string_view what) {
  const std::string need = std::string(what) + " needs a bucket on every storage node, and ";
  bool has_node = false;
  for (const auto& [id, node] : image.nodes) {
    if (node.state == NodeState::kFenced) continue;
    has_node = true;
    if (HasBucket(node)) continue;
    return Refuse(ErrorCode::kInvalidConfig, need + "node " + std::to_string(id.value()) +
                                                 " has none: restart it with --bucket");
  }
  if (has_node) return {};
  return Refuse(ErrorCode::kInvalidConfig, need + "no node is active: start them with --bucket");
}

// It lies in the first half of the ids that a cluster has before its first quorum recovery.
ProducerId FirstProducerId(const Image& image) {
  constexpr uint64_t kBlocks = 500'000'000;
  constexpr uint64_t kBlocksOfEarlierReleases = 1'000'000;
  uint64_t mixed = 0;
  for (const char byte : image.cluster_id.ToBytes()) {
    mixed = ((mixed << 8) + static_cast<uint8_t>(byte)) % kBlocks;
  }
  return ProducerId(static_cast<int64_t>((kBlocksOfEarlierReleases + mixed) * 1000));
}

Answer<void> RequireRestorable(const Image& image) {
  if (image.bucket.origin.is_nil()) return RequireBuckets(image, "a restore");
  return Refuse(
      ErrorCode::kPolicyViolation,
      "this cluster already owns its prefix of the bucket, so no lost cluster's backup is "
      "there: restore into a new cluster with the lost cluster's --bucket");
}

int32_t TargetReplicationFactor(const Partition& partition) {
  return static_cast<int32_t>(partition.replicas.size()) -
         static_cast<int32_t>(partition.removing.size());
}

bool TiersNewTopic(const Image& image, std::string_view name) {
  return !IsInternalTopic(name) && RequireLevel(image, kSafeDefaultsLevel, "") &&
         RequireBuckets(image, "");
}

bool IsTiered(const Image& image, const TopicId& topic) {
  return ParseBool(EffectiveTopicConfig(image, topic, kRemoteStorageEnable).value) == true;
}

Duration LossWindowOf(const Image& image) {
  return std::chrono::milliseconds(NumberIn(EffectiveClusterConfig(image, kLossWindow)));
}

Duration BackupRetentionOf(const Image& image) {
  constexpr int kLossWindowsByDefault = 24;
  const int64_t ms = NumberIn(EffectiveClusterConfig(image, kBackupRetention));
  return ms < 0 ? LossWindowOf(image) * kLossWindowsByDefault : std::chrono::milliseconds(ms);
}

Answer<void> ValidateTiering(const Image& image, const TopicId& topic) {
  if (!IsTiered(image, topic)) return {};
  const Topic* named = image.topics.Find(topic);
  if (named != nullptr && IsInternalTopic(named->name)) {
    return Refuse(ErrorCode::kInvalidConfig,
                  "an internal topic cannot be tiered: leave remote.storage.enable at false");
  }
  RETURN_IF_ERROR(ValidateLocalLimits(image, topic, "bytes"));
  return ValidateLocalLimits(image, topic, "ms");
}

}  // namespace weir::metadata
