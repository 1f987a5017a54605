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
  // What is still damaged in it.
  std::vector<Damage> damages = {};
  // The leader epochs of what another replica had of what was lost, if it was made for that.
  std::vector<LeaderEpochs::Run> mended_epochs = {};
  // Since then nothing has come in the place of what it was made of.
  std::optional<uint64_t> layout = std::nullopt;
  // It may have transactional records that this log has never folded.
  bool has_new_transactions = false;
};

class Replacer {
 public:
  Replacer(LogState& log, SegmentFiles& files, RecoveryPoint& recovery_point, RetiredFiles& retired)
      : log_(log), files_(files), recovery_point_(recovery_point), retired_(retired) {}

  // As in Log.
  host::Task<Result<void>> Replace(std::vector<Offset> bases, Replacement fresh);
  // The epochs of batches that were lost, and are back.
  host::Task<Result<void>> TakeEpochs(std::vector<LeaderEpochs::Run> runs);

 private:
  host::Task<Result<void>> Swap(std::vector<Offset> bases, Replacement fresh);
  Result<size_t> FindReplaceable(const std::vector<Offset>& bases, const Replacement& fresh) const;
  host::Task<Result<void>> TakePlace(std::vector<Offset> bases, SegmentPointer segment,
                                     std::string path);
  // Adds the offsets of its abort markers to `aborts`.
  host::Task<Result<SegmentPointer>> ReadFresh(Replacement fresh, Offset base, Offset end,
                                               std::vector<Offset>* aborts);
  // As TakePlace, with the transaction index.
  host::Task<Result<void>> TakePlaceAndReindex(std::vector<Offset> bases, SegmentPointer segment,
                                               Replacement fresh, std::vector<Offset> aborts);
  LeaderEpochs WithEpochs(std::vector<LeaderEpochs::Run> runs) const;

  LogState& log_;
  SegmentFiles& files_;
  RecoveryPoint& recovery_point_;
  RetiredFiles& retired_;
};

}  // namespace weir::log
