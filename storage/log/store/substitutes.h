// SPDX-License-Identifier: Apache-2.0
// What a leader writes in the place of corrupt batches that an operator has given up. The log then
// looks as if compaction had removed them, which replicas, clients and the bucket all know.
#pragma once

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/task.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/segment_files.h"

namespace weir::log {

// As Log::Substitutes. The pointers outlive the call.
host::Task<Result<Bytes>> Substitutes(LogState* log, SegmentFiles* files, Offset from, Offset to);

}  // namespace weir::log
