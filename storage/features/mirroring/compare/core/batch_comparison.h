// SPDX-License-Identifier: Apache-2.0
// Compares the batches that a topic here and its source have at the same offsets. It trusts nothing
// in the source's bytes. Pure, so that it can run on a work thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/base/bytes.h"
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"

namespace weir::mirror {

// All that a log has from the offset that was asked for up to `next`, which is above that.
struct LogSlice {
  // They are whole and ascending. The first may begin below that offset.
  Bytes batches;
  Offset next;
  // The log starts at `next`.
  bool is_deleted = false;
};

// The whole batches at the front of a response to a fetch at `offset`. Nothing if there is none.
Answer<std::optional<LogSlice>> SliceOfFetch(const Bytes& records, Offset offset);

struct ComparisonRules {
  // A side that may be compacted may lack records.
  bool is_local_compacted = false;
  bool is_source_compacted = false;
  // The mirror has skipped these offsets.
  Offset gap_start = {};
  Offset gap_end = {};
  // No checksum covers a batch's leader epoch, so it is otherwise ignored.
  bool compares_epochs = false;
  // A compacted side must still have the records from this time on.
  WallTime local_kept_from{INT64_MAX};
  WallTime source_kept_from{INT64_MAX};
};

// From when on min.compaction.lag.ms protects records.
inline WallTime KeptFrom(int64_t lag_ms, WallTime now) {
  return {lag_ms > 0 ? now.ms - lag_ms : INT64_MAX};
}

struct LogDifference {
  Offset offset;
  std::string message;
};

struct ComparisonTally {
  // Batches that have the same records on both sides, and their bytes.
  int64_t batch_count = 0;
  int64_t bytes = 0;
  // Records that are equal, also in batches that compaction has thinned.
  int64_t record_count = 0;
  // Offsets that one side may lack, and does.
  int64_t uncompared_offsets = 0;
  // The first. Nothing after it is counted.
  std::optional<LogDifference> difference = {};

  void Add(const ComparisonTally& later);
};

// Compares the batches that have an offset from `from` up to `to`. Both slices cover those offsets.
ComparisonTally CompareSlices(const LogSlice& local, const LogSlice& source, Offset from, Offset to,
                              const ComparisonRules& rules);

// The base offset of a batch that has both `end` and the offset before it, or else `end`.
Offset BoundaryAtOrBelow(const LogSlice& slice, Offset end);

}  // namespace weir::mirror
