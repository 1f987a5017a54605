// SPDX-License-Identifier: Apache-2.0
// Checks the batches that a source has sent for one partition, before any is appended. Pure, so
// that it can run on a work thread.
#pragma once

#include <optional>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "storage/features/mirroring/core/problem.h"

namespace weir::mirror {

// What the source says of a partition beside its records.
struct SourceLog {
  Offset start;
  Offset high_watermark;
  // kNoLeaderEpoch if the source has none.
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
  // These are read only for a compacted copy, or after a fetch with gaps.
  bool is_compacted = true;
  int64_t delete_retention_ms = INT64_MAX;
};

struct Fetched {
  // The last batch may be cut short.
  Bytes records;
  SourceLog source;
  // Of the local log.
  Offset log_end;
  LeaderEpoch last_epoch = kNoLeaderEpoch;
};

struct Inspection {
  // The valid batches at the front, unchanged. Only an epoch that is absent or falls is replaced,
  // with that of the batch before, which every leader does alike.
  Bytes batches;
  Offset first;
  Offset end;
  LeaderEpoch last_epoch = kNoLeaderEpoch;
  // Offsets are missing before or within one of them, above the source's log start offset.
  bool has_gaps = false;
  // More than one in a row, which no producer reset explains.
  bool has_wide_gaps = false;
  // No checksum covers a batch's offset. This is one batch after a gap, and none behind it shows
  // that its offset is right.
  bool is_unconfirmed = false;
  // What is wrong with the next batch.
  std::optional<Problem> problem = {};
};

Inspection Inspect(const Fetched& fetched);

// Each begins with the header of the batch at the copy's last offset. It compares only what
// compaction leaves alone, and is false where it cannot tell.
bool IsAnotherBatch(std::string_view copied, std::string_view at_source);

}  // namespace weir::mirror
