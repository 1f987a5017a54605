// SPDX-License-Identifier: Apache-2.0
// Many calls, of which a few are under way at a time. One strand.
#pragma once

#include <cstddef>
#include <functional>

#include "common/host/host.h"
#include "common/host/task.h"

namespace weir::cli::manifest {

// Runs `work` for each index below `count`. Once one returns false, it starts no more, waits for
// those under way, and returns false.
host::Task<bool> SideBySide(host::Host host, size_t count,
                            std::function<host::Task<bool>(size_t)> work);

}  // namespace weir::cli::manifest
