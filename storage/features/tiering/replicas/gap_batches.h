// SPDX-License-Identifier: Apache-2.0
// The batches that take the place of discarded offsets. Without its marker, a transaction would
// share the outcome of its producer's next one on any replica that copies the log. Pure.
#pragma once

#include <set>

#include "storage/features/tiering/core/data_object.h"
#include "storage/features/tiering/core/offset_ranges.h"

namespace weir::tier {

// Applies the batches that end in (range.start, range.end].
void ApplyBatches(const Bytes& batches, OffsetRange range, log::Producers& producers);

// Completes the state after `batches` with the transactions that they leave open.
void AddOpenTransactions(const Bytes& batches, log::Producers& producers);

// The producers whose first marker in or beyond the object is a commit.
std::set<ProducerId> CommittingProducers(const DataObject& object);

// Markers for the transactions that are open at the end of `before`, and a batch at the gap's last
// offset, which carries readers past it. A commit whose own marker follows later does no harm. If
// the offsets do not suffice for all, `committing` are left out first.
Bytes GapBatches(const DataObject& before, OffsetRange gap, LeaderEpoch epoch,
                 const std::set<ProducerId>& committing);

}  // namespace weir::tier
