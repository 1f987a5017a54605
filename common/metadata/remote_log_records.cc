// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/remote_log_records.h"

#include <algorithm>

#include "common/metadata/records.h"

namespace weir::metadata {

v1::Record ToRecord(const PartitionId& id, const RemoteLog& log) {
  v1::Record record;
  v1::RemoteLogRecord& out = *record.mutable_remote_log();
  out.set_topic_id(id.topic.ToBytes());
  out.set_partition(id.index.value());
  out.set_generation(log.generation);
  out.set_active(log.is_active);
  out.set_start_offset(log.start.value());
  out.set_end_offset(log.end.value());
  out.set_last_epoch(log.last_epoch.value());
  out.set_clean_end_offset(log.clean_end.value());
  out.set_bytes(log.bytes);
  out.set_root(log.root);
  return record;
}

PartitionId IdOf(const v1::RemoteLogRecord& record) {
  return {TopicId(UuidOf(record.topic_id())), PartitionIndex(record.partition())};
}

RemoteLog FromRecord(const v1::RemoteLogRecord& record) {
  return {.generation = record.generation(),
          .is_active = record.active(),
          .start = Offset(record.start_offset()),
          .end = Offset(record.end_offset()),
          .last_epoch = LeaderEpoch(record.last_epoch()),
          .clean_end = Offset(record.clean_end_offset()),
          .bytes = record.bytes(),
          .root = record.root()};
}

bool IsWellFormed(const v1::RemoteLogRecord& record) {
  return IsKnown(record) && record.topic_id().size() == TopicId().ToBytes().size();
}

v1::Record ToRecord(const BucketClaim& claim) {
  v1::Record record;
  v1::BucketClaimRecord& out = *record.mutable_bucket_claim();
  out.set_origin_cluster_id(claim.origin.ToBytes());
  out.set_restore_count(claim.restore_count);
  out.set_restoring(claim.is_restoring);
  return record;
}

BucketClaim FromRecord(const v1::BucketClaimRecord& record) {
  return {.origin = ClusterId(UuidOf(record.origin_cluster_id())),
          .restore_count = record.restore_count(),
          .is_restoring = record.restoring()};
}

bool IsWellFormed(const v1::BucketClaimRecord& record) {
  return IsKnown(record) && record.origin_cluster_id().size() == ClusterId().ToBytes().size();
}

v1::Record ToRecord(const BackupHistory& history) {
  v1::Record record;
  v1::BackupHistoryRecord& out = *record.mutable_backup_history();
  for (const RegisteredBackup& backup : history) {
    v1::BackupHistoryRecord::Backup& added = *out.add_backups();
    added.set_index(backup.index.value());
    added.set_token(backup.token);
  }
  return record;
}

BackupHistory FromRecord(const v1::BackupHistoryRecord& record) {
  BackupHistory history;
  for (const auto& backup : record.backups()) {
    history.push_back({.index = LogIndex(backup.index()), .token = backup.token()});
  }
  return history;
}

bool IsWellFormed(const v1::BackupHistoryRecord& record) {
  return IsKnown(record) &&
         std::ranges::all_of(record.backups(), [](const auto& each) { return IsKnown(each); });
}

const char* BrokenInvariant(const RemoteLog* previous, const RemoteLog& log) {
  if (log.generation <= (previous != nullptr ? previous->generation : 0)) {
    return "the generation grows";
  }
  if (log.start < Offset(0) || log.start > log.end) return "0 <= start offset <= end offset";
  if (log.bytes < 0) return "the size is not negative";
  if (!log.is_active) return log.is_empty() ? nullptr : "an inactive remote log is empty";
  if (previous == nullptr || !previous->is_active) return nullptr;
  if (log.start < previous->start) return "the start offset does not fall";
  if (log.end < previous->end) return "the end offset does not fall";
  return nullptr;
}

}  // namespace weir::metadata
