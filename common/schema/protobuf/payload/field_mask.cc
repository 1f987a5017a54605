// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/payload/field_mask.h"

#include <cstdlib>

namespace weir::schema::protobuf {
namespace {

bool IsLowerCase(char letter) { return letter >= 'a' && letter <= 'z'; }
bool IsPlainInPath(char letter) {
  return IsLowerCase(letter) || (letter >= '0' && letter <= '9') || letter == '.';
}

}  // namespace

std::optional<std::string> FormatMaskPath(std::string_view path) {
  std::string text;
  for (size_t at = 0; at < path.size(); ++at) {
    if (IsPlainInPath(path[at])) {
      text += path[at];
    } else if (path[at] == '_' && at + 1 < path.size() && IsLowerCase(path[at + 1])) {
      text += static_cast<char>(path[++at] - 'a' + 'A');
    } else {
      return std::nullopt;
    }
  }
  return text.empty() ? std::nullopt : std::optional(text);
}

std::optional<std::string> ParseMaskPath(std::string_view text) {
  std::string path;
  for (const char letter : text) {
    if (IsPlainInPath(letter) || letter == '_') {
      path += letter;
    } else if (letter >= 'A' && letter <= 'Z') {
      path += {'_', static_cast<char>(letter - 'A' + 'a')};
    } else {
      return std::nullopt;
    }
  }
  return path.empty() ? std::nullopt : std::optional(path);
}

}  // namespace weir::schema::protobuf
