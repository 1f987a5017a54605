// SPDX-License-Identifier: Apache-2.0
// Recovers the part of one segment that lies above the recovery point. It gathers the evidence for
// each batch, and carries out the decision of format/recovery_table.h. Afterwards the segment and
// its identifiers agree, and are synced. A crash may interrupt it anywhere.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/disk.h"
#include "common/host/task.h"
#include "storage/log/end_doubt.h"
#include "storage/log/journal_copies.h"
#include "storage/log/log.h"
#include "storage/log/segment.h"
#include "storage/log/segment_scan.h"

namespace weir::log {

struct SegmentRecovery {
  std::string folder;
  // As the checkpoint has it, or empty.
  SegmentPointer segment;
  // The log ends here so far, with this leader epoch.
  Offset log_end;
  LeaderEpoch epoch;
  // The base of the next segment, or Offset::Max().
  Offset next_base;
  bool may_have_gaps = false;
  // Kafka or an earlier version wrote the log.
  bool is_foreign = false;
  // As in InDirectory.
  bool has_page_cache = false;
  const LogOptions* options = nullptr;
  // It runs before any records are read.
  std::function<host::Task<Result<void>>()> prepare;
  // It adds the batch or the corrupt range to the segment and to the log's state.
  std::function<void(const ScannedBatch&)> take;
};

struct RecoveredSegment {
  uint64_t scanned_bytes = 0;
  // It is shorter than the checkpoint says.
  bool is_short = false;
  // There is some if anything followed the last batch that was kept, or nothing confirms a batch.
  EndDoubt end_doubt = EndDoubt::kNone;
  // As in Log.
  Offset unconfirmed_from = Offset::Max();
};

// The pointers outlive the call.
host::Task<Result<RecoveredSegment>> RecoverSegment(host::Disk* disk, const JournalCopies* journal,
                                                    SegmentRecovery recovery);

}  // namespace weir::log
