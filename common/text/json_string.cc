// SPDX-License-Identifier: Apache-2.0
#include "common/text/json_string.h"

#include "common/text/utf8.h"

namespace weir {
namespace {

constexpr uint64_t kOneInEachByte = 0x0101'0101'0101'0101;

// Subtracting borrows into the high bit of a byte that is below the limit.
bool HasByteBelow(uint64_t word, uint8_t limit) {
  return ((word - kOneInEachByte * limit) & ~word & kHighBitOfEachByte) != 0;
}

bool HasByte(uint64_t word, uint8_t byte) {
  return HasByteBelow(word ^ (kOneInEachByte * byte), 1);
}

}  // namespace

void AppendJsonEscape(char16_t unit, std::string& out) {
  constexpr std::u16string_view kUnits = u"\"\\\b\f\n\r\t";
  constexpr std::string_view kLetters = "\"\\bfnrt";
  out.push_back('\\');
  if (const size_t found = kUnits.find(unit); found != kUnits.npos) {
    return out.push_back(kLetters[found]);
  }
  out.push_back('u');
  for (int shift = 12; shift >= 0; shift -= 4)
    out.push_back("0123456789ABCDEF"[unit >> shift & 15]);
}

size_t UnescapedPrefixLength(std::string_view text) {
  size_t length = 0;
  for (; length + 8 <= text.size(); length += 8) {
    const auto word = LoadUnaligned<uint64_t>(text.data() + length);
    if (HasByteBelow(word, ' ') || HasByte(word, '"') || HasByte(word, '\\')) break;
  }
  while (length < text.size() && !NeedsJsonEscape(text[length])) ++length;
  return length;
}

void AppendJsonEscaped(std::string_view text, std::string& out) {
  while (true) {
    const size_t length = UnescapedPrefixLength(text);
    out.append(text.data(), length);
    if (length == text.size()) return;
    AppendJsonEscape(static_cast<uint8_t>(text[length]), out);
    text.remove_prefix(length + 1);
  }
}

void AppendJsonString(std::string_view text, std::string& out) {
  out.push_back('"');
  AppendJsonEscaped(text, out);
  out.push_back('"');
}

}  // namespace weir
