// SPDX-License-Identifier: Apache-2.0
// Finds one group's dead letters in batches of a dead-letter topic, and builds the batches that
// send them back. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"

namespace weir::queues {

struct RedriveRules {
  struct Topic {
    TopicId id;
    // Above 0.
    int32_t partition_count = 0;
    size_t batch_bytes_max = 0;
  };
  std::string group;
  // By name. Any producer to the dead-letter topic can forge headers, so no other topic is written.
  std::map<std::string, Topic, std::less<>> topics;
  // The timestamp of the records that are sent.
  WallTime now;
};

// Consecutive dead letters go in one batch while they have the same destination. The batches are
// written one after the other, so a single offset says how far a redrive has come.
struct RedriveStep {
  // Nothing: there is nothing to send.
  std::optional<PartitionId> destination;
  Bytes batch;
  int64_t redriven_count = 0;
  // Dead letters of the group that cannot be sent.
  int64_t skipped_count = 0;
  // The position in the dead-letter partition after this step.
  Offset next;
};

// Covers the offsets from `from` to `end`, or less if it reaches `records_max` (above 0) or has
// built a few MiB. There is at least one step. It fails only if the first record is unreadable.
Answer<std::vector<RedriveStep>> PlanRedrive(const RedriveRules& rules, const Bytes& batches,
                                             Offset from, Offset end, int64_t records_max);

}  // namespace weir::queues
