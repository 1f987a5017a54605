// SPDX-License-Identifier: Apache-2.0
// What the journal holds of one partition, after a start: a fold over its records. The segments may
// lack any of it. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "common/base/ids.h"
#include "storage/journal/record.h"
#include "storage/journal/ring.h"

namespace weir::journal {

// One batch that is known to have been durable. The log ended at `base` before it.
struct Extent {
  uint64_t position = 0;
  uint32_t length = 0;
  Offset base;
  Offset end;
  LeaderEpoch epoch;
  // Whether the journal has the batch at `position`, or only this identifier: the batch
  // bypassed the journal, or its copy is corrupt.
  bool has_copy = true;
  // As in RecordHead.
  uint32_t checksum = 0;
  bool operator==(const Extent&) const = default;
};

// What the segments may lack: in ascending order and without overlaps, but possibly with gaps.
using Tail = std::vector<Extent>;

class TailFold {
 public:
  struct Found {
    Tail tail;
    // Of its oldest and its newest record that are still needed.
    Ticket first;
    Ticket last;
  };

  // The next record, whose batch lies at `position` of the file if the journal has it.
  void Apply(const RecordHead& head, std::optional<uint64_t> position, Ticket ticket);

  // Those that have anything.
  std::map<PartitionId, Found> Take();

 private:
  std::map<PartitionId, Found> found_;
};

}  // namespace weir::journal
