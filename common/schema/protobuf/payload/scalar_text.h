// SPDX-License-Identifier: Apache-2.0
// Scalars as text, as proto3 JSON spells them. `bits` is a number as the wire has it. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/schema/protobuf/payload/type_table.h"

namespace weir::schema::protobuf {

// Of an integer type, a bool or an enum's number.
void AppendInteger(FieldType type, uint64_t bits, std::string& out);
// Of a float or a double.
double FloatingValue(FieldType type, uint64_t bits);
// The shortest digits that give the same finite float or double.
void AppendFloating(FieldType type, uint64_t bits, std::string& out);

// The bits for a numeric type or an enum's number. Nothing if the type cannot hold the number.
std::optional<uint64_t> ParseNumber(FieldType type, std::string_view text);
// In either alphabet, with or without padding.
std::optional<std::string> ParseBase64(std::string_view text);

}  // namespace weir::schema::protobuf
