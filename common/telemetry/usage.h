// SPDX-License-Identifier: Apache-2.0
// What this process takes of its machine, as the kernel says. From any thread; it reads
// files, so not on a strand that serves.
#pragma once

#include <cstddef>

#include "common/telemetry/sheet.h"

namespace weir::telemetry {

// The calling thread's processor time is told under this number.
void WatchThread(size_t number);

void PutUsage(Sheet& sheet);

}  // namespace weir::telemetry
