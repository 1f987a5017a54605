// SPDX-License-Identifier: Apache-2.0
#include "common/text/utf8.h"

#include <unicode/utf8.h>

#include <array>

namespace weir {
namespace {

[[gnu::always_inline]] inline size_t SequenceBytes(const char* at, size_t size) {
  const auto follows = [&](size_t index, uint8_t low = 0x80, uint8_t high = 0xBF) {
    return index < size && static_cast<uint8_t>(at[index]) >= low &&
           static_cast<uint8_t>(at[index]) <= high;
  };
  const auto lead = static_cast<uint8_t>(at[0]);
  if (lead < 0x80) return 1;
  if (lead < 0xC2 || lead > 0xF4) return 0;
  if (lead < 0xE0) return follows(1) ? 2 : 0;
  if (lead < 0xF0) {
    return follows(1, lead == 0xE0 ? 0xA0 : 0x80, lead == 0xED ? 0x9F : 0xBF) && follows(2) ? 3 : 0;
  }
  const bool is_in_range = follows(1, lead == 0xF0 ? 0x90 : 0x80, lead == 0xF4 ? 0x8F : 0xBF);
  return is_in_range && follows(2) && follows(3) ? 4 : 0;
}

}  // namespace

size_t Utf8PrefixLength(std::string_view text) {
  const char* at = text.data();
  size_t left = text.size();
  while (left > 0) {
    const bool is_ascii = left >= 8 && (LoadUnaligned<uint64_t>(at) & kHighBitOfEachByte) == 0;
    const size_t bytes = is_ascii ? 8 : SequenceBytes(at, left);
    if (bytes == 0) break;
    at += bytes;
    left -= bytes;
  }
  return text.size() - left;
}

size_t CharacterBytes(std::string_view text) { return SequenceBytes(text.data(), text.size()); }

std::optional<char32_t> TakeCodePoint(std::string_view& text) {
  const size_t bytes = CharacterBytes(text);
  if (bytes == 0) return std::nullopt;
  char32_t code = text[0] & (bytes == 1 ? 0x7F : 0x7F >> bytes);
  for (size_t i = 1; i < bytes; ++i) code = code << 6 | (text[i] & 0x3F);
  text.remove_prefix(bytes);
  return code;
}

void AppendUtf8(char32_t code, std::string& text) {
  std::array<char, U8_MAX_LENGTH> bytes{};
  size_t size = 0;
  U8_APPEND_UNSAFE(bytes, size, code);
  text.append(bytes.data(), size);
}

}  // namespace weir
