// SPDX-License-Identifier: Apache-2.0
// Makes the names that were created, renamed or removed in a directory durable. The call blocks.
#pragma once

#include <string>

#include "common/base/error.h"

namespace weir::host {

// It also succeeds on a file system that cannot sync a directory, and logs that once.
Result<void> SyncNames(const std::string& path);

}  // namespace weir::host
