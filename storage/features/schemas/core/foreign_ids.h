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

// Before the registry chooses an id. It skips some once, if the cluster has another's records, or
// if a release that left no gap may have imported its schemas.
std::vector<Record> RecordsBeforeOwnId(const State& state, bool has_foreign_records, uint64_t salt);

}  // namespace weir::registry
