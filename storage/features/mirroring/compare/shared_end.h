// SPDX-License-Identifier: Apache-2.0
// Finds where a log here and its source's part, for a failback. It goes down the leader epochs as a
// follower does (KIP-279). Two clusters can use one epoch for different records, so it also
// compares the last batch that the epochs call shared.
#pragma once

#include "storage/features/mirroring/compare/log_comparison.h"

namespace weir::mirror {

struct SharedEndQuery {
  LogBounds local;
  LogBounds source;
  // The local log is known to be a copy of this very topic. Records that the source has deleted
  // since are then kept, although they cannot be compared.
  bool is_copy = false;
};

// A batch boundary at or below both high watermarks. It is 0 if the logs share no record.
host::Task<Answer<Offset>> FindSharedEnd(LogComparison& logs, SharedEndQuery query);

// The batch boundary at or below the first difference from `from` up to `end`, or else `end`.
host::Task<Answer<Offset>> FindFirstDifference(LogComparison& logs, Offset from, Offset end,
                                               int slices_max);

}  // namespace weir::mirror
