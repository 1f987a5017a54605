// SPDX-License-Identifier: Apache-2.0
// The metadata property confluent:version, which holds the number of a schema's version. It makes
// an earlier schema a new one, so that a subject can be rolled back to it. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "storage/features/schemas/core/candidate.h"

namespace weir::registry {

// For a lookup. A candidate without the property takes that of a version that is otherwise equal.
void MatchVersionProperty(const State& state, const std::string& subject, Candidate& candidate);

// For a registration as `version`. With kLatest, only the latest version makes it a repeat.
void SetVersionProperty(const State& state, const std::string& subject, int32_t version,
                        Candidate& candidate);

}  // namespace weir::registry
