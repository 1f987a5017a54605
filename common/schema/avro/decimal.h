// SPDX-License-Identifier: Apache-2.0
// Exact conversions between JSON numbers and Avro's decimals, whose unscaled value is a big-endian
// integer in two's complement. No bytes at all count as zero. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace weir::schema::avro {

// `precision` is at most kDecimalDigitsMax. It does not allocate.
bool FitsPrecision(std::string_view unscaled, int precision);
// Appends a JSON number with `scale` digits after its point. `unscaled` must fit some precision.
void AppendDecimal(std::string_view unscaled, int scale, std::string& out);

// In the fewest bytes. `integer` is in base ten, and has at most kDecimalDigitsMax digits.
std::string UnscaledBytes(std::string_view integer);

}  // namespace weir::schema::avro
