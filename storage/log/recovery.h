// SPDX-License-Identifier: Apache-2.0
// Finds out what a log's folder holds: from its checkpoint, and by scanning what lies above it.
// A torn tail is cut; what is damaged below it is said. What was under way (a deletion, one segment
// in the place of others) is finished or dropped. It may itself be cut short anywhere.
#pragma once

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/host/disk.h"
#include "common/host/task.h"
#include "storage/log/checkpoint.h"
#include "storage/log/end_doubt.h"
#include "storage/log/journal_copies.h"
#include "storage/log/log.h"
#include "storage/log/producer_snapshot.h"
#include "storage/log/recovery_turns.h"
#include "storage/log/segment.h"
#include "storage/log/transaction_indexes.h"

namespace weir::log {

// All records in it are synced.
struct Recovered {
  Offset start;
  Offset end;
  std::vector<SegmentPointer> segments;
  LeaderEpochs epochs;
  ProducerSnapshot writers;
  TransactionIndexes transaction_indexes;
  Damages damages;
  // As in Log.
  bool may_have_gaps = false;
  bool has_lost_start = false;
  EndDoubt end_doubt = EndDoubt::kNone;
  Offset unconfirmed_from = Offset::Max();
  // As they are in the folder.
  std::optional<Checkpoint> checkpoint;
  LeaderEpochs saved_epochs;
  std::set<Offset> snapshots;
  bool has_folder = false;
  bool has_topic_id = false;
  // How much there was above the recovery point.
  uint64_t scanned_bytes = 0;

  void Doubt(EndDoubt doubt) { end_doubt = std::max(end_doubt, doubt); }
};

// The batches of `journal` that lie beyond the end of the files are left to be put back.
// Where records are to be read through, it waits for one of `turns`. `has_page_cache` is as in
// InDirectory. It fails with kInUse if the folder has a saved journal, and `journal` is another.
host::Task<Result<Recovered>> Recover(host::Disk& disk, WallTime now, std::string path,
                                      LogOptions options, JournalCopies journal = {},
                                      RecoveryTurns* turns = nullptr, bool has_page_cache = false);

}  // namespace weir::log
