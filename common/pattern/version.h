// SPDX-License-Identifier: Apache-2.0
// What the patterns of a route mean (docs/reference/event-patterns.md). A route stores the number,
// so a version never changes what it selects.
#pragma once

#include <cstdint>

namespace weir::pattern {

enum class Version : int32_t {
  // A dot is an ordinary character, and one element of an array satisfies {"exists": false}.
  kFirst = 1,
  // Both are as in EventBridge.
  kEventBridge = 2,
  // A key or a value that names a schema is seen decoded, so a key can be any JSON.
  kSchemas = 3,
  // Decoded JSON has "@type", which tells the kinds of record in a union or a file apart.
  kTaggedUnions = 4,
};

// What the patterns of a new route mean. Raising it needs a feature level.
inline constexpr Version kNewestVersion = Version::kTaggedUnions;

// Which values are parsed. The others count as not JSON.
enum class JsonSupport : uint8_t {
  // Those of JsonParser::ParseCommon, which are all that the oldest routes have parsed.
  kCommon,
  kAll,
};

}  // namespace weir::pattern
