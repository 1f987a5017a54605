// SPDX-License-Identifier: Apache-2.0
// Writes the file that replaces a corrupt segment. See repair.h.
#pragma once

#include <string>

#include "common/base/error.h"
#include "common/host/task.h"
#include "storage/log/log.h"
#include "storage/log/segment_scan.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/replacer.h"

namespace weir::log {

// `scan` is at the front of the segment. The file at `path` is synced. The pointers outlive it.
host::Task<Result<Replacement>> RewriteSegment(LogState* log, SegmentScan* scan, std::string path,
                                               BatchSource source);

}  // namespace weir::log
