// SPDX-License-Identifier: Apache-2.0
#include "common/text/hex.h"

#include <charconv>

namespace weir {
namespace {

std::string Encoded(std::string_view bytes, std::string_view digits) {
  std::string hex;
  for (const unsigned char byte : bytes) hex += {digits[byte / 16], digits[byte % 16]};
  return hex;
}

}  // namespace

std::string LowerHex(std::string_view bytes) { return Encoded(bytes, "0123456789abcdef"); }

std::string UpperHex(std::string_view bytes) { return Encoded(bytes, "0123456789ABCDEF"); }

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

}  // namespace weir
