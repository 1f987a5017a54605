// SPDX-License-Identifier: Apache-2.0
// What the journal's batches tell recovery about the tail of a log.
#pragma once

#include <cstdint>
#include <vector>

#include "common/records/batch.h"
#include "storage/journal/tail.h"

namespace weir::log {

// Whether the journal has at least `bytes` of batches from `from` on.
bool Restores(const journal::Tail& journaled, Offset from, uint64_t bytes);

// The sizes of the journal's batches from `from` on. It is empty if the journal begins later.
std::vector<uint32_t> SizesFrom(const journal::Tail& journaled, Offset from);

// Whether the journal has another batch than this one behind `end`. Its checksums cover the header.
bool Contradicts(const journal::Tail& journaled, Offset end, const records::BatchHeader& header);

}  // namespace weir::log
