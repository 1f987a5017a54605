// SPDX-License-Identifier: Apache-2.0
// One segment in the place of others, while appends and reads go on. Kafka's names tell how far it
// came: ".cleaned" is nothing yet, ".swap" with a checkpoint that names it has replaced the others.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "storage/log/store/log_state.h"
#include "storage/log/store/recovery_point.h"
#include "storage/log/store/retired_files.h"
#include "storage/log/store/segment_files.h"

namespace weir::log {

// The file that replaces, which is synced.
struct Replacement {
  std::string path;
  // The rest is set only by a repair: the segment that it rewrites, the ranges that are still
  // corrupt, and the leader epochs of its batches.
  SegmentPointer repaired = nullptr;
  std::vector<Identifier> lost = {};
  std::vector<LeaderEpochs::Run> epochs = {};
  // The file ends before the segment did, and this placeholder stands for the remaining offsets.
  SegmentPointer rest = nullptr;
  // It may have transactional records that this log has never folded.
  bool has_new_transactions = false;
};

// Gives the files ".swap" of a segment their plain names, durably.
host::Task<Result<void>> FinishSwap(const LogState* log, Offset base);

class Replacer {
 public:
  Replacer(LogState& log, SegmentFiles& files, RecoveryPoint& recovery_point, RetiredFiles& retired)
      : log_(log), files_(files), recovery_point_(recovery_point), retired_(retired) {}

  // As in Log.
  host::Task<Result<void>> Replace(std::vector<Offset> bases, Replacement fresh);

 private:
  // Sets `has_begun` before it changes any of the log's own files.
  host::Task<Result<void>> Swap(std::vector<Offset> bases, Replacement fresh, bool* has_begun);
  Result<size_t> FindReplaceable(const std::vector<Offset>& bases, const Replacement& fresh) const;
  host::Task<Result<void>> TakePlace(std::vector<Offset> bases, SegmentPointer segment,
                                     Replacement fresh);
  // Also writes its identifiers. Adds the offsets of its abort markers to `aborts`.
  host::Task<Result<SegmentPointer>> ReadFresh(Replacement fresh, Offset base, Offset end,
                                               std::vector<Offset>* aborts);
  // As TakePlace, with the transaction index.
  host::Task<Result<void>> TakePlaceAndReindex(std::vector<Offset> bases, SegmentPointer segment,
                                               Replacement fresh, std::vector<Offset> aborts);
  host::Task<Result<void>> TakeEpochs(std::vector<LeaderEpochs::Run> runs);

  LogState& log_;
  SegmentFiles& files_;
  RecoveryPoint& recovery_point_;
  RetiredFiles& retired_;
};

}  // namespace weir::log
