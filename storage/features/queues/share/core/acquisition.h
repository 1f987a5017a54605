// SPDX-License-Identifier: Apache-2.0
// Chooses the records that a fetch acquires from a piece of the log. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "storage/broker/share/delivery.h"
#include "storage/features/queues/share/core/run_table.h"

namespace weir::share {

// What a share partition needs to know of a piece of the log that was read.
struct LogSlice {
  struct Batch {
    size_t bytes = 0;
    int32_t records = 0;
  };
  // Consecutive records of one batch. Only records from the frontier on need `due` and `key`.
  struct Span {
    Offset first;
    Offset end;
    size_t batch = 0;
    WallTime due = kNoDue;
    KeyHash key = kNoKey;
    bool operator==(const Span&) const = default;
  };

  Offset from;
  Offset end;
  std::vector<Batch> batches;
  // Ascending, within [from, end). Any other offset there has no record to deliver: it is a marker,
  // was aborted, or was removed by compaction.
  std::vector<Span> spans;
};

struct Acquisition {
  std::vector<AcquiredRange> ranges;
  // Those of the slice that hold them, ascending.
  std::vector<size_t> batches;
  // Those have records that were not acquired.
  bool has_other_records = false;
  // It is one record at its last delivery, and the response must have no other.
  bool is_alone = false;
};

struct AcquisitionRules {
  AcquireLimits limits;
  // The response has records of another partition, so even the first batch must fit, and a record
  // at its last delivery must wait.
  bool must_fit = false;
  int16_t delivery_limit = 0;
};

std::optional<Offset> FirstAvailableIn(const LogSlice& slice, const RunTable& runs);

// Takes available records in the order of their offsets, and changes nothing.
Acquisition ChooseRecords(const LogSlice& slice, const RunTable& runs,
                          const AcquisitionRules& rules);

}  // namespace weir::share
