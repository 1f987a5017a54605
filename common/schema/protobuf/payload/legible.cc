// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/payload/legible.h"

#include <cstdint>

#include "common/base/excerpt.h"
#include "common/text/json_string.h"

namespace weir::schema::protobuf {
namespace {

constexpr std::string_view kReplacementCharacter = "\xEF\xBF\xBD";

}  // namespace

std::string Legible(std::string_view text, size_t bytes_max) {
  std::string valid;
  while (!text.empty() && valid.size() <= bytes_max) {
    const size_t bytes = static_cast<uint8_t>(text[0]) < ' ' ? 0 : CharacterBytes(text);
    valid += bytes == 0 ? kReplacementCharacter : text.substr(0, bytes);
    text.remove_prefix(bytes == 0 ? 1 : bytes);
  }
  return Excerpt(valid, bytes_max);
}

void AppendLegibleString(std::string_view text, std::string& out) {
  out += '"';
  while (true) {
    const size_t length = Utf8PrefixLength(text);
    AppendJsonEscaped(text.substr(0, length), out);
    if (length == text.size()) break;
    out += kReplacementCharacter;
    text.remove_prefix(length + 1);
  }
  out += '"';
}

}  // namespace weir::schema::protobuf
