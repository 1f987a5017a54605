// SPDX-License-Identifier: Apache-2.0
// When a cluster can tier topics, and the rules for their settings. Pure.
#pragma once

#include <cstdint>
#include <string_view>

#include "common/base/error_code.h"
#include "common/base/time.h"
#include "common/metadata/image.h"

namespace weir::metadata {

inline constexpr std::string_view kRemoteStorageEnable = "remote.storage.enable";
inline constexpr std::string_view kLossWindow = "weir.remote.loss.window.ms";
inline constexpr std::string_view kBackupRetention = "weir.remote.backup.retention.ms";

// A node that has a bucket lists this among its features when it registers. No cluster has a level
// of it, so upgrades and Kafka's clients never see it.
inline constexpr const char* kBucketFeature = "bucket";

// The old cluster went on after its last backup. A restore skips more leader epochs than it can
// have used since, because its clients and its objects still carry them. The gap is multiplied by
// the restore count, as two restores may use the same backup.
inline constexpr int64_t kRestoreEpochGap = 100'000;

bool HasBucket(const Node& node);

// Refuses with INVALID_CONFIG unless there is a node that is not fenced, and each such node has a
// bucket.
Answer<void> RequireBuckets(const Image& image, std::string_view what);
// Refuses unless a restore may begin as far as the bucket goes: the nodes have one, and no claim.
Answer<void> RequireRestorable(const Image& image);

// The first producer id of a cluster. It follows from the cluster's random id, so that one that is
// about to be restored gives out no id that the backup's partitions know. Clusters of earlier
// releases began at 0.
ProducerId FirstProducerId(const Image& image);
// The replication factor that the partition has once a reassignment is complete.
int32_t TargetReplicationFactor(const Partition& partition);

// The Topic::is_tiered_by_default of a topic that is created now.
bool TiersNewTopic(const Image& image, std::string_view name);
// TopicConfig::tiering.is_enabled, without reading the other settings.
bool IsTiered(const Image& image, const TopicId& topic);
Duration LossWindowOf(const Image& image);
Duration BackupRetentionOf(const Image& image);

// INVALID_CONFIG if `topic` is tiered and its settings contradict each other.
Answer<void> ValidateTiering(const Image& image, const TopicId& topic);

}  // namespace weir::metadata
