// SPDX-License-Identifier: Apache-2.0
// Other people's bytes, which may not be UTF-8, as text. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "common/text/utf8.h"

namespace weir::schema::protobuf {

// The start of the text in valid UTF-8, for an error message.
std::string Legible(std::string_view text, size_t bytes_max = 100);

// A JSON string in which each malformed byte has become U+FFFD.
void AppendLegibleString(std::string_view text, std::string& out);

}  // namespace weir::schema::protobuf
