// SPDX-License-Identifier: Apache-2.0
// A second copy of the offsets and leader epochs of the batches above the recovery point, which no
// checksum covers. Batches mostly continue their predecessors, so only the exceptions are stored.
//
// Invariant: the file is written before a batch that it does not describe yet, and is synced before
// that batch counts as synced. A batch that contradicts it is therefore corrupt or was never
// synced.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/records/batch.h"
#include "storage/log/files.h"
#include "storage/log/format/epoch_checkpoint.h"
#include "storage/log/format/names.h"

namespace weir::log {

// Kafka and earlier versions append without updating the file. They take this name for a leftover
// and delete it, so that it cannot become stale.
inline constexpr FileName kTailIndexName{Offset::Max(), FileKind::kOffsetIndex,
                                         FileStage::kCleaned};

// The offsets that are missing from a log, as far as they lie at or above `known_from()`.
class OffsetGaps {
 public:
  struct Gap {
    Offset from;
    Offset to;
  };

  explicit OffsetGaps(Offset known_from = Offset(0)) : known_from_(known_from) {}

  Offset known_from() const { return known_from_; }
  const std::vector<Gap>& all() const { return gaps_; }
  // Where the batch begins whose predecessor ends at `end`, if that is known.
  std::optional<Offset> BaseAfter(Offset end) const;

  // The log ended at `from`, and continues at `to`. The range may be empty.
  void Add(Offset from, Offset to);
  void TruncateTo(Offset end);
  void DropBefore(Offset start);

 private:
  Offset known_from_;
  // They ascend, and do not touch.
  std::vector<Gap> gaps_;
};

struct TailIndex {
  OffsetGaps gaps;
  LeaderEpochs epochs;

  // Whether this cannot be the header of the batch whose predecessor ends at `end`.
  bool Contradicts(Offset end, const records::BatchHeader& header) const;
  bool HasOtherEpoch(const records::BatchHeader& header) const;

  // Adds the epochs that begin in the corrupt range [from, to), at which `history` ends. A leader
  // tells its followers where each epoch ends, also before its own log is repaired.
  void CopyEpochs(Offset from, Offset to, LeaderEpochs& history) const;

  std::string Encode() const;
  // Ignores what follows the index, because the file is overwritten in place.
  static std::optional<TailIndex> Decode(std::string_view bytes);
};

class TailIndexFile {
 public:
  TailIndexFile(host::Disk& disk, const std::string& folder)
      : disk_(disk), path_(folder + "/" + kTailIndexName.ToString()) {}

  // Returns nothing for a file that is missing or corrupt. Recovery syncs the batches that it
  // finds, so this syncs the file too.
  host::Task<Result<std::optional<TailIndex>>> Recover();
  // Does not sync. Calls must not overlap.
  host::Task<Result<void>> Write(TailIndex index);
  // Syncs what was written before the call.
  host::Task<Result<void>> Sync();

 private:
  host::Disk& disk_;
  std::string path_;
  uint64_t writes_ = 0;
  uint64_t synced_writes_ = 0;
};

}  // namespace weir::log
