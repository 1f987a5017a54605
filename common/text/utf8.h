// SPDX-License-Identifier: Apache-2.0
// UTF-8 as RFC 3629 defines it: without overlong forms, surrogates or code points above U+10FFFF.
// Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>

namespace weir {

inline constexpr uint64_t kHighBitOfEachByte = 0x8080'8080'8080'8080;

template <class T>
T LoadUnaligned(const char* at) {
  T value;
  std::memcpy(&value, at, sizeof(value));
  return value;
}

// The last load overlaps the one before it, which saves a loop over the remaining bytes.
inline bool IsAscii(std::string_view text) {
  const char* at = text.data();
  const size_t size = text.size();
  uint64_t bits = 0;
  if (size >= 8) {
    for (size_t done = 0; done < size - 8; done += 8) bits |= LoadUnaligned<uint64_t>(at + done);
    bits |= LoadUnaligned<uint64_t>(at + size - 8);
  } else if (size >= 4) {
    bits = LoadUnaligned<uint32_t>(at) | LoadUnaligned<uint32_t>(at + size - 4);
  } else if (size > 0) {
    bits = static_cast<uint8_t>(at[0] | at[size / 2] | at[size - 1]);
  }
  return (bits & kHighBitOfEachByte) == 0;
}

// How many bytes at the start of `text` are whole characters.
size_t Utf8PrefixLength(std::string_view text);

inline bool IsUtf8(std::string_view text) {
  return IsAscii(text) || Utf8PrefixLength(text) == text.size();
}

// The size of the first character of `text`, which is not empty. 0 if it is malformed.
size_t CharacterBytes(std::string_view text);

// Removes the first character of `text`, which is not empty. Returns nothing if it is malformed.
std::optional<char32_t> TakeCodePoint(std::string_view& text);

// A surrogate gets three bytes too, which IsUtf8 rejects.
void AppendUtf8(char32_t code, std::string& text);

inline std::string_view WithoutByteOrderMark(std::string_view text) {
  constexpr std::string_view kMark = "\uFEFF";
  return text.starts_with(kMark) ? text.substr(kMark.size()) : text;
}

}  // namespace weir
