// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/mirror_records.h"

#include <utility>

#include "common/metadata/records.h"

namespace weir::metadata {

v1::Record ToRecord(const Mirror& mirror) {
  v1::Record record;
  v1::MirroringRecord::Mirror& out = *record.mutable_mirroring()->mutable_mirror();
  out.set_name(mirror.name);
  out.set_created_in(mirror.created_in.value());
  out.set_created_at_ms(mirror.created_at.ms);
  out.set_spec(mirror.spec);
  out.set_secret(mirror.secrets);
  out.set_source_cluster_id(mirror.source_cluster_id);
  out.set_paused(mirror.is_paused);
  out.set_finished(mirror.is_finished);
  out.mutable_copied_acls()->Add(mirror.copied_acls.begin(), mirror.copied_acls.end());
  out.mutable_copied_members()->Add(mirror.copied_members.begin(), mirror.copied_members.end());
  out.mutable_copied_quotas()->Add(mirror.copied_quotas.begin(), mirror.copied_quotas.end());
  out.mutable_acl_echoes()->Add(mirror.acl_echoes.begin(), mirror.acl_echoes.end());
  out.mutable_quota_echoes()->Add(mirror.quota_echoes.begin(), mirror.quota_echoes.end());
  return record;
}

v1::Record ToRemoveMirrorRecord(const std::string& name) {
  v1::Record record;
  record.mutable_mirroring()->set_remove_mirror(name);
  return record;
}

v1::Record ToRecord(const TopicId& id, const MirroredTopic& topic) {
  v1::Record record;
  v1::MirroringRecord::Topic& out = *record.mutable_mirroring()->mutable_topic();
  out.set_topic_id(id.ToBytes());
  out.set_mirror(topic.mirror);
  out.set_source_topic_id(topic.source_id.ToBytes());
  out.set_phase(static_cast<v1::MirroringRecord::Topic::Phase>(std::to_underlying(topic.phase)));
  out.set_mirrored_since_ms(topic.mirrored_since.ms);
  out.set_phase_since_ms(topic.phase_since.ms);
  out.set_caught_up_at_ms(topic.caught_up_at.ms);
  out.set_failover(topic.is_failover);
  return record;
}

v1::Record ToRecord(const PartitionId& id, const MirroredPartition& partition) {
  v1::Record record;
  v1::MirroringRecord::Partition& out = *record.mutable_mirroring()->mutable_partition();
  out.set_topic_id(id.topic.ToBytes());
  out.set_partition(id.index.value());
  if (partition.truncate_to) out.set_truncate_to(partition.truncate_to->value());
  out.set_diverged(partition.is_diverged);
  out.set_gap_start(partition.gap_start.value());
  out.set_gap_end(partition.gap_end.value());
  out.set_gap_at_ms(partition.gap_at.ms);
  out.set_skipped_offsets(partition.skipped_offsets);
  out.set_first_local_epoch(partition.first_local_epoch.value());
  out.set_copied_end(partition.copied_end.value());
  out.set_lost_offsets(partition.lost_offsets);
  out.set_aborted_transactions(partition.aborted_transactions);
  return record;
}

Mirror FromRecord(const v1::MirroringRecord::Mirror& record) {
  return {.name = record.name(),
          .created_in = LogIndex(record.created_in()),
          .created_at = {record.created_at_ms()},
          .spec = record.spec(),
          .secrets = record.secret(),
          .source_cluster_id = record.source_cluster_id(),
          .is_paused = record.paused(),
          .is_finished = record.finished(),
          .copied_acls = {record.copied_acls().begin(), record.copied_acls().end()},
          .copied_members = {record.copied_members().begin(), record.copied_members().end()},
          .copied_quotas = {record.copied_quotas().begin(), record.copied_quotas().end()},
          .acl_echoes = {record.acl_echoes().begin(), record.acl_echoes().end()},
          .quota_echoes = {record.quota_echoes().begin(), record.quota_echoes().end()}};
}

MirroredTopic FromRecord(const v1::MirroringRecord::Topic& record) {
  return {.mirror = record.mirror(),
          .source_id = UuidOf(record.source_topic_id()),
          .phase = static_cast<MirrorPhase>(record.phase()),
          .mirrored_since = {record.mirrored_since_ms()},
          .phase_since = {record.phase_since_ms()},
          .caught_up_at = {record.caught_up_at_ms()},
          .is_failover = record.failover()};
}

MirroredPartition FromRecord(const v1::MirroringRecord::Partition& record) {
  MirroredPartition partition{.is_diverged = record.diverged(),
                              .gap_start = Offset(record.gap_start()),
                              .gap_end = Offset(record.gap_end()),
                              .gap_at = {record.gap_at_ms()},
                              .skipped_offsets = record.skipped_offsets(),
                              .first_local_epoch = LeaderEpoch(record.first_local_epoch()),
                              .copied_end = Offset(record.copied_end()),
                              .lost_offsets = record.lost_offsets(),
                              .aborted_transactions = record.aborted_transactions()};
  if (record.has_truncate_to()) partition.truncate_to = Offset(record.truncate_to());
  return partition;
}

bool IsWellFormed(const v1::MirroringRecord& record) {
  using Mirroring = v1::MirroringRecord;
  if (!IsKnown(record)) return false;
  switch (record.record_case()) {
    case Mirroring::kMirror:
      return IsKnown(record.mirror());
    case Mirroring::kRemoveMirror:
      return true;
    case Mirroring::kTopic: {
      const Mirroring::Topic& topic = record.topic();
      return IsKnown(topic) && Uuid::FromBytes(topic.topic_id()) &&
             Uuid::FromBytes(topic.source_topic_id()) &&
             Mirroring::Topic::Phase_IsValid(topic.phase()) &&
             topic.phase() != Mirroring::Topic::PHASE_UNSPECIFIED;
    }
    case Mirroring::kPartition:
      return IsKnown(record.partition()) && Uuid::FromBytes(record.partition().topic_id()) &&
             record.partition().truncate_to() >= 0;
    case Mirroring::RECORD_NOT_SET:
      break;
  }
  return false;
}

}  // namespace weir::metadata
