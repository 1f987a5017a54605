// SPDX-License-Identifier: Apache-2.0
// Tells what rotted from what a crash has torn, where nothing says how far a file was synced: a
// batch that is not whole, but has its full length or whole ones behind it, was written and has
// changed since, unless there are zeros in it: those are blocks that never reached the disk.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/base/ids.h"
#include "storage/log/files.h"
#include "storage/log/intact_batch.h"
#include "storage/log/tail_index.h"

namespace weir::log {

struct RotEnd : WholeBatch {
  // Otherwise only the corrupt batch's own header says where it ends.
  bool is_followed = true;
};

// Where the log goes on behind what is no batch at `position` of a file of `size` bytes, if that is
// rot. Batches there begin at `least` or above. `index` is not null, and outlives the call.
host::Task<Result<std::optional<RotEnd>>> BehindRot(FilePointer file, std::string path,
                                                    uint64_t position, uint64_t size, Offset least,
                                                    const TailIndex* index);

}  // namespace weir::log
