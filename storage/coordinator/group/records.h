// SPDX-License-Identifier: Apache-2.0
// The parts of a group as Kafka's records, and back. Null makes a tombstone. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "storage/coordinator/core/record.h"
#include "storage/coordinator/group/state.h"

namespace weir::coordinator::group {

enum RecordType : int16_t {
  kOffsetRecord = 1,
  kGenerationRecord = 2,
  kEpochRecord = 3,
  kSubscriptionRecord = 5,
  kTargetEpochRecord = 6,
  kTargetRecord = 7,
  kAssignmentRecord = 8,
};

Record OffsetRecord(std::string_view group, const TopicPartition& partition,
                    const Committed* committed);
Record GenerationRecord(std::string_view group, const Generation* generation);
Record EpochRecord(std::string_view group, int32_t epoch, int64_t topics_hash);
Record TargetEpochRecord(std::string_view group, int32_t epoch, WallTime at);
Record SubscriptionRecord(std::string_view group, std::string_view member,
                          const Subscription* subscription);
Record TargetRecord(std::string_view group, std::string_view member, const Partitions* target);
Record AssignmentRecord(std::string_view group, std::string_view member,
                        const Assignment* assignment);
// For a type whose key is the group alone.
Record Tombstone(RecordType type, std::string_view group);

// Nothing where the value is none of that type.
std::optional<Committed> CommittedIn(std::string_view value);
std::optional<Generation> GenerationIn(std::string_view value);
std::optional<Subscription> SubscriptionIn(std::string_view value);
std::optional<Partitions> TargetIn(std::string_view value);
std::optional<Assignment> AssignmentIn(std::string_view value);

}  // namespace weir::coordinator::group
