// SPDX-License-Identifier: Apache-2.0
// What a leader writes in the place of corrupt batches that an operator has given up. The log then
// looks as if compaction had removed them, which replicas, clients and the bucket all know.
#pragma once

#include <span>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "storage/log/format/transaction_index.h"
#include "storage/log/log.h"

namespace weir::partition {

// For the offsets [from, to) of `log`: an empty batch at the last one and wherever a leader epoch
// begins, and a new marker for each of `aborted` that ended there. Each batch has one offset, so
// that it fits the log of a replica that returns with some of the original batches.
Bytes Placeholders(const log::Log& log, Offset from, Offset to,
                   std::span<const log::AbortedTransaction> aborted);

}  // namespace weir::partition
