// SPDX-License-Identifier: Apache-2.0
// Records can be lost between two segments, where a repair has no file to put them. Such a range
// gets a placeholder: an empty segment that counts as cut short, and is repaired like one.
#pragma once

#include "storage/log/store/appender.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/recovery_point.h"

namespace weir::log {

// Runs while the log opens. The arguments are not null, and outlive the call.
host::Task<Result<void>> AddPlaceholders(LogState* log, RecoveryPoint* recovery_point,
                                         Appender* appender);

}  // namespace weir::log
