// SPDX-License-Identifier: Apache-2.0
// Bytes as hexadecimal text, with two digits for each byte and no separator. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace weir {

std::string LowerHex(std::string_view bytes);
std::string UpperHex(std::string_view bytes);

// Accepts both letter cases. Returns nothing unless `hex` consists of pairs of digits.
std::optional<std::string> FromHex(std::string_view hex);

}  // namespace weir
