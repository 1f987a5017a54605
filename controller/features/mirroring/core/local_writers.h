// SPDX-License-Identifier: Apache-2.0
// The topics that this cluster writes to by itself. If a mirror made one read-only, its writer
// would stop, and add its backlog to the source's records after a promotion. Pure.
#pragma once

#include <map>
#include <string>

#include "common/metadata/image.h"

namespace weir::decide {

// By topic name: one of its writers, and how to remove it. The topic need not exist.
using LocalWriters = std::map<std::string, std::string>;

// Paused routes count too.
LocalWriters RouteWriters(const metadata::Image& image);
// Only of topics that accept dead letters.
LocalWriters DeadLetterWriters(const metadata::Image& image);

}  // namespace weir::decide
