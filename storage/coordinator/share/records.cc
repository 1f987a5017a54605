// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/share/records.h"

#include <string>

#include "storage/coordinator/core/fold.h"
#include "storage/kafka/schema/group_records.h"
#include "storage/kafka/schema/share_group_records.h"

namespace weir::coordinator::share {
namespace {

using Value = std::optional<std::string_view>;
using AssignmentValue = kafka::ShareGroupCurrentMemberAssignmentValue;
using CheckpointValue = kafka::ShareCheckpointValue;
using EpochValue = kafka::ShareGroupMetadataValue;
using SubscriptionValue = kafka::ShareGroupMemberMetadataValue;
using TargetEpochValue = kafka::ConsumerGroupTargetAssignmentMetadataValue;
using TargetValue = kafka::ConsumerGroupTargetAssignmentMemberValue;

std::optional<Subscription> SubscriptionIn(std::string_view value) {
  const auto read = ValueIn<SubscriptionValue>(value);
  if (!read) return std::nullopt;
  return Subscription{
      .rack = std::string(read->rack_id.value_or("")),
      .client = {std::string(read->client_id), std::string(read->client_host)},
      .topics = {read->subscribed_topic_names.begin(), read->subscribed_topic_names.end()}};
}

std::optional<Partitions> TargetIn(std::string_view value) {
  const auto read = ValueIn<TargetValue>(value);
  if (!read) return std::nullopt;
  return group::OfTopicIds(read->topic_partitions);
}

std::optional<Assignment> AssignmentIn(std::string_view value) {
  const auto read = ValueIn<AssignmentValue>(value);
  if (!read) return std::nullopt;
  return Assignment{read->member_epoch, read->previous_member_epoch,
                    group::OfTopicIds(read->assigned_partitions)};
}

std::optional<Checkpoint> CheckpointIn(std::string_view value) {
  const auto read = ValueIn<CheckpointValue>(value);
  if (!read) return std::nullopt;
  Checkpoint checkpoint{.writer = {LeaderEpoch(read->leader_epoch), read->load_number},
                        .sequence = read->sequence,
                        .is_reset = read->is_reset,
                        .mirrored_at = TimeIn(read->mirrored_timestamp),
                        .claimed_at = TimeIn(read->claimed_timestamp)};
  if (const auto& stored = read->progress) {
    checkpoint.progress = {
        Offset(stored->start_offset), Offset(stored->frontier),
        stored->unfinished_count,     stored->delayed_count,
        stored->dead_letter_count,    LeaderEpoch(stored->leader_epoch),
        read->expired_count,          std::string(read->dead_letter_plan.value_or(""))};
  }
  return checkpoint;
}

void ApplyOfGroup(GroupState& stored, int16_t type, Value value) {
  if (type == kEpochRecord) {
    const EpochValue read = value.and_then(ValueIn<EpochValue>).value_or(EpochValue{});
    stored.epoch = read.epoch;
    stored.topics_hash = read.metadata_hash;
  } else {
    const auto read = value.and_then(ValueIn<TargetEpochValue>).value_or(TargetEpochValue{});
    stored.target_epoch = read.assignment_epoch;
    stored.targeted_at = {read.assignment_timestamp};
  }
}

void ApplyOfMember(GroupState& stored, int16_t type, const MemberId& member, Value value) {
  if (type == kSubscriptionRecord) return Put(stored.members, member, value, SubscriptionIn);
  if (type == kTargetRecord) return Put(stored.targets, member, value, TargetIn);
  Put(stored.assignments, member, value, AssignmentIn);
}

void ApplyPage(PartitionState& stored, int64_t index, Value value) {
  if (const auto read = value.and_then(ValueIn<kafka::SharePageValue>)) {
    stored.pages.Set(index, std::string(read->unfinished));
  } else {
    stored.pages.Erase(index);
  }
}

void ApplyTopic(GroupState& stored, const std::string& topic, Value value) {
  if (value.and_then(ValueIn<kafka::ShareTopicValue>).value_or(kafka::ShareTopicValue{}).is_read) {
    stored.topics.Set(topic, true);
  } else {
    stored.topics.Erase(topic);
  }
}

template <class Key, class How>
void ChangePartition(State& state, const Key& key, How how) {
  Change(state, std::string(key.group_id), [&](GroupState& stored) {
    Change(stored.partitions, PartitionId{TopicId(key.topic_id), PartitionIndex(key.partition)},
           how);
  });
}

}  // namespace

Record Tombstone(RecordType type, std::string_view id) {
  return {KeyBytes(type, kafka::GroupKey{id})};
}

Record EpochRecord(std::string_view id, int32_t epoch, int64_t topics_hash) {
  return {Tombstone(kEpochRecord, id).key, ValueBytes(0, EpochValue{epoch, topics_hash})};
}

Record TargetEpochRecord(std::string_view id, int32_t epoch, WallTime at) {
  return {Tombstone(kTargetEpochRecord, id).key, ValueBytes(0, TargetEpochValue{epoch, at.ms})};
}

Record SubscriptionRecord(std::string_view id, std::string_view member,
                          const Subscription* subscription) {
  Record record{KeyBytes(kSubscriptionRecord, kafka::MemberKey{id, member})};
  if (subscription == nullptr) return record;
  const auto& [rack, client, topics] = *subscription;
  const SubscriptionValue value{.rack_id = rack.empty() ? Value() : Value(rack),
                                .client_id = client.id,
                                .client_host = client.host,
                                .subscribed_topic_names = {topics.begin(), topics.end()}};
  record.value = ValueBytes(0, value);
  return record;
}

Record TargetRecord(std::string_view id, std::string_view member, const Partitions* target) {
  Record record{KeyBytes(kTargetRecord, kafka::MemberKey{id, member})};
  if (target == nullptr) return record;
  record.value = ValueBytes(0, TargetValue{group::ByTopicId<TargetValue::Topic>(*target)});
  return record;
}

Record AssignmentRecord(std::string_view id, std::string_view member,
                        const Assignment* assignment) {
  Record record{KeyBytes(kAssignmentRecord, kafka::MemberKey{id, member})};
  if (assignment == nullptr) return record;
  const AssignmentValue value{
      .member_epoch = assignment->epoch,
      .previous_member_epoch = assignment->previous_epoch,
      .assigned_partitions = group::ByTopicId<AssignmentValue::Topic>(assignment->partitions)};
  record.value = ValueBytes(0, value);
  return record;
}

Record CheckpointRecord(std::string_view id, const PartitionId& partition,
                        const Checkpoint* checkpoint) {
  Record record{KeyBytes(kCheckpointRecord,
                         kafka::ShareCheckpointKey{id, partition.topic, partition.index.value()})};
  if (checkpoint == nullptr) return record;
  CheckpointValue value{.leader_epoch = checkpoint->writer.leader_epoch.value(),
                        .load_number = checkpoint->writer.load_number,
                        .sequence = checkpoint->sequence,
                        .is_reset = checkpoint->is_reset,
                        .mirrored_timestamp = StoredTime(checkpoint->mirrored_at),
                        .claimed_timestamp = StoredTime(checkpoint->claimed_at)};
  if (const auto& progress = checkpoint->progress) {
    value.progress =
        CheckpointValue::Progress{progress->start_offset.value(), progress->frontier.value(),
                                  progress->unfinished_count,     progress->delayed_count,
                                  progress->dead_letter_count,    progress->leader_epoch.value()};
    value.expired_count = progress->expired_count;
    if (!progress->dead_letter_plan.empty()) value.dead_letter_plan = progress->dead_letter_plan;
  }
  record.value = ValueBytes(0, value);
  return record;
}

Record PageRecord(std::string_view id, const PartitionId& partition, int64_t index,
                  std::string_view page) {
  Record record{KeyBytes(kPageRecord,
                         kafka::SharePageKey{id, partition.topic, partition.index.value(), index})};
  if (!page.empty()) record.value = ValueBytes(0, kafka::SharePageValue{page});
  return record;
}

Record TopicRecord(std::string_view id, std::string_view topic, bool is_read) {
  Record record{KeyBytes(kTopicRecord, kafka::ShareTopicKey{id, topic})};
  if (is_read) record.value = ValueBytes(0, kafka::ShareTopicValue{is_read});
  return record;
}

void ApplyRecord(State& state, std::string_view key, Value value) {
  switch (const int16_t type = PrefixOf(key)) {
    case kEpochRecord:
    case kTargetEpochRecord:
      if (const auto read = KeyIn<kafka::GroupKey>(key)) {
        Change(state, std::string(read->group),
               [&](GroupState& stored) { ApplyOfGroup(stored, type, value); });
      }
      return;
    case kSubscriptionRecord:
    case kTargetRecord:
    case kAssignmentRecord:
      if (const auto read = KeyIn<kafka::MemberKey>(key)) {
        Change(state, std::string(read->group_id), [&](GroupState& stored) {
          ApplyOfMember(stored, type, MemberId(read->member_id), value);
        });
      }
      return;
    case kCheckpointRecord:
      if (const auto read = KeyIn<kafka::ShareCheckpointKey>(key)) {
        ChangePartition(state, *read, [&](PartitionState& stored) {
          stored.checkpoint = value.and_then(CheckpointIn);
        });
      }
      return;
    case kPageRecord:
      if (const auto read = KeyIn<kafka::SharePageKey>(key)) {
        ChangePartition(state, *read,
                        [&](PartitionState& stored) { ApplyPage(stored, read->page, value); });
      }
      return;
    case kTopicRecord:
      if (const auto read = KeyIn<kafka::ShareTopicKey>(key)) {
        Change(state, std::string(read->group_id),
               [&](GroupState& stored) { ApplyTopic(stored, std::string(read->topic), value); });
      }
      return;
    default:
      return;
  }
}

}  // namespace weir::coordinator::share
