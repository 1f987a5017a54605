// SPDX-License-Identifier: Apache-2.0
// Recovers the part of one segment that lies above the recovery point. It gathers the evidence for
// each batch, and carries out the decision of format/recovery_table.h. Afterwards the segment and
// its identifiers agree, and are synced. A crash may interrupt it anywhere.
#pragma once

#include <memory>

#include "storage/log/folder.h"
#include "storage/log/recovery.h"

namespace weir::log {

// The arguments of Recover, and what its steps have found so far.
struct Recovery {
  host::Disk& disk;
  WallTime now;
  LogOptions options;
  JournalCopies journal;
  RecoveryTurns* turns;
  bool has_page_cache;
  Folder folder = {};
  Recovered found = {};
  // Corrupt ranges whose leader epochs the scan has not found.
  Damages unidentified = {};
  std::shared_ptr<const void> turn = nullptr;

  // Kafka or an earlier version wrote the folder, so no batch has ever had an identifier.
  bool is_foreign() const {
    return !folder.has_identifiers && !folder.facts() &&
           (folder.has_checkpoint_file || folder.has_epochs || journal.is_first_start);
  }
  // Kafka's folders do not say.
  bool may_have_gaps() const { return found.may_have_gaps || (is_foreign() && !folder.checkpoint); }
  Offset recovery_point() const { return folder.checkpoint ? folder.checkpoint->end : found.start; }

  void AddDamage(Damage damage);
  void AddEpoch(const Identifier& batch);
  // Waits for the turn to read records, which lasts until the log is recovered. As LoadIndexes.
  host::Task<Result<Damages>> PrepareScan(SegmentPointer segment);
};

// Adds the batches to `segment`, which is as the checkpoint has it or empty, and to what `log` has
// found. `next_base` is Offset::Max() for the last segment. Returns the size that the file had.
host::Task<Result<uint64_t>> RecoverSegment(Recovery* log, SegmentPointer segment,
                                            Offset next_base);

}  // namespace weir::log
