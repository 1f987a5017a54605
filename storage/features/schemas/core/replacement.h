// SPDX-License-Identifier: Apache-2.0
// Frees a version's number for another schema. Records may still carry the id that it had, so that
// schema moves to another subject. Pure.
#pragma once

#include <vector>

#include "storage/features/schemas/core/state.h"

namespace weir::registry {

// Nothing unless the version has another id than `id`.
std::vector<Record> RecordsToReplace(const State& state, const VersionKey& key, int32_t id);

}  // namespace weir::registry
