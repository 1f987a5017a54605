// SPDX-License-Identifier: Apache-2.0
// The digests by which schemas are recognized. Each has 16 bytes. Pure.
#pragma once

#include <string>
#include <string_view>

#include "storage/features/schemas/core/state.h"

namespace weir::registry {

// It is part of a SHA-256, because a collision would give one team the id of another's schema.
std::string FingerprintOf(const admin::v1::Schema& schema, std::string_view normalized_text);

// An MD5 of the stored text and the references, as in Confluent's registry, and of the annotations.
std::string GuidOf(const admin::v1::Schema& schema);
// For a schema that is registered here. GuidOf covers only the names of references, which mean
// other schemas in another context or after a permanent deletion. This one covers those schemas
// too.
std::string UniqueGuidOf(const State& state, std::string_view context,
                         const admin::v1::Schema& schema);

// Of all that checking `schema` as the next version of `subject` depends on.
std::string BasisOf(const State& state, const std::string& subject,
                    const admin::v1::Schema& schema);

}  // namespace weir::registry
