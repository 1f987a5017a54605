// SPDX-License-Identifier: Apache-2.0
// Finds where a synced segment continues after a corrupt batch, and scans around such batches.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "common/records/batch.h"
#include "storage/log/files.h"
#include "storage/log/scan.h"
#include "storage/log/segment.h"

namespace weir::log {

struct WholeBatch {
  uint64_t position = 0;
  Offset offset;
};

// Judges the offset and the leader epoch of a batch, which its checksum does not cover.
using MayFollow = std::function<bool(const records::BatchHeader&, uint64_t position)>;

// Follows verified lengths from the corrupt batch, which has at least the given offset, and else
// the index. Returns `end` if neither leads to an intact batch. The index or a neighbour must
// confirm that batch's offset, unless the log `may_have_gaps` and both neighbours allow it.
host::Task<Result<WholeBatch>> NextIntactBatch(FilePointer file,
                                               std::shared_ptr<const Indexes> indexes,
                                               WholeBatch corrupt, WholeBatch end,
                                               bool may_have_gaps, MayFollow may_follow);

struct IntactScan {
  // Where the scan begins and ends. The first batch has at least the offset of `from`.
  WholeBatch from;
  WholeBatch end;
  // If it is set, no leader epoch may be lower than this one, or than that of an earlier batch.
  std::optional<LeaderEpoch> epoch;
  bool may_have_gaps = true;
  // Only a corrupt batch needs the segment's indexes.
  std::function<host::Task<Result<std::shared_ptr<const Indexes>>>()> load_indexes;
  TakenBatch taken;
  std::function<void(const Damage&)> skipped;
};

// Visits the intact batches of a synced segment that begins at `base`, and the ranges between them.
host::Task<Result<void>> ScanIntact(FilePointer file, std::string path, Offset base,
                                    IntactScan scan);

}  // namespace weir::log
