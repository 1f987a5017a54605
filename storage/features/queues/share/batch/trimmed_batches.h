// SPDX-License-Identifier: Apache-2.0
// Takes the records that a fetch has not acquired out of its batches, so that a batch which is
// delivered a few records at a time does not cross the network each time. A trimmed batch looks as
// if compaction had removed the others. Pure.
#pragma once

#include <span>

#include "common/base/bytes.h"
#include "storage/broker/share/delivery.h"

namespace weir::share {

// `batches` are as for a BatchList, and `acquired` ascends. A batch stays whole if trimming saves
// less than a third of it. The result shares the ownership of the first piece, and so keeps what
// that has reserved of the read budget.
Pieces TrimBatches(const Pieces& batches, std::span<const AcquiredRange> acquired);

// Whether that is quick enough for an event loop.
bool IsQuickToTrim(const Pieces& batches, std::span<const AcquiredRange> acquired);

}  // namespace weir::share
