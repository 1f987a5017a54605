// SPDX-License-Identifier: Apache-2.0
// The annotations of a schema, which are Confluent's metadata and rule set. Each is a JSON object
// that Weir stores, compares and merges, but does not act on. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "storage/features/schemas/core/rejection.h"

namespace weir::registry {

inline constexpr size_t kAnnotationBytesMax = 64 << 10;

enum class Annotation : uint8_t { kMetadata, kRuleSet };

// Compact, with sorted names, and without members that are null or empty. It is empty if nothing
// is left. The other functions take this form.
Outcome<std::string> CanonicalAnnotation(Annotation kind, std::string_view json);

// Properties and tags are merged by their names, and so are rules. `above` wins.
std::string Merged(std::string_view below, std::string_view above);

std::optional<std::string> PropertyOf(std::string_view metadata, const std::string& name);
// An absent `value` removes the property.
std::string WithProperty(std::string_view metadata, const std::string& name,
                         const std::optional<std::string>& value);

}  // namespace weir::registry
