// SPDX-License-Identifier: Apache-2.0
// Reads Avro's binary encoding. Both functions run the same checks, so they agree on every payload
// whose JSON fits into kDecodedBytesMax. Pure.
#pragma once

#include <string>
#include <string_view>

#include "common/schema/avro/node.h"
#include "common/schema/problem.h"
#include "common/schema/schema.h"

namespace weir::schema::avro {

// It is stricter than Avro Java's reader, which lets through what other readers fail on: strings
// that are not UTF-8, booleans above 1, integers that overflow, blocks with a wrong size, and
// decimals beyond their precision. It allocates only when it fails.
//
// If `root` is bytes, the whole payload is its value, as Confluent's serializers write it.
Checked<void> ValidatePayload(const Node& root, std::string_view payload);

// A union is as union_tags.h says, an enum its symbol, and a decimal an exact number. Other logical
// types are their underlying values, unless the style asks for ISO times. json_scalars.h has the
// form of bytes, fixed and floats.
Checked<std::string> DecodePayload(const Node& root, std::string_view payload, JsonStyle style);

}  // namespace weir::schema::avro
