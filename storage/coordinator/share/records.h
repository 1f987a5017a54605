// SPDX-License-Identifier: Apache-2.0
// The parts of a share group as records of __consumer_offsets. Null makes a tombstone. Pure.
#pragma once

#include <cstdint>
#include <string_view>

#include "storage/coordinator/core/record.h"
#include "storage/coordinator/share/state.h"

namespace weir::coordinator::share {

enum RecordType : int16_t {
  kSubscriptionRecord = 10,
  kEpochRecord = 11,
  kTargetEpochRecord = 12,
  kTargetRecord = 13,
  kAssignmentRecord = 14,
  // Weir's own, far above Kafka's.
  kCheckpointRecord = 1000,
  kPageRecord = 1001,
  kTopicRecord = 1010,
};

Record EpochRecord(std::string_view id, int32_t epoch, int64_t topics_hash);
Record TargetEpochRecord(std::string_view id, int32_t epoch, WallTime at);
// For a type whose key is the group alone.
Record Tombstone(RecordType type, std::string_view id);

Record SubscriptionRecord(std::string_view id, std::string_view member,
                          const Subscription* subscription);
Record TargetRecord(std::string_view id, std::string_view member, const Partitions* target);
Record AssignmentRecord(std::string_view id, std::string_view member, const Assignment* assignment);

Record CheckpointRecord(std::string_view id, const PartitionId& partition,
                        const Checkpoint* checkpoint);
// An empty page makes a tombstone.
Record PageRecord(std::string_view id, const PartitionId& partition, int64_t index,
                  std::string_view page);
// It is a tombstone unless `is_read`.
Record TopicRecord(std::string_view id, std::string_view topic, bool is_read);

}  // namespace weir::coordinator::share
