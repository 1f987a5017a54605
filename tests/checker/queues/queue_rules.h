// SPDX-License-Identifier: Apache-2.0
// Checks the history of a share group against all that a queue promises. Pure.
#pragma once

#include "tests/checker/findings.h"
#include "tests/checker/queues/queue_history.h"

namespace weir::checker {

void CheckQueue(const QueueHistory& history, Findings& findings);

}  // namespace weir::checker
