// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/tiering/pending_work.h"

namespace weir::checker {
namespace {

// The scenarios' min.cleanable.dirty.ratio leaves far fewer than one in four.
constexpr size_t kRecordsPerObsoleteMin = 4;

bool IsExpired(WallTime largest, int64_t retention_ms, WallTime now) {
  return retention_ms >= 0 && now.ms - largest.ms > retention_ms;
}

bool ExceedsLocalRetention(const IdlePartition& partition, const IdlePartition::LocalLog& log) {
  if (!log.oldest || log.oldest->end > partition.remote.end) return false;
  const metadata::TieringConfig& tiering = partition.config.tiering;
  const int64_t rest = log.bytes - static_cast<int64_t>(log.oldest->bytes);
  // Followers roll their segments at other offsets than the leader, whose start they follow.
  return IsExpired(log.oldest->largest_timestamp, tiering.local_retention_ms, partition.now) ||
         (tiering.local_retention_bytes >= 0 &&
          rest > tiering.local_retention_bytes + partition.config.segment_bytes);
}

bool ExceedsRetention(const IdlePartition& partition) {
  const metadata::TopicConfig& config = partition.config;
  if (!config.is_deleted_by_age) return false;
  return (partition.largest_timestamp &&
          IsExpired(*partition.largest_timestamp, config.retention_ms, partition.now)) ||
         (config.retention_bytes >= 0 &&
          partition.remote.bytes > config.retention_bytes + config.segment_bytes);
}

}  // namespace

std::string PendingWork(const IdlePartition& partition) {
  const metadata::TieringConfig& tiering = partition.config.tiering;
  const metadata::RemoteLog& remote = partition.remote;
  if (remote.is_active != tiering.is_enabled) {
    return std::string("tiering is not turned ") + (tiering.is_enabled ? "on" : "off");
  }
  if (!remote.is_active) return "";
  if (ExceedsRetention(partition)) return "the bucket has records beyond their retention";
  if (tiering.is_copy_disabled) return "";
  if (remote.end < partition.high_watermark) {
    return "offsets from " + std::to_string(remote.end.value()) + " to " +
           std::to_string(partition.high_watermark.value()) + " are not uploaded";
  }
  for (const IdlePartition::LocalLog& log : partition.local_logs) {
    if (ExceedsLocalRetention(partition, log)) return log.node + " exceeds the local retention";
  }
  if (partition.obsolete_records * kRecordsPerObsoleteMin > partition.records) {
    return std::to_string(partition.obsolete_records) + " of the bucket's " +
           std::to_string(partition.records) + " records are obsolete";
  }
  return "";
}

}  // namespace weir::checker
