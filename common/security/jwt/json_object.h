// SPDX-License-Identifier: Apache-2.0
// Reads JSON that a peer wrote, without exceptions. Pure.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>

namespace weir::security {

// Nothing unless `text` is an object of bounded depth.
inline std::optional<nlohmann::json> ParseJsonObject(std::string_view text) {
  constexpr int kDepthMax = 16;
  int depth = 0;
  bool is_in_string = false;
  for (size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"') is_in_string = !is_in_string;
    if (c == '\\') ++at;
    if (is_in_string) continue;
    if (c == ']' || c == '}') --depth;
    if ((c == '[' || c == '{') && ++depth > kDepthMax) return std::nullopt;
  }
  nlohmann::json parsed = nlohmann::json::parse(text, nullptr, /*allow_exceptions=*/false);
  if (!parsed.is_object()) return std::nullopt;
  return parsed;
}

// Null if `object` has no such member, or is not an object.
inline const nlohmann::json* MemberOf(const nlohmann::json& object, std::string_view name) {
  const auto found = object.find(name);
  return found == object.end() ? nullptr : &*found;
}

// Empty if the member is missing or is not a string.
inline std::string StringOf(const nlohmann::json& object, std::string_view name) {
  const nlohmann::json* member = MemberOf(object, name);
  return member != nullptr && member->is_string() ? member->get<std::string>() : "";
}

}  // namespace weir::security
