// SPDX-License-Identifier: Apache-2.0
// Writes JSON strings with the escapes that Jackson writes, on which the fingerprints of schemas
// depend. Other bytes are copied, so a long string may be appended in pieces. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace weir {

inline bool NeedsJsonEscape(uint8_t byte) { return byte < ' ' || byte == '"' || byte == '\\'; }
// Of one UTF-16 code unit.
void AppendJsonEscape(char16_t unit, std::string& out);

// How many bytes at the start of `text` need no escape.
size_t UnescapedPrefixLength(std::string_view text);
// The first appends a string without its quotes, and the second with them.
void AppendJsonEscaped(std::string_view text, std::string& out);
void AppendJsonString(std::string_view text, std::string& out);

}  // namespace weir
