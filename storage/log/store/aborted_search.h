// SPDX-License-Identifier: Apache-2.0
// Finds a log's aborted transactions, in its transaction indexes and in memory, while segments are
// written, replaced and deleted.
#pragma once

#include <vector>

#include "storage/log/store/log_state.h"

namespace weir::log {

// As Log::FindAborted.
host::Task<Result<std::vector<AbortedTransaction>>> FindAborted(LogState& log, Offset from,
                                                                Offset to);

// Whether reading an index has failed because of what its file holds.
bool IsIndexLost(const Error& error);
// Only recovery rebuilds an index. So the log fails, and its replica opens it again.
void ReopenToRebuildIndex(LogState& log, const Error& error);

}  // namespace weir::log
