// SPDX-License-Identifier: Apache-2.0
// Finds a partition's records in the frames of a journal that is in use. One strand only.
#pragma once

#include <deque>

#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/base/uuid.h"
#include "common/host/task.h"
#include "storage/journal/ring.h"
#include "storage/journal/tail.h"
#include "storage/log/files.h"

namespace weir::journal {

// `id` is that of the file. A frame that is corrupt, or overwritten meanwhile, is passed over.
host::Task<Result<Tail>> SearchFrames(log::FilePointer file, Uuid id,
                                      std::deque<Ring::Frame> frames, PartitionId partition);

}  // namespace weir::journal
