// SPDX-License-Identifier: Apache-2.0
// The content types of the REST API, which all mean the same JSON. Pure.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "common/base/strings.h"

namespace weir::registry::rest {

// The preferred one comes first.
inline constexpr std::array<std::string_view, 3> kJsonTypes = {
    "application/vnd.schemaregistry.v1+json", "application/vnd.schemaregistry+json",
    "application/json"};

inline bool IsJsonType(std::string_view content_type) {
  const std::string type = LowerCase(content_type.substr(0, content_type.find_first_of("; ")));
  return std::ranges::count(kJsonTypes, type) > 0;
}

// A client that accepts none of them gets the preferred one.
inline std::string_view ResponseType(std::string_view accept) {
  const auto* found = std::ranges::find_if(
      kJsonTypes, [accept](std::string_view type) { return accept.contains(type); });
  return found != kJsonTypes.end() ? *found : kJsonTypes.front();
}

}  // namespace weir::registry::rest
