// SPDX-License-Identifier: Apache-2.0
// Finds where a synced segment continues after a corrupt batch.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "common/records/batch.h"
#include "storage/log/files.h"
#include "storage/log/segment.h"

namespace weir::log {

struct WholeBatch {
  uint64_t position = 0;
  Offset offset;
};

// Judges the offset and the leader epoch of a batch, which its checksum does not cover.
using MayFollow = std::function<bool(const records::BatchHeader&, uint64_t position)>;

// Tries the length of the corrupt batch at `position`, and then the index. Returns `end` if neither
// leads to an intact batch.
host::Task<Result<WholeBatch>> NextIntactBatch(FilePointer file,
                                               std::shared_ptr<const Indexes> indexes,
                                               uint64_t position, WholeBatch end,
                                               MayFollow may_follow);

}  // namespace weir::log
