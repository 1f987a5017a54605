// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/group/state.h"

#include <utility>

#include "common/base/planted_bug.h"
#include "common/records/contents.h"
#include "common/records/marker.h"
#include "storage/coordinator/group/records.h"
#include "storage/coordinator/streams/records.h"
#include "storage/kafka/schema/group_records.h"

namespace weir::coordinator::group {
namespace {

using Value = std::optional<std::string_view>;

void Commit(OffsetsByGroup& all, const std::string& group, const TopicPartition& partition,
            const Committed& committed) {
  Change(all, group, [&](Offsets& offsets) {
    if (At(offsets, partition).written <= committed.written) offsets.Set(partition, committed);
  });
}

// Compaction takes away what is pending before a tombstone, too.
void Forget(State& state, const std::string& group, const TopicPartition& partition) {
  auto forget = [&](OffsetsByGroup& all) {
    Change(all, group, [&](Offsets& offsets) { offsets.Erase(partition); });
  };
  forget(state.offsets);
  const auto pending = state.pending;
  for (const auto& [producer, all] : pending) {
    if (At(all, group).Contains(partition)) Change(state.pending, producer, forget);
  }
}

void ApplyOffset(State& state, const kafka::OffsetCommitKey& key, Value value,
                 const records::BatchHeader& header) {
  const std::string group(key.group);
  const TopicPartition partition{std::string(key.topic), key.partition};
  if (!value) return Forget(state, group, partition);
  auto committed = CommittedIn(*value);
  if (!committed) return;
  committed->written = header.end_offset();
  auto commit = [&](OffsetsByGroup& all) { Commit(all, group, partition, *committed); };
  if (!header.is_transactional()) return commit(state.offsets);
  Change(state.pending, header.producer_id, commit);
}

void ApplyMarker(State& state, const records::Marker& marker) {
  if (marker.commits || PLANTED_BUG("group: aborted offsets count")) {
    for (const auto& [group, offsets] : At(state.pending, marker.producer.id)) {
      for (const auto& [partition, committed] : offsets) {
        Commit(state.offsets, group, partition, committed);
      }
    }
  }
  state.pending.Erase(marker.producer.id);
}

void ApplyOfGroup(State& state, int16_t type, const std::string& group, Value value) {
  using Epoch = kafka::ConsumerGroupMetadataValue;
  using TargetEpoch = kafka::ConsumerGroupTargetAssignmentMetadataValue;
  if (type == kGenerationRecord) return Put(state.classic, group, value, GenerationIn);
  Change(state.consumers, group, [&](Consumers& consumers) {
    if (type == kEpochRecord) {
      const Epoch read = value.and_then(ValueIn<Epoch>).value_or(Epoch{});
      consumers.epoch = read.epoch;
      consumers.topics_hash = read.metadata_hash;
    } else {
      const TargetEpoch read = value.and_then(ValueIn<TargetEpoch>).value_or(TargetEpoch{});
      consumers.target_epoch = read.assignment_epoch;
      consumers.targeted_at = {read.assignment_timestamp};
    }
  });
}

void CountHolder(Consumers& consumers, const MemberId& member, int step) {
  const Assignment& assignment = At(consumers.assignments, member);
  for (const Assignment::Held* held : {&assignment.assigned, &assignment.revoking}) {
    for (const auto& [partition, since] : *held) {
      Change(consumers.holders, partition, [step](int& count) { count += step; });
    }
  }
}

void ApplyOfMember(State& state, int16_t type, const kafka::MemberKey& key, Value value) {
  const MemberId member(key.member_id);
  Change(state.consumers, std::string(key.group_id), [&](Consumers& consumers) {
    if (type == kSubscriptionRecord) return Put(consumers.members, member, value, SubscriptionIn);
    if (type == kTargetRecord) return Put(consumers.targets, member, value, TargetIn);
    CountHolder(consumers, member, -1);
    Put(consumers.assignments, member, value, AssignmentIn);
    CountHolder(consumers, member, 1);
  });
}

}  // namespace

void ApplyRecord(State& state, std::string_view key, Value value,
                 const records::BatchHeader& header) {
  switch (const int16_t type = PrefixOf(key)) {
    case kOffsetRecord:
      if (auto read = KeyIn<kafka::OffsetCommitKey>(key)) ApplyOffset(state, *read, value, header);
      return;
    case kGenerationRecord:
    case kEpochRecord:
    case kTargetEpochRecord:
      if (auto read = KeyIn<kafka::GroupKey>(key)) {
        ApplyOfGroup(state, type, std::string(read->group), value);
      }
      return;
    case kSubscriptionRecord:
    case kTargetRecord:
    case kAssignmentRecord:
      if (auto read = KeyIn<kafka::MemberKey>(key)) ApplyOfMember(state, type, *read, value);
      return;
    default:
      share::ApplyRecord(state.shares, key, value);
      routing::ApplyRecord(state.route_checkpoints, key, value);
      streams::ApplyRecord(state.streams, key, value);
      return;
  }
}

State Apply(State state, const records::BatchHeader& header, const Bytes& batch) {
  if (auto marker = records::MarkerIn(header, batch.view().substr(records::kHeaderBytes))) {
    ApplyMarker(state, *marker);
  }
  if (header.is_control()) return state;
  const auto contents = records::Contents::Of(header, batch);
  if (!contents) return state;
  // Each record counts as a batch of its own, so that the state does not depend on how the leader
  // has joined its decisions into batches.
  records::BatchHeader alone = header;
  alone.last_offset_delta = 0;
  records::RecordReader reader = contents->Records();
  while (const auto record = reader.Next().value_or(std::nullopt)) {
    alone.base_offset = record->offset;
    if (record->key) ApplyRecord(state, *record->key, record->value, alone);
  }
  return state;
}

}  // namespace weir::coordinator::group
