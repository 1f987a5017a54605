// SPDX-License-Identifier: Apache-2.0
// A lost write can leave a segment with the identifiers from before its compaction, by which all of
// its batches look corrupt.
#pragma once

#include "common/base/error.h"
#include "common/host/task.h"
#include "storage/log/segment.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/recovery_point.h"
#include "storage/log/store/segment_files.h"

namespace weir::log {

// Removes the identifiers if they do not end where the closed segment does, and all of it is intact
// without them. It returns whether it has. Scrubbing writes new ones.
host::Task<Result<bool>> DropOutdatedIdentifiers(LogState* log, SegmentFiles* files,
                                                 RecoveryPoint* recovery_point,
                                                 SegmentPointer segment);

}  // namespace weir::log
