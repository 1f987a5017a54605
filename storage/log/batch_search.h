// SPDX-License-Identifier: Apache-2.0
// Searches the tail of a log for the batches behind a corrupt one whose size is unknown.
//
// A record may contain whole batches. Those end with their record, while the log's own follow one
// another to the end of the file. Batches that do not are kept for a repair, but never served.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/records/batch.h"
#include "storage/log/files.h"
#include "storage/log/intact_batch.h"
#include "storage/log/tail_index.h"

namespace weir::log {

// How much of a file is examined at once: a few times the largest batch that most topics accept.
inline constexpr uint64_t kSearchBytes = 8 << 20;

struct RotEnd : WholeBatch {
  // Otherwise no intact batch is known to begin there.
  bool is_followed = true;
};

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
  // Whether the search begins inside a batch that may be torn.
  bool is_within_torn = false;
};

// Returns nothing if there is no batch before the first unwritten sector. `index` is not null, and
// outlives the call.
host::Task<Result<std::optional<RotEnd>>> SearchBatches(FilePointer file, std::string path,
                                                        BatchSearch search, const TailIndex* index);

}  // namespace weir::log
