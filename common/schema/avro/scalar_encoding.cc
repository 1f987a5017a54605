// SPDX-License-Identifier: Apache-2.0
#include "common/schema/avro/scalar_encoding.h"

#include <limits>
#include <optional>
#include <utility>

#include "common/codec/varint.h"
#include "common/pattern/json_reader.h"
#include "common/schema/avro/decimal.h"
#include "common/schema/avro/json_scalars.h"
#include "common/schema/avro/names.h"

namespace weir::schema::avro {
namespace {

template <class T>
Misfit EncodeInteger(const JsonValue& value, Spelling spelling, std::string& out) {
  if (spelling != Spelling::kLenient && !value.is_plain_integer()) return Misfit::kNotWhole;
  const json::Decimal number = value.number();
  if (number.fraction_digits() > 0) return Misfit::kNotWhole;
  if (number.integer_digits() > std::numeric_limits<T>::digits10 + 1) return Misfit::kOutOfRange;
  const std::optional<T> integer = ParseNumber<T>(number.UnscaledText(0));
  if (!integer) return Misfit::kOutOfRange;
  codec::AppendVarlong(*integer, &out);
  return Misfit::kNone;
}

template <class T>
Misfit EncodeFloating(const JsonValue& value, Spelling spelling, std::string& out) {
  const std::optional<T> number = value.is_number() ? ParseNumber<T>(value.text())
                                                    : static_cast<T>(*NonFiniteValue(value.text()));
  if (!number) return Misfit::kOutOfRange;
  if (spelling == Spelling::kExact && value.is_number()) {
    std::string printed;
    AppendFloating(*number, printed);
    if (printed != value.text()) return Misfit::kNotExact;
  }
  out.append(reinterpret_cast<const char*>(&*number), sizeof(T));
  return Misfit::kNone;
}

Misfit EncodeEnum(const JsonValue& value, const Node& type, std::string& out) {
  const Field* symbol = type.FindField(value.text());
  if (symbol == nullptr) return Misfit::kUnknownSymbol;
  codec::AppendVarlong(symbol - type.fields.data(), &out);
  return Misfit::kNone;
}

Misfit EncodeDecimal(const JsonValue& value, const Node& type, Spelling spelling,
                     std::string& out) {
  if (spelling == Spelling::kDefault) return Misfit::kWrongType;
  const json::Decimal number = value.number();
  if (number.fraction_digits() > type.scale) return Misfit::kBeyondScale;
  if (number.integer_digits() > type.precision - type.scale) return Misfit::kBeyondPrecision;
  const std::string unscaled = UnscaledBytes(number.UnscaledText(type.scale));
  if (spelling == Spelling::kExact) {
    std::string printed;
    AppendDecimal(unscaled, type.scale, printed);
    if (printed != value.text()) return Misfit::kNotExact;
  }
  if (type.kind == Kind::kBytes) {
    AppendWithLength(unscaled, out);
  } else {
    // The parser has checked that the size holds the precision.
    out.append(type.size - unscaled.size(), number.sign() < 0 ? '\xFF' : '\0').append(unscaled);
  }
  return Misfit::kNone;
}

bool IsJsonNumber(std::string_view text) {
  using enum pattern::JsonReader::Token;
  pattern::JsonReader reader(text);
  return reader.Next() == kNumber && reader.raw() == text;
}

Misfit EncodeBytes(const JsonValue& value, const Node& type, Spelling spelling, std::string& out) {
  if (type.is_decimal() && spelling == Spelling::kExact) return Misfit::kNotExact;
  // "12.50" is also five bytes in Avro's JSON encoding, which would be a very different number.
  if (type.is_decimal() && spelling == Spelling::kLenient && IsJsonNumber(value.text())) {
    return Misfit::kQuotedDecimal;
  }
  const std::optional<std::string> bytes = BytesOfString(value.text());
  if (!bytes) return Misfit::kNotBytes;
  if (type.kind == Kind::kFixed && std::ssize(*bytes) != type.size) return Misfit::kWrongSize;
  if (type.is_decimal() && !FitsPrecision(*bytes, type.precision)) return Misfit::kBeyondPrecision;
  if (type.kind == Kind::kBytes) codec::AppendVarlong(std::ssize(*bytes), &out);
  out += *bytes;
  return Misfit::kNone;
}

std::string HowToWrite(const Node& type) {
  if (type.is_decimal()) return "write a number";
  if (type.time != nullptr)
    return "write a whole number, or a string such as " + Quoted(type.time->Format(1).value_or(""));
  switch (type.kind) {
    case Kind::kNull:
      return "write null";
    case Kind::kBoolean:
      return "write true or false";
    case Kind::kInt:
    case Kind::kLong:
      return "write a whole number";
    case Kind::kFloat:
    case Kind::kDouble:
      return "write a number";
    case Kind::kBytes:
    case Kind::kFixed:
      return "write a string with one character from U+0000 to U+00FF for each byte";
    case Kind::kString:
    case Kind::kEnum:
      return "write a string";
    case Kind::kRecord:
    case Kind::kMap:
      return "write an object";
    case Kind::kArray:
      return "write an array";
    case Kind::kUnion:
      return "write a value of one of these types";
  }
  std::unreachable();
}

std::string CureForRange(Kind kind) {
  if (kind == Kind::kInt) return "write a number from -2147483648 to 2147483647";
  if (kind == Kind::kLong) return "write a number from -2^63 to 2^63 - 1";
  return kind == Kind::kFloat ? "write 0, or a magnitude from 1e-45 to 3.4e38"
                              : "write 0, or a magnitude from 5e-324 to 1.7e308";
}

}  // namespace

void AppendWithLength(std::string_view bytes, std::string& out) {
  codec::AppendVarlong(std::ssize(bytes), &out);
  out += bytes;
}

bool HasShapeOf(const JsonValue& value, const Node& type) {
  switch (type.kind) {
    case Kind::kNull:
      return value.is_null();
    case Kind::kBoolean:
      return value.is_boolean();
    case Kind::kInt:
    case Kind::kLong:
      return value.is_number() || (value.is_string() && type.time != nullptr);
    case Kind::kFloat:
    case Kind::kDouble:
      return value.is_number() || (value.is_string() && NonFiniteValue(value.text()));
    case Kind::kBytes:
    case Kind::kFixed:
      return value.is_string() || (value.is_number() && type.is_decimal());
    case Kind::kString:
    case Kind::kEnum:
      return value.is_string();
    case Kind::kRecord:
    case Kind::kMap:
      return value.is_object();
    case Kind::kArray:
      return value.is_array();
    case Kind::kUnion:
      break;
  }
  std::unreachable();
}

Misfit EncodeScalar(const JsonValue& value, const Node& type, Spelling spelling, std::string& out) {
  if (type.time != nullptr && value.is_string()) {
    const std::optional<int64_t> number = type.time->Parse(value.text());
    if (!number) return Misfit::kWrongType;
    codec::AppendVarlong(*number, &out);
    return Misfit::kNone;
  }
  switch (type.kind) {
    case Kind::kBoolean:
      out.push_back(value.is_true() ? 1 : 0);
      return Misfit::kNone;
    case Kind::kInt:
      return EncodeInteger<int32_t>(value, spelling, out);
    case Kind::kLong:
      return EncodeInteger<int64_t>(value, spelling, out);
    case Kind::kFloat:
      return EncodeFloating<float>(value, spelling, out);
    case Kind::kDouble:
      return EncodeFloating<double>(value, spelling, out);
    case Kind::kBytes:
    case Kind::kFixed:
      return value.is_number() ? EncodeDecimal(value, type, spelling, out)
                               : EncodeBytes(value, type, spelling, out);
    case Kind::kString:
      AppendWithLength(value.text(), out);
      return Misfit::kNone;
    case Kind::kEnum:
      return EncodeEnum(value, type, out);
    default:
      return Misfit::kNone;
  }
}

Problem ExplainMisfit(Misfit misfit, const JsonValue& value, const Node& type,
                      std::string_view field) {
  const std::string what = Describe(value);
  const std::string type_name = type.is_decimal() ? "decimal" : Describe(type);
  switch (misfit) {
    case Misfit::kOutOfRange:
      return {"", what + " is beyond the range of the type " + type_name, CureForRange(type.kind)};
    case Misfit::kWrongSize:
      return {"", what + " does not have the size of " + Describe(type),
              "write " + std::to_string(type.size) + " characters, one for each byte"};
    case Misfit::kUnknownSymbol:
      return {"", type_name + " has no symbol " + Quoted(value.text()),
              SuggestField(value.text(), type)};
    case Misfit::kBeyondScale:
      return {"", what + " does not fit the decimal's scale",
              "write at most " + std::to_string(type.scale) + " digits after the point"};
    case Misfit::kBeyondPrecision:
      return {"", what + " does not fit the decimal's precision",
              "write a number with at most " + std::to_string(type.precision - type.scale) +
                  " digits before the point"};
    case Misfit::kQuotedDecimal:
      return {"", what + " would be read as the bytes of a decimal",
              "write the number without quotes"};
    case Misfit::kUnknownField:
      return {"", type_name + " has no field " + Quoted(field), SuggestField(field, type)};
    case Misfit::kRepeatedField:
      return {"", "the field " + Quoted(field) + " appears twice", "remove one"};
    case Misfit::kMissingField:
      return {"", "the field " + Quoted(field) + " is missing, and has no default", "add it"};
    default:
      return {"", what + " is not a value of the type " + type_name, HowToWrite(type)};
  }
}

}  // namespace weir::schema::avro
