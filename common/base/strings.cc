// SPDX-License-Identifier: Apache-2.0
#include "common/base/strings.h"

#include <absl/strings/ascii.h>
#include <absl/strings/escaping.h>
#include <absl/strings/match.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>
#include <absl/strings/string_view.h>

#include <algorithm>
#include <charconv>
#include <cstddef>

namespace weir {
namespace {

absl::string_view ToAbsl(std::string_view text) { return {text.data(), text.size()}; }

}  // namespace

// Abseil trims only one fixed set of characters.
std::string_view Trimmed(std::string_view text, std::string_view characters) {
  return TrimmedRight(TrimmedLeft(text, characters), characters);
}

std::string_view TrimmedLeft(std::string_view text, std::string_view characters) {
  return text.substr(std::min(text.find_first_not_of(characters), text.size()));
}

std::string_view TrimmedRight(std::string_view text, std::string_view characters) {
  return text.substr(0, text.find_last_not_of(characters) + 1);
}

std::vector<std::string_view> SplitAt(std::string_view text, char separator) {
  std::vector<std::string_view> fields;
  if (text.empty()) return fields;
  for (const absl::string_view field : absl::StrSplit(ToAbsl(text), separator)) {
    fields.emplace_back(field.data(), field.size());
  }
  return fields;
}

std::string_view TakeField(std::string_view& rest, char separator) {
  const std::string_view field = rest.substr(0, rest.find(separator));
  rest.remove_prefix(std::min(rest.size(), field.size() + 1));
  return field;
}

std::optional<std::string_view> TakeTerminated(std::string_view& rest, char terminator) {
  if (!rest.contains(terminator)) return std::nullopt;
  return TakeField(rest, terminator);
}

std::string Joined(const std::vector<std::string>& texts, std::string_view separator) {
  return absl::StrJoin(texts, ToAbsl(separator));
}

std::string LowerCase(std::string_view text) { return absl::AsciiStrToLower(ToAbsl(text)); }

std::string UpperCase(std::string_view text) { return absl::AsciiStrToUpper(ToAbsl(text)); }

bool EqualsIgnoringCase(std::string_view a, std::string_view b) {
  return absl::EqualsIgnoreCase(ToAbsl(a), ToAbsl(b));
}

std::string LowerHex(std::string_view bytes) { return absl::BytesToHexString(ToAbsl(bytes)); }

std::string UpperHex(std::string_view bytes) { return UpperCase(LowerHex(bytes)); }

// The decoder of Debian 12's Abseil validates nothing, and Debian 13's deprecates it.
std::optional<std::string> FromHex(std::string_view hex) {
  if (hex.size() % 2 != 0) return std::nullopt;
  std::string bytes;
  for (size_t at = 0; at < hex.size(); at += 2) {
    const char* digits = hex.data() + at;
    unsigned char byte = 0;
    if (std::from_chars(digits, digits + 2, byte, 16).ptr != digits + 2) return std::nullopt;
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

std::string EncodeBase64(std::string_view bytes) { return absl::Base64Escape(ToAbsl(bytes)); }

// Abseil tolerates blanks, missing padding and stray bits, so the result is encoded again.
std::optional<std::string> DecodeBase64(std::string_view text) {
  std::string bytes;
  if (absl::Base64Unescape(ToAbsl(text), &bytes) && EncodeBase64(bytes) == text) return bytes;
  return std::nullopt;
}

std::string EncodeBase64Url(std::string_view bytes) {
  return absl::WebSafeBase64Escape(ToAbsl(bytes));
}

std::optional<std::string> DecodeBase64Url(std::string_view text) {
  std::string bytes;
  if (!absl::WebSafeBase64Unescape(ToAbsl(text), &bytes)) return std::nullopt;
  return EncodeBase64Url(bytes) == text ? std::optional(bytes) : std::nullopt;
}

}  // namespace weir
