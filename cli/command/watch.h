// SPDX-License-Identifier: Apache-2.0
// --watch: a command again and again. A terminal shows the last answer; anything else gets each
// that differs from the one before.
#pragma once

#include <functional>

#include "cli/command/cluster.h"

namespace weir::cli {

// Ends only where asking again is of no use: it was not understood, or nobody reads.
host::Task<int> Watch(host::Host at, Common common, std::function<host::Task<int>()> once);

}  // namespace weir::cli
