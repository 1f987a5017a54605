// SPDX-License-Identifier: Apache-2.0
// Looks up a timestamp within one batch. Pure, but it may have to decompress the batch.
#pragma once

#include <optional>

#include "common/base/bytes.h"
#include "common/base/error_code.h"
#include "storage/log/log.h"

namespace weir::log {

// The first record from `from` on with a timestamp of `at` or later. The header of `batch` says
// that it has such a timestamp.
Answer<std::optional<TimedOffset>> FindInBatch(const Bytes& batch, WallTime at, Offset from);

}  // namespace weir::log
