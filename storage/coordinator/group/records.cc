// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/group/records.h"

#include <algorithm>
#include <chrono>
#include <string>

#include "storage/kafka/schema/group_records.h"

namespace weir::coordinator::group {
namespace {

using std::chrono::milliseconds;
using AssignmentValue = kafka::ConsumerGroupCurrentMemberAssignmentValue;
using SubscriptionValue = kafka::ConsumerGroupMemberMetadataValue;
using TargetValue = kafka::ConsumerGroupTargetAssignmentMemberValue;

// As Kafka 4.4 writes them.
constexpr int16_t kOffsetVersion = 4;
constexpr int16_t kGenerationVersion = 3;

std::string KeyOf(RecordType type, std::string_view group) {
  return KeyBytes(type, kafka::GroupKey{group});
}

std::string KeyOf(RecordType type, std::string_view group, std::string_view member) {
  return KeyBytes(type, kafka::MemberKey{group, member});
}

std::optional<std::string_view> NullIfEmpty(std::string_view text) {
  return text.empty() ? std::nullopt : std::optional(text);
}

std::vector<AssignmentValue::Topic> Listed(const Assignment::Held& held) {
  std::vector<AssignmentValue::Topic> topics;
  for (const auto& [partition, since] : held) {
    if (topics.empty() || TopicId(topics.back().topic_id) != partition.topic) {
      topics.push_back({.topic_id = partition.topic, .assignment_epochs = std::vector<int32_t>()});
    }
    topics.back().partitions.push_back(partition.index.value());
    topics.back().assignment_epochs->push_back(since);
  }
  return topics;
}

Assignment::Held HeldIn(const std::vector<AssignmentValue::Topic>& topics, int32_t epoch) {
  Assignment::Held held;
  for (const auto& [topic, partitions, epochs] : topics) {
    const bool has_epochs = epochs && epochs->size() == partitions.size();
    for (size_t i = 0; i < partitions.size(); ++i) {
      held[{TopicId(topic), PartitionIndex(partitions[i])}] = has_epochs ? (*epochs)[i] : epoch;
    }
  }
  return held;
}

}  // namespace

Record Tombstone(RecordType type, std::string_view group) { return {KeyOf(type, group)}; }

Record OffsetRecord(std::string_view group, const TopicPartition& partition,
                    const Committed* committed) {
  Record record{
      KeyBytes(kOffsetRecord, kafka::OffsetCommitKey{group, partition.topic, partition.index})};
  if (committed == nullptr) return record;
  kafka::OffsetCommitValue value{.offset = committed->offset.value(),
                                 .leader_epoch = committed->leader_epoch.value(),
                                 .metadata = committed->metadata,
                                 .commit_timestamp = committed->at.ms,
                                 .topic_id = committed->topic};
  if (committed->expires_at) value.weir_expire_timestamp = committed->expires_at->ms;
  value.weir_mirrored_timestamp = StoredTime(committed->mirrored_at);
  record.value = ValueBytes(kOffsetVersion, value);
  return record;
}

std::optional<Committed> CommittedIn(std::string_view value) {
  const auto read = ValueIn<kafka::OffsetCommitValue>(value);
  if (!read) return std::nullopt;
  const int64_t expiry_ms = std::max(read->expire_timestamp, read->weir_expire_timestamp);
  return Committed{.offset = Offset(read->offset),
                   .leader_epoch = LeaderEpoch(read->leader_epoch),
                   .metadata = std::string(read->metadata),
                   .at = {read->commit_timestamp},
                   .topic = TopicId(read->topic_id),
                   .expires_at = TimeIn(expiry_ms),
                   .mirrored_at = TimeIn(read->weir_mirrored_timestamp)};
}

Record GenerationRecord(std::string_view group, const Generation* generation) {
  if (generation == nullptr) return Tombstone(kGenerationRecord, group);
  kafka::GroupMetadataValue value{.protocol_type = generation->protocol_type,
                                  .generation = generation->number,
                                  .protocol = NullIfEmpty(generation->protocol),
                                  .leader = NullIfEmpty(generation->leader),
                                  .current_state_timestamp = generation->since.ms};
  for (const auto& [id, member] : generation->members) {
    value.members.push_back({.member_id = id,
                             .group_instance_id = member.instance,
                             .client_id = member.client.id,
                             .client_host = member.client.host,
                             .rebalance_timeout = MillisecondsOf(member.rebalance_timeout),
                             .session_timeout = MillisecondsOf(member.session_timeout),
                             .subscription = member.MetadataFor(generation->protocol),
                             .assignment = member.assignment});
  }
  return {KeyOf(kGenerationRecord, group), ValueBytes(kGenerationVersion, value)};
}

std::optional<Generation> GenerationIn(std::string_view value) {
  const auto read = ValueIn<kafka::GroupMetadataValue>(value);
  if (!read) return std::nullopt;
  Generation generation{.number = read->generation,
                        .protocol_type = std::string(read->protocol_type),
                        .protocol = std::string(read->protocol.value_or("")),
                        .leader = MemberId(read->leader.value_or("")),
                        .since = {read->current_state_timestamp}};
  for (const auto& member : read->members) {
    generation.members[MemberId(member.member_id)] = {
        .instance = std::optional<std::string>(member.group_instance_id),
        .client = {std::string(member.client_id), std::string(member.client_host)},
        .rebalance_timeout = milliseconds(member.rebalance_timeout),
        .session_timeout = milliseconds(member.session_timeout),
        .protocols = {{generation.protocol, std::string(member.subscription)}},
        .assignment = std::string(member.assignment)};
  }
  return generation;
}

Record EpochRecord(std::string_view group, int32_t epoch, int64_t topics_hash) {
  return {KeyOf(kEpochRecord, group),
          ValueBytes(0, kafka::ConsumerGroupMetadataValue{epoch, topics_hash})};
}

Record TargetEpochRecord(std::string_view group, int32_t epoch, WallTime at) {
  return {KeyOf(kTargetEpochRecord, group),
          ValueBytes(0, kafka::ConsumerGroupTargetAssignmentMetadataValue{epoch, at.ms})};
}

Record SubscriptionRecord(std::string_view group, std::string_view member,
                          const Subscription* subscription) {
  Record record{KeyOf(kSubscriptionRecord, group, member)};
  if (subscription == nullptr) return record;
  const Subscription& its = *subscription;
  SubscriptionValue value{.instance_id = its.instance,
                          .rack_id = NullIfEmpty(its.rack),
                          .client_id = its.client.id,
                          .client_host = its.client.host,
                          .subscribed_topic_names = {its.topics.begin(), its.topics.end()},
                          .subscribed_topic_regex = its.regex,
                          .rebalance_timeout_ms = MillisecondsOf(its.rebalance_timeout),
                          .server_assignor = NullIfEmpty(its.assignor)};
  if (its.is_classic()) {
    auto& classic = value.classic_member_metadata.emplace();
    classic.session_timeout_ms = MillisecondsOf(its.classic_session);
    for (const auto& [name, metadata] : its.classic_protocols) {
      classic.supported_protocols.push_back({name, metadata});
    }
  }
  record.value = ValueBytes(0, value);
  return record;
}

std::optional<Subscription> SubscriptionIn(std::string_view value) {
  const auto read = ValueIn<SubscriptionValue>(value);
  if (!read) return std::nullopt;
  Subscription its{
      .instance = std::optional<std::string>(read->instance_id),
      .rack = std::string(read->rack_id.value_or("")),
      .client = {std::string(read->client_id), std::string(read->client_host)},
      .topics = {read->subscribed_topic_names.begin(), read->subscribed_topic_names.end()},
      .regex = std::string(read->subscribed_topic_regex.value_or("")),
      .rebalance_timeout = milliseconds(read->rebalance_timeout_ms),
      .assignor = std::string(read->server_assignor.value_or(""))};
  if (const auto& classic = read->classic_member_metadata) {
    its.classic_session = milliseconds(classic->session_timeout_ms);
    for (const auto& [name, metadata] : classic->supported_protocols) {
      its.classic_protocols.push_back({std::string(name), std::string(metadata)});
    }
  }
  return its;
}

Record TargetRecord(std::string_view group, std::string_view member, const Partitions* target) {
  Record record{KeyOf(kTargetRecord, group, member)};
  if (target) record.value = ValueBytes(0, TargetValue{ByTopicId<TargetValue::Topic>(*target)});
  return record;
}

std::optional<Partitions> TargetIn(std::string_view value) {
  const auto read = ValueIn<TargetValue>(value);
  if (!read) return std::nullopt;
  return OfTopicIds(read->topic_partitions);
}

Record AssignmentRecord(std::string_view group, std::string_view member,
                        const Assignment* assignment) {
  Record record{KeyOf(kAssignmentRecord, group, member)};
  if (assignment == nullptr) return record;
  const AssignmentValue value{.member_epoch = assignment->epoch,
                              .previous_member_epoch = assignment->previous_epoch,
                              .state = static_cast<int8_t>(assignment->progress),
                              .assigned_partitions = Listed(assignment->assigned),
                              .partitions_pending_revocation = Listed(assignment->revoking)};
  record.value = ValueBytes(0, value);
  return record;
}

std::optional<Assignment> AssignmentIn(std::string_view value) {
  const auto read = ValueIn<AssignmentValue>(value);
  if (!read) return std::nullopt;
  return Assignment{.epoch = read->member_epoch,
                    .previous_epoch = read->previous_member_epoch,
                    .progress = static_cast<Assignment::Progress>(read->state),
                    .assigned = HeldIn(read->assigned_partitions, read->member_epoch),
                    .revoking = HeldIn(read->partitions_pending_revocation, read->member_epoch)};
}

}  // namespace weir::coordinator::group
