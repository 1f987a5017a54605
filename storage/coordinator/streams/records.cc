// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/streams/records.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <memory>
#include <string>
#include <utility>

#include "common/metadata/config_definition.h"
#include "storage/coordinator/core/fold.h"
#include "storage/coordinator/streams/messages.h"
#include "storage/kafka/schema/group_records.h"
#include "storage/kafka/schema/streams_group_records.h"

namespace weir::coordinator::streams {
namespace {

using Value = std::optional<std::string_view>;
using AssignmentValue = kafka::StreamsGroupCurrentMemberAssignmentValue;
using EpochValue = kafka::StreamsGroupMetadataValue;
using MemberValue = kafka::StreamsGroupMemberMetadataValue;
using TargetEpochValue = kafka::StreamsGroupTargetAssignmentMetadataValue;
using TargetValue = kafka::StreamsGroupTargetAssignmentMemberValue;
using TopologyValue = kafka::StreamsGroupTopologyValue;
using HeldList = std::vector<AssignmentValue::TaskIds>;

enum RecordType : int16_t {
  kEpochRecord = 17,
  kMemberRecord = 19,
  kTargetEpochRecord = 20,
  kTargetRecord = 21,
  kAssignmentRecord = 22,
  kTopologyRecord = 23,
};

constexpr std::string_view kStandbyReplicas = "num.standby.replicas";

std::string KeyOf(RecordType type, std::string_view group) {
  return KeyBytes(type, kafka::GroupKey{group});
}

std::string KeyOf(RecordType type, std::string_view group, std::string_view member) {
  return KeyBytes(type, kafka::MemberKey{group, member});
}

HeldList ListHeld(const HeldTasks& tasks, Role role) {
  HeldList lists = ListTasks<AssignmentValue::TaskIds>(tasks, role);
  if (role != Role::kActive) return lists;
  for (auto& [subtopology, partitions, epochs] : lists) {
    epochs.emplace();
    for (const int32_t partition : partitions) {
      epochs->push_back(tasks.at({std::string(subtopology), partition}).since);
    }
  }
  return lists;
}

std::optional<HeldTasks> ReadHeld(const HeldList& active, const HeldList& standby,
                                  const HeldList& warmup, int32_t member_epoch) {
  const auto tasks = ReadTasks(active, standby, warmup);
  if (!tasks) return std::nullopt;
  HeldTasks held;
  for (const auto& [task, role] : *tasks) held[task].role = role;
  for (const auto& [subtopology, partitions, epochs] : active) {
    const bool has_epochs = epochs && epochs->size() == partitions.size();
    for (size_t i = 0; i < partitions.size(); ++i) {
      held[{std::string(subtopology), partitions[i]}].since =
          has_epochs ? (*epochs)[i] : member_epoch;
    }
  }
  return held;
}

TopologyValue::CopartitionGroup ListGroup(const Subtopology& subtopology, const TopicNames& group) {
  const auto index_in = [](const auto& topics, const std::string& name) {
    return static_cast<int16_t>(std::distance(topics.begin(), topics.find(name)));
  };
  TopologyValue::CopartitionGroup listed;
  for (const std::string& name : group) {
    if (subtopology.sources.contains(name)) {
      listed.source_topics.push_back(index_in(subtopology.sources, name));
    } else {
      listed.repartition_source_topics.push_back(index_in(subtopology.repartition_sources, name));
    }
  }
  return listed;
}

std::optional<Member> MemberIn(std::string_view value) {
  const auto read = ValueIn<MemberValue>(value);
  if (!read) return std::nullopt;
  Member member{.instance = std::optional<std::string>(read->instance_id),
                .rack = std::optional<std::string>(read->rack_id),
                .client = {std::string(read->client_id), std::string(read->client_host)},
                .rebalance_timeout = std::chrono::milliseconds(read->rebalance_timeout_ms),
                .topology_epoch = read->topology_epoch,
                .process = std::string(read->process_id),
                .tags = ReadPairs(read->client_tags)};
  if (const auto& at = read->user_endpoint) member.endpoint = {std::string(at->host), at->port};
  return member;
}

std::optional<Tasks> TargetIn(std::string_view value) {
  const auto read = ValueIn<TargetValue>(value);
  if (!read) return std::nullopt;
  auto tasks = ReadTasks(read->active_tasks, read->standby_tasks, read->warmup_tasks);
  return tasks ? std::optional(std::move(*tasks)) : std::nullopt;
}

std::optional<Assignment> AssignmentIn(std::string_view value) {
  const auto read = ValueIn<AssignmentValue>(value);
  if (!read) return std::nullopt;
  const int32_t epoch = read->member_epoch;
  auto assigned = ReadHeld(read->active_tasks, read->standby_tasks, read->warmup_tasks, epoch);
  auto revoking =
      ReadHeld(read->active_tasks_pending_revocation, read->standby_tasks_pending_revocation,
               read->warmup_tasks_pending_revocation, epoch);
  if (!assigned || !revoking) return std::nullopt;
  return Assignment{.epoch = epoch,
                    .previous_epoch = read->previous_member_epoch,
                    .progress = static_cast<Assignment::Progress>(read->state),
                    .assigned = std::move(*assigned),
                    .revoking = std::move(*revoking)};
}

void ApplyEpoch(GroupState& group, Value value) {
  const EpochValue read = value.and_then(ValueIn<EpochValue>).value_or(EpochValue{});
  group.epoch = read.epoch;
  group.inputs = {read.metadata_hash, read.validated_topology_epoch};
  if (!read.last_assignment_configs) return;
  for (const auto& [key, text] : *read.last_assignment_configs) {
    if (key != kStandbyReplicas) continue;
    group.inputs.standby_replicas = static_cast<int32_t>(metadata::ParseNumber(text).value_or(0));
  }
}

void ApplyTargetEpoch(GroupState& group, Value value) {
  const auto read = value.and_then(ValueIn<TargetEpochValue>).value_or(TargetEpochValue{});
  group.target_epoch = read.assignment_epoch;
  group.targeted_at = {read.assignment_timestamp};
}

void ApplyTopology(GroupState& group, Value value) {
  if (!value) return group.topology.value.reset();
  const auto read = ValueIn<TopologyValue>(*value);
  if (!read) return;
  if (auto topology = ReadTopology(*read)) {
    group.topology.value = std::make_shared<const Topology>(std::move(*topology));
  }
}

void ApplyAssignment(GroupState& group, const MemberId& member, Value value) {
  const auto for_each_held = [&](auto change) {
    const Assignment& assignment = At(group.assignments, member);
    for (const HeldTasks* tasks : {&assignment.assigned, &assignment.revoking}) {
      for (const auto& [task, held] : *tasks) Change(group.holders, task, change);
    }
  };
  for_each_held([&](std::set<MemberId>& holders) { holders.erase(member); });
  Put(group.assignments, member, value, AssignmentIn);
  for_each_held([&](std::set<MemberId>& holders) { holders.insert(member); });
}

}  // namespace

Record EpochRecord(std::string_view group, int32_t epoch, const AssignmentInputs& inputs) {
  const std::string standby_replicas = std::to_string(inputs.standby_replicas);
  const EpochValue value{epoch, inputs.topics_hash, inputs.validated_topology_epoch,
                         std::vector<EpochValue::Config>{{kStandbyReplicas, standby_replicas}}};
  return {KeyOf(kEpochRecord, group), ValueBytes(0, value)};
}

Record TargetEpochRecord(std::string_view group, int32_t epoch, WallTime at) {
  return {KeyOf(kTargetEpochRecord, group), ValueBytes(0, TargetEpochValue{epoch, at.ms})};
}

Record TopologyRecord(std::string_view group, const Topology& topology) {
  TopologyValue value{.epoch = topology.epoch};
  for (const auto& [id, subtopology] : topology.subtopologies) {
    value.subtopologies.push_back(ListSubtopology<TopologyValue::Subtopology>(id, subtopology));
    for (const TopicNames& names : subtopology.copartition_groups) {
      value.subtopologies.back().copartition_groups.push_back(ListGroup(subtopology, names));
    }
  }
  return {KeyOf(kTopologyRecord, group), ValueBytes(0, value)};
}

Record MemberRecord(std::string_view group, std::string_view id, const Member* member) {
  Record record{KeyOf(kMemberRecord, group, id)};
  if (member == nullptr) return record;
  MemberValue value{.instance_id = member->instance,
                    .rack_id = member->rack,
                    .client_id = member->client.id,
                    .client_host = member->client.host,
                    .rebalance_timeout_ms = MillisecondsOf(member->rebalance_timeout),
                    .topology_epoch = member->topology_epoch,
                    .process_id = member->process,
                    .client_tags = ListPairs<MemberValue::KeyValue>(member->tags)};
  if (member->endpoint) value.user_endpoint = {member->endpoint->host, member->endpoint->port};
  record.value = ValueBytes(0, value);
  return record;
}

Record TargetRecord(std::string_view group, std::string_view id, const Tasks* target) {
  Record record{KeyOf(kTargetRecord, group, id)};
  if (target == nullptr) return record;
  const auto list = [&](Role role) { return ListTasks<TargetValue::TaskIds>(*target, role); };
  record.value =
      ValueBytes(0, TargetValue{list(Role::kActive), list(Role::kStandby), list(Role::kWarmup)});
  return record;
}

Record AssignmentRecord(std::string_view group, std::string_view id, const Assignment* assignment) {
  Record record{KeyOf(kAssignmentRecord, group, id)};
  if (assignment == nullptr) return record;
  const AssignmentValue value{
      .member_epoch = assignment->epoch,
      .previous_member_epoch = assignment->previous_epoch,
      .state = static_cast<int8_t>(assignment->progress),
      .active_tasks = ListHeld(assignment->assigned, Role::kActive),
      .standby_tasks = ListHeld(assignment->assigned, Role::kStandby),
      .warmup_tasks = ListHeld(assignment->assigned, Role::kWarmup),
      .active_tasks_pending_revocation = ListHeld(assignment->revoking, Role::kActive),
      .standby_tasks_pending_revocation = ListHeld(assignment->revoking, Role::kStandby),
      .warmup_tasks_pending_revocation = ListHeld(assignment->revoking, Role::kWarmup)};
  record.value = ValueBytes(0, value);
  return record;
}

std::vector<Record> MemberTombstones(std::string_view group, std::string_view id) {
  return {AssignmentRecord(group, id, nullptr), TargetRecord(group, id, nullptr),
          MemberRecord(group, id, nullptr)};
}

std::vector<Record> GroupTombstones(std::string_view group, const GroupState& stored) {
  std::vector<Record> records;
  for (const auto& [id, member] : stored.members) {
    std::ranges::move(MemberTombstones(group, id), std::back_inserter(records));
  }
  for (const RecordType type : {kTargetEpochRecord, kTopologyRecord, kEpochRecord}) {
    records.push_back({KeyOf(type, group)});
  }
  return records;
}

void ApplyRecord(State& state, std::string_view key, Value value) {
  const int16_t type = PrefixOf(key);
  if (type == kEpochRecord || type == kTargetEpochRecord || type == kTopologyRecord) {
    const auto read = KeyIn<kafka::GroupKey>(key);
    if (!read) return;
    Change(state, std::string(read->group), [&](GroupState& group) {
      if (type == kEpochRecord) return ApplyEpoch(group, value);
      if (type == kTargetEpochRecord) return ApplyTargetEpoch(group, value);
      ApplyTopology(group, value);
    });
  } else if (type == kMemberRecord || type == kTargetRecord || type == kAssignmentRecord) {
    const auto read = KeyIn<kafka::MemberKey>(key);
    if (!read) return;
    const MemberId member(read->member_id);
    Change(state, std::string(read->group_id), [&](GroupState& group) {
      if (type == kMemberRecord) return Put(group.members, member, value, MemberIn);
      if (type == kTargetRecord) return Put(group.targets, member, value, TargetIn);
      ApplyAssignment(group, member, value);
    });
  }
}

}  // namespace weir::coordinator::streams
