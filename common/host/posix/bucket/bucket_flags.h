// SPDX-License-Identifier: Apache-2.0
// Parses the --bucket flags. It reads no file and connects to nothing.
#pragma once

#include <optional>

#include "common/host/posix/bucket/protocol/config.h"

namespace weir::cloud {

// Returns nothing if no flag is set. An error names the flag, and never quotes a possible secret.
Result<std::optional<BucketConfig>> ParseBucketFlags(const BucketFlags& flags,
                                                     const Environment& environment);

}  // namespace weir::cloud
