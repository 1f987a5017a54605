// SPDX-License-Identifier: Apache-2.0
// Verifies a log below its recovery point, against the disk itself. It also gives identifiers to
// the closed segments that lack some, or that have those from before a compaction.
#pragma once

#include <cstddef>
#include <cstdint>

#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/task.h"
#include "storage/log/log.h"
#include "storage/log/segment.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/recovery_point.h"
#include "storage/log/store/segment_files.h"

namespace weir::log {

class Scrub {
 public:
  // The arguments outlive it.
  Scrub(LogState* log, SegmentFiles* files, RecoveryPoint* recovery_point)
      : log_(log), files_(files), recovery_point_(recovery_point) {}

  // As Log::Scrub.
  host::Task<Result<Scrubbed>> Run(Offset from, size_t max_bytes);
  // A lost write can leave a segment with the identifiers from before its compaction, by which all
  // of its batches look corrupt. This replaces them if they do not end where the segment does, and
  // all of it is intact without them.
  host::Task<bool> ReplaceOutdatedIdentifiers(SegmentPointer segment);

 private:
  enum class Stored : uint8_t { kKeep, kIgnore };

  // Returns whether it has succeeded.
  host::Task<bool> RewriteIdentifiers(SegmentPointer segment, Stored stored);

  LogState* log_;
  SegmentFiles* files_;
  RecoveryPoint* recovery_point_;
  bool is_rewriting_ = false;
};

}  // namespace weir::log
