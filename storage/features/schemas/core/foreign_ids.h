// SPDX-License-Identifier: Apache-2.0
// Keeps the ids that this registry chooses apart from those of another one, whose records or
// schemas come here by an import, a mirror or a restore. The other may have given out more ids than
// anybody here knows, so this one continues at least kForeignIdGap above the highest that is known.
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "storage/features/schemas/core/state.h"

namespace weir::registry {

// More ids than a registry gives out in a context after it was last copied.
inline constexpr int64_t kForeignIdGap = 1'000'000;

// Two clusters that know the same ids continue at different ones if their `salt` differs.
std::vector<Record> RecordsAfterForeignId(const State& state, const std::string& context,
                                          int32_t id, uint64_t salt);

// For a cluster that has another's records, unless it has skipped ids before.
std::vector<Record> RecordsAfterForeignRecords(const State& state, uint64_t salt);

}  // namespace weir::registry
