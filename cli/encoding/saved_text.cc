// SPDX-License-Identifier: Apache-2.0
#include "cli/encoding/saved_text.h"

#include <array>
#include <cstdint>

namespace weir::cli {
namespace {

void AppendUtf8(char32_t point, std::string& text) {
  constexpr std::array<char32_t, 4> kLeads = {0x00, 0xC0, 0xE0, 0xF0};
  const size_t more = point < 0x80 ? 0 : point < 0x800 ? 1 : point < 0x10000 ? 2 : 3;
  text += static_cast<char>(kLeads[more] | point >> (6 * more));
  for (size_t i = more; i-- > 0;) text += static_cast<char>(0x80 | (point >> (6 * i) & 0x3F));
}

// Windows PowerShell redirects output as UTF-16. A lone surrogate gives invalid UTF-8.
std::string FromUtf16(std::string_view bytes) {
  const size_t high = bytes.starts_with('\xFE') ? 0 : 1;
  const auto unit = [&](size_t at) -> char32_t {
    if (at + 1 >= bytes.size()) return 0;
    return static_cast<uint8_t>(bytes[at + high]) << 8 | static_cast<uint8_t>(bytes[at + 1 - high]);
  };
  std::string text;
  for (size_t at = 2; at < bytes.size(); at += 2) {
    char32_t point = unit(at);
    if (point >> 10 == 0xD800 >> 10 && unit(at + 2) >> 10 == 0xDC00 >> 10) {
      at += 2;
      point = 0x10000 + ((point & 0x3FF) << 10 | (unit(at) & 0x3FF));
    }
    AppendUtf8(point, text);
  }
  return text;
}

}  // namespace

std::string AsUtf8WithLf(std::string_view bytes) {
  if (bytes.starts_with("\xEF\xBB\xBF")) bytes.remove_prefix(3);
  const bool is_utf16 = bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF");
  const std::string decoded = is_utf16 ? FromUtf16(bytes) : std::string(bytes);
  std::string text;
  for (size_t i = 0; i < decoded.size(); ++i) {
    if (decoded[i] != '\r' || decoded[i + 1] != '\n')
      text += decoded[i] == '\r' ? '\n' : decoded[i];
  }
  return text;
}

}  // namespace weir::cli
