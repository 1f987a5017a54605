// SPDX-License-Identifier: Apache-2.0
// Looks for damage in what is closed, and looks closely at what is known of: from which batch to
// which it goes.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "storage/log/intact_batch.h"
#include "storage/log/store/batch_place.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/recovery_point.h"
#include "storage/log/store/segment_files.h"

namespace weir::log {

class DamageSearch {
 public:
  DamageSearch(LogState& log, SegmentFiles& files, const RecoveryPoint& recovery_point)
      : log_(log), files_(files), recovery_point_(recovery_point) {}

  // As in Log.
  host::Task<Result<Scrubbed>> Scrub(Offset from, size_t max_bytes);
  host::Task<Result<std::optional<Damage>>> Diagnose();
  // All of it in the segment from `from` on, to the byte.
  host::Task<Result<std::vector<Damage>>> FindIn(SegmentPointer segment, Offset from);

 private:
  struct OrderedEnd {
    uint64_t position = 0;
    // What comes there is at this offset or above.
    Offset least;
    bool is_enough = false;
    // Empty: at the end, or where it was enough.
    std::string fault;
  };
  // Of a file: batches begin at `from`, and end at `to`.
  struct Span {
    uint64_t from = 0;
    uint64_t to = 0;
  };
  // A segment as it was when somebody began to look at it.
  struct Looked {
    std::shared_ptr<const Indexes> indexes;
    WholeBatch end;
  };

  host::Task<Result<Scrubbed>> ScrubOnce(Offset from, size_t max_bytes);
  host::Task<Result<Scrubbed>> ScrubSegment(SegmentPointer segment, SegmentFold sealed, Offset from,
                                            size_t max_bytes);
  // Of what is still written, what is below the recovery point.
  SegmentFold SealedPart(const SegmentPointer& segment) const;
  // The batches of the span, up to the first that is at fault: or until they are beyond an offset,
  // and so many bytes.
  host::Task<Result<OrderedEnd>> ScanOrdered(SegmentPointer segment, FilePointer file,
                                             BatchOrder order, Span span, Offset beyond,
                                             size_t max_bytes);

  LogState& log_;
  SegmentFiles& files_;
  const RecoveryPoint& recovery_point_;
};

}  // namespace weir::log
