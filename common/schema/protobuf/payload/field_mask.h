// SPDX-License-Identifier: Apache-2.0
// The strings that stand for a FieldMask in proto3 JSON. Each function
// returns nothing for a value that has no such string, or a string that has no such value. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace weir::schema::protobuf {

// One path of a FieldMask, from snake_case to lowerCamelCase and back.
std::optional<std::string> FormatMaskPath(std::string_view path);
std::optional<std::string> ParseMaskPath(std::string_view text);

}  // namespace weir::schema::protobuf
