// SPDX-License-Identifier: Apache-2.0
// Searches the tail of a log for batches behind a corrupt one whose size is unknown.
//
// A record may contain whole batches, and nothing in the file distinguishes those from the log's
// own. What a search finds is therefore never served, and only estimates the log end offset.
#pragma once

#include <cstdint>
#include <optional>

#include "common/records/batch.h"
#include "storage/log/files.h"
#include "storage/log/intact_batch.h"
#include "storage/log/tail_index.h"

namespace weir::log {

// How much of a file is examined at once: a few times the largest batch that most topics accept.
inline constexpr uint64_t kSearchBytes = 8 << 20;

// The offsets that the batches behind a corrupt one can have.
struct OffsetBounds {
  Offset begin;
  Offset end;

  bool Contains(const records::BatchHeader& header) const {
    return header.base_offset >= begin && header.base_offset < end &&
           header.last_offset_delta < end - header.base_offset;
  }
};

struct BatchSearch {
  // Where the corrupt range begins, and how many of its bytes are known to hold no batch.
  uint64_t position = 0;
  size_t skip = 1;
  uint64_t file_size = 0;
  OffsetBounds bounds;
};

// Returns where the last batch before the first unwritten sector ends, and the highest end offset
// up to there. `index` is not null, and outlives the call.
host::Task<Result<std::optional<WholeBatch>>> SearchLogEnd(FilePointer file, BatchSearch search,
                                                           const TailIndex* index);

}  // namespace weir::log
