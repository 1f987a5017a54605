// SPDX-License-Identifier: Apache-2.0
// Trimming, splitting, joining, letter case, hex and Base64. Only ASCII letters have a case here,
// and a returned view points into the argument. Pure.
// Abseil does the work behind standard types, because its headers are slow to compile and Debian
// 12's version has a string_view of its own.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace weir {

inline constexpr std::string_view kAsciiBlanks = " \t\r\n";

std::string_view Trimmed(std::string_view text, std::string_view characters = kAsciiBlanks);
std::string_view TrimmedLeft(std::string_view text, std::string_view characters = kAsciiBlanks);
std::string_view TrimmedRight(std::string_view text, std::string_view characters = kAsciiBlanks);

// Keeps empty fields, but an empty text has no field.
std::vector<std::string_view> SplitAt(std::string_view text, char separator);
// Removes the text up to and including the next separator from `rest`, or else all of it.
std::string_view TakeField(std::string_view& rest, char separator);
// The same, but returns nothing and leaves `rest` alone if it has no terminator.
std::optional<std::string_view> TakeTerminated(std::string_view& rest, char terminator);

std::string Joined(const std::vector<std::string>& texts, std::string_view separator = ",");

template <class Items, class ToText = std::identity>
std::string Joined(const Items& items, std::string_view separator, ToText to_text = {}) {
  std::vector<std::string> texts;
  for (const auto& item : items) texts.emplace_back(std::invoke(to_text, item));
  return Joined(texts, separator);
}

std::string LowerCase(std::string_view text);
std::string UpperCase(std::string_view text);
bool EqualsIgnoringCase(std::string_view a, std::string_view b);

std::string LowerHex(std::string_view bytes);
std::string UpperHex(std::string_view bytes);
// Accepts both letter cases. Returns nothing unless `hex` consists of pairs of digits.
std::optional<std::string> FromHex(std::string_view hex);

// Decoding accepts only what encoding produces (RFC 4648), so a token has one spelling.
std::string EncodeBase64(std::string_view bytes);
std::optional<std::string> DecodeBase64(std::string_view text);
// These use the URL-safe alphabet and no padding, as JSON Web Tokens do.
std::string EncodeBase64Url(std::string_view bytes);
std::optional<std::string> DecodeBase64Url(std::string_view text);

}  // namespace weir
