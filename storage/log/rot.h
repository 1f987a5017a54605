// SPDX-License-Identifier: Apache-2.0
// Tells what rotted from what a crash has torn, where nothing says how far a file was synced: a
// batch that is not whole, but has its full length or whole ones behind it, was written and has
// changed since, unless there are zeros in it: those are blocks that never reached the disk.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "storage/log/files.h"
#include "storage/log/intact_batch.h"
#include "storage/log/tail_index.h"

namespace weir::log {

struct RotEnd : WholeBatch {
  // Otherwise no intact batch is known to begin there.
  bool is_followed = true;
};

// A place in a file that holds no intact batch of the log.
struct BrokenBatch {
  uint64_t position = 0;
  uint64_t file_size = 0;
  // The batches from there on begin at `least` or above, and end at `most` or below.
  Offset least;
  Offset most;
  // The sizes of the first of those batches, as far as the journal has them.
  std::vector<uint32_t> journaled_sizes;
  // The batches below this offset were synced, so zeros behind their headers are corruption.
  Offset synced_end{0};
};

// Where the log goes on behind that place, if it is corrupt and not torn. `index` is not null, and
// outlives the call.
host::Task<Result<std::optional<RotEnd>>> BehindRot(FilePointer file, std::string path,
                                                    BrokenBatch broken, const TailIndex* index);

}  // namespace weir::log
