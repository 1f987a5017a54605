// SPDX-License-Identifier: Apache-2.0
// Which settings can destroy, and what a change of them puts at risk. It follows from the metadata
// alone, so these losses have no count, and a topic among them may be empty. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/consent/plan.h"
#include "common/metadata/image.h"

namespace weir::consent {

inline constexpr std::string_view kRetentionMs = "retention.ms";
inline constexpr std::string_view kRetentionBytes = "retention.bytes";
inline constexpr std::string_view kDeleteOnDisable = "remote.log.delete.on.disable";

// The resource of a loss that stands for the topics which an effect does not name.
inline constexpr std::string_view kOtherTopics = "topics/-";

// The settings that TopicHazards reads.
inline constexpr std::array<std::string_view, 10> kHazardKeys = {
    "cleanup.policy",      "delete.retention.ms", "min.compaction.lag.ms",
    "min.insync.replicas", kDeleteOnDisable,      "remote.storage.enable",
    kRetentionBytes,       kRetentionMs,          "unclean.leader.election.enable",
    "weir.durability",
};

// Those of them that decide which records a log keeps.
inline constexpr std::array<std::string_view, 5> kRetentionKeys = {
    "cleanup.policy", "delete.retention.ms", "min.compaction.lag.ms", kRetentionBytes,
    kRetentionMs};

// The value in effect of one of kHazardKeys.
using SettingLookup = std::function<std::string(std::string_view key)>;

struct TopicAtRisk {
  std::string name;
  bool has_remote_log = false;
  int32_t replication_factor = 1;
};

std::vector<Loss> TopicHazards(const TopicAtRisk& topic, const SettingLookup& before,
                               const SettingLookup& after);
// The same for a topic that both images have.
std::vector<Loss> TopicHazards(const metadata::Image& before, const metadata::Image& after,
                               const metadata::Topic& topic);

// Those of the settings that only the cluster has. Their `value` is in milliseconds.
std::vector<Loss> ClusterHazards(const metadata::Image& before, const metadata::Image& after);

// Of one queue, or with an empty id of all that follow the cluster's defaults.
std::vector<Loss> QueueHazards(const metadata::Image& before, const metadata::Image& after,
                               const std::string& queue);

// Of more partitions for a compacted topic.
Loss KeyOrderLoss(const std::string& topic);

}  // namespace weir::consent
