// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/replicas/partition_state.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <string_view>

#include "common/codec/compression.h"
#include "common/metadata/cluster_config.h"

namespace weir::broker {
namespace {

// What compression.type asks for; nothing: batches stay as they came.
std::optional<codec::Compression> CompressionNamed(std::string_view name) {
  if (name == "uncompressed") return codec::Compression::kNone;
  for (codec::Compression compression : codec::kCompressions) {
    if (name == codec::NameOf(compression)) return compression;
  }
  CHECK_EQ(name, "producer");
  return std::nullopt;
}

log::AdmissionRules AdmissionOf(const metadata::TopicConfig& config) {
  return {.stamps_append_time = config.stamps_append_time,
          .timestamp_before_max_ms = config.timestamp_before_max_ms,
          .timestamp_after_max_ms = config.timestamp_after_max_ms,
          .compression = CompressionNamed(config.compression),
          .compression_level = config.compression_level.value_or(codec::kUsualLevel),
          .needs_keys = config.is_compacted};
}

log::RetentionRules RetentionOf(int64_t ms, int64_t bytes) {
  log::RetentionRules rules;
  if (ms >= 0) rules.ms = ms;
  if (bytes >= 0) rules.bytes = static_cast<uint64_t>(bytes);
  return rules;
}

log::LogOptions LogOptionsOf(const metadata::TopicConfig& config) {
  log::LogOptions options;
  options.max_batch_bytes = static_cast<int32_t>(config.max_message_bytes);
  options.admission = AdmissionOf(config);
  options.roll.bytes = static_cast<uint64_t>(config.segment_bytes);
  options.roll.ms = config.segment_ms;
  // What is written is not compacted, so it must not be written for longer than that.
  if (config.is_compacted) {
    options.roll.ms = std::min(config.segment_ms, config.compaction_lag_ms_max);
  }
  options.roll.jitter_ms = config.segment_jitter_ms;
  options.roll.index_bytes = static_cast<uint64_t>(config.segment_index_bytes);
  options.index_interval_bytes = static_cast<uint64_t>(config.index_interval_bytes);
  // A longer one would be no point in time any more.
  constexpr int64_t kDelayMaxMs = int64_t{365} * 24 * 3600 * 1000;
  options.file_delete_delay =
      std::chrono::milliseconds(std::min(config.file_delete_delay_ms, kDelayMaxMs));
  options.compacted = config.is_compacted;
  if (config.is_deleted_by_age) {
    options.retention = RetentionOf(config.retention_ms, config.retention_bytes);
  }
  return options;
}

Duration ProducerIdExpirationOf(const metadata::Image& image) {
  const auto setting = metadata::EffectiveClusterConfig(image, "producer.id.expiration.ms");
  return std::chrono::milliseconds(metadata::ParseNumber(setting.value).value());
}

}  // namespace

compaction::CompactionConfig CompactionOf(const metadata::TopicConfig& config) {
  return {.dirty_ratio_min = config.dirty_ratio_min,
          .lag_ms_min = config.compaction_lag_ms_min,
          .lag_ms_max = config.compaction_lag_ms_max,
          .delete_retention_ms = config.delete_retention_ms,
          .segment_bytes = static_cast<uint64_t>(config.segment_bytes),
          .index_bytes_max = static_cast<uint64_t>(config.segment_index_bytes)};
}

partition::PartitionState StateOf(const metadata::Image& image, const metadata::Partition& record,
                                  const metadata::TopicConfig& config) {
  partition::PartitionState state;
  replica::Assignment& assignment = state.assignment;
  assignment.leader = record.leader;
  assignment.leader_epoch = record.leader_epoch;
  assignment.partition_epoch = record.partition_epoch;
  assignment.isr = {record.isr.begin(), record.isr.end()};
  assignment.eligible_leaders = {record.eligible_leaders.begin(), record.eligible_leaders.end()};
  assignment.is_unclean = record.has_unclean_leader();
  for (const metadata::Replica& replica : record.replicas) {
    const metadata::Node* node = image.nodes.Find(replica.node);
    replica::Member& member = assignment.replicas[replica.node];
    if (!node) continue;
    member.epoch = node->epoch;
    member.active = node->is_active() && node->Offers(replica.directory);
    member.is_degraded = node->IsDegraded(replica.directory);
  }
  assignment.min_isr = metadata::EffectiveMinInsync(config, record);
  assignment.flush = config.durability == metadata::Durability::kFlush;
  state.log = LogOptionsOf(config);
  state.log.admission.forgets_producers_after = ProducerIdExpirationOf(image);
  state.follower_wait = metadata::FollowerWaitOf(image);
  state.is_tiered = config.tiering.is_enabled;
  state.is_copy_disabled = config.tiering.is_copy_disabled;
  state.local_retention =
      RetentionOf(config.tiering.local_retention_ms, config.tiering.local_retention_bytes);
  const metadata::Replica* leading = record.ReplicaOn(record.leader);
  if (leading) state.leader_directory = leading->directory;
  return state;
}

}  // namespace weir::broker
