// SPDX-License-Identifier: Apache-2.0
// The records whose dead letters are written next, where they go, and their positions under one
// producer id (storage/internal_client/resumable_append.h). It is stored before any of them is
// sent, so every leader gives a record the same position. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "storage/features/queues/share/core/run.h"
#include "storage/features/queues/share/core/share_partition.h"

namespace weir::share {

// The next position that a producer id has not used.
struct ProducerPosition {
  ProducerId producer;
  ProducerEpoch position;
  bool operator==(const ProducerPosition&) const = default;
};

class DeadLetterPlan {
 public:
  static constexpr ProducerEpoch kLastPosition{INT16_MAX - 1};

  // It takes as many of the ascending `runs` as there are positions left.
  DeadLetterPlan(const PartitionId& target, ProducerPosition start, std::span<const Run> runs);

  std::string Encode() const;
  // It leaves out the offsets from `frontier` on, where a truncated log gets other records.
  // Nothing if the bytes are no plan.
  static std::optional<DeadLetterPlan> Decode(std::string_view bytes, Offset frontier);

  const PartitionId& target() const { return target_; }
  ProducerId producer() const { return start_.producer; }
  // Of its first record at or beyond `offset`, or one beyond its last.
  ProducerEpoch PositionOf(Offset offset) const;
  // Those of its records that still await their dead letter.
  std::vector<Run> RemainingIn(const SharePartition& state) const;

 private:
  struct Range {
    Offset first;
    Offset end;
  };

  PartitionId target_;
  ProducerPosition start_;
  // Invariant: they ascend, and none is empty.
  std::vector<Range> ranges_;
};

}  // namespace weir::share
