// SPDX-License-Identifier: Apache-2.0
// Writes a JSON scalar in Avro's binary encoding, or says why it does not fit its type. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/schema/avro/java_json.h"
#include "common/schema/avro/node.h"
#include "common/schema/problem.h"

namespace weir::schema::avro {

// Which spellings of a value are accepted.
enum class Spelling : uint8_t {
  // Only what DecodePayload prints, so nothing is rounded or filled in.
  kExact,
  // Also other spellings of a number, missing fields that have defaults, and Avro's JSON encoding.
  kLenient,
  // The default of a field in a schema. It has no wrapped unions, and may have unknown fields.
  kDefault,
};

// Why a value does not fit. The words come later, because most misfits only rule out a branch.
enum class Misfit : uint8_t {
  kNone,
  kWrongType,
  kNotExact,
  kNotWhole,
  kOutOfRange,
  kNotBytes,
  kWrongSize,
  kUnknownSymbol,
  kBeyondScale,
  kBeyondPrecision,
  kQuotedDecimal,
  kUnknownField,
  kRepeatedField,
  kMissingField,
};

void AppendWithLength(std::string_view bytes, std::string& out);

// Whether `value` is of a JSON type that `type`, which is not a union, may be written as.
bool HasShapeOf(const JsonValue& value, const Node& type);

// `value` has the shape of `type`, which contains no other type.
Misfit EncodeScalar(const JsonValue& value, const Node& type, Spelling spelling, std::string& out);

// The problem has no path. For the misfits of fields, `field` names the one that is wrong.
Problem ExplainMisfit(Misfit misfit, const JsonValue& value, const Node& type,
                      std::string_view field);

}  // namespace weir::schema::avro
