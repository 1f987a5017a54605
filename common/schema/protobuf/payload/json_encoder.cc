// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/payload/json_encoder.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "common/codec/varint.h"
#include "common/pattern/json_reader.h"
#include "common/schema/limits.h"
#include "common/schema/protobuf/payload/field_mask.h"
#include "common/schema/protobuf/payload/legible.h"
#include "common/schema/protobuf/payload/scalar_text.h"
#include "common/schema/protobuf/payload/validator.h"
#include "common/schema/time_text.h"
#include "common/text/nearest.h"

namespace weir::schema::protobuf {
namespace {

using Token = pattern::JsonReader::Token;

// The encoded fields of one message. They are in one array, so this is the order of their numbers.
using EncodedFields = std::map<const Field*, std::string>;

Checked<void> CheckJsonSyntax(std::string_view json) {
  if (json.size() > kDecodedBytesMax) {
    return OverLimit("", "JSON may have at most " + std::to_string(kDecodedBytesMax) + " bytes");
  }
  if (!IsUtf8(json)) return Reject("", "the JSON is not valid UTF-8", "save it as UTF-8");
  pattern::JsonReader reader(json);
  if (reader.SkipValue(reader.Next()) && reader.Next() == Token::kEnd) return {};
  const std::string_view before = json.substr(0, reader.offset());
  return Reject("line " + std::to_string(std::ranges::count(before, '\n') + 1) + ", column " +
                    std::to_string(before.size() - (before.rfind('\n') + 1) + 1),
                "this is not valid JSON");
}

bool TakesNull(const Field& field) {
  if (field.is_repeated) return false;
  if (field.enumeration != nullptr) return field.enumeration->is_null();
  return field.message != nullptr && field.message->well_known == WellKnown::kValue;
}

// The member of google.protobuf.Value's oneof for a JSON value.
const Field& KindOf(const MessageType& value, Token token) {
  switch (token) {
    case Token::kNull:
      return value.fields[0];
    case Token::kNumber:
      return value.fields[1];
    case Token::kString:
      return value.fields[2];
    case Token::kObject:
      return value.fields[4];
    case Token::kArray:
      return value.fields[5];
    default:
      return value.fields[3];
  }
}

std::optional<uint64_t> ParseEnum(const Field& field, Token token, std::string_view text) {
  if (token == Token::kNull && field.enumeration->is_null()) return 0;
  const EnumType::Constant* constant =
      token == Token::kString ? field.enumeration->FindByName(text) : nullptr;
  if (constant != nullptr) return constant->number;
  const std::optional<uint64_t> bits = ParseNumber(field.type, text);
  return bits && field.Admits(*bits) ? bits : std::nullopt;
}

std::optional<uint64_t> ParseNumeric(const Field& field, Token token, std::string_view text) {
  if (token == Token::kObject || token == Token::kArray) return std::nullopt;
  if (field.type == FieldType::kEnum) return ParseEnum(field, token, text);
  if (field.type == FieldType::kBool && token == Token::kString) return std::nullopt;
  return ParseNumber(field.type, text);
}

std::optional<std::string> ParseDelimited(const Field& field, Token token, std::string_view text) {
  if (token != Token::kString) return std::nullopt;
  if (field.type == FieldType::kBytes) return ParseBase64(text);
  return IsUtf8(text) ? std::optional(std::string(text)) : std::nullopt;
}

std::string Expectation(const Field& field) {
  switch (field.type) {
    case FieldType::kString:
      return "a Unicode string";
    case FieldType::kBytes:
      return "a string in base64";
    case FieldType::kBool:
      return "true or false";
    case FieldType::kEnum:
      return "a value of the enum " + Legible(field.enumeration->name) + ", such as \"" +
             Legible(field.enumeration->constants.back().name) + "\"";
    default:
      return "a number that fits " + field.TypeName();
  }
}

void AppendNumericField(const Field& field, uint64_t bits, std::string& out) {
  codec::AppendUnsignedVarint(TagOf(field.number, field.wire_type), &out);
  AppendNumber(field.wire_type, bits, out);
}

bool AppendTime(const MessageType& type, std::optional<SecondsAndNanos> time, std::string& out) {
  if (time && time->seconds != 0) AppendNumericField(type.fields[0], time->seconds, out);
  if (time && time->nanos != 0) AppendNumericField(type.fields[1], time->nanos, out);
  return time.has_value();
}

bool AppendFieldMask(const MessageType& type, std::string_view text, std::string& out) {
  for (size_t start = 0; !text.empty() && start <= text.size();) {
    const size_t end = std::min(text.find(',', start), text.size());
    const std::optional<std::string> path = ParseMaskPath(text.substr(start, end - start));
    if (!path) return false;
    AppendLengthDelimited(type.fields[0].number, *path, out);
    start = end + 1;
  }
  return true;
}

// Whether an encoded scalar is zero or empty.
bool IsDefault(std::string_view encoded) {
  const WireField field = TakeField(encoded);
  return field.bits == 0 && field.bytes.empty();
}

std::string FieldHint(const MessageType& type, std::string_view typed) {
  constexpr size_t kComparedMax = 1000;
  std::vector<std::string> names;
  for (const Field& field : type.fields) {
    if (names.size() < kComparedMax) names.push_back(field.name);
  }
  const std::optional<std::string> nearest = Nearest(typed, names);
  return nearest ? "did you mean \"" + Legible(*nearest) + "\"?"
                 : "remove it, or add it to the schema";
}

// The JSON's syntax has been checked. Its readers get the first token of their value, and return
// false after a problem, whose path grows as they return. `depth` is that of the message read.
class JsonEncoder {
 public:
  JsonEncoder(const TypeTable& table, std::string_view json) : table_(table), reader_(json) {}

  Checked<std::string> Encode(const MessageType& type, bool is_wrapped);
  std::string TypeName() {
    return reader_.Next() == Token::kObject ? PeekMember("@type").value_or("") : "";
  }

 private:
  bool ReadMessage(const MessageType& type, Token token, int depth, std::string& out);
  bool ReadWellKnownString(const MessageType& type, std::string& out);
  bool ReadAny(int depth, std::string& out);
  bool ReadPacked(const MessageType& type, int depth, std::string& out);
  bool ReadAnyValue(std::string_view member, const MessageType* type, int depth, std::string& out);
  bool ReadMembers(const MessageType& type, bool has_type, int depth, std::string& out);
  bool ReadField(const Field& field, Token token, int depth, std::string& out);
  bool ReadArray(const Field& field, int depth, std::string& out);
  bool ReadMap(const Field& field, int depth, std::string& out);
  bool ReadElement(const Field& field, Token token, int depth, std::string& out);
  bool ReadScalar(const Field& field, Token token, std::string& out);
  bool ReadMapKey(const Field& key, std::string& out);
  bool Assemble(const MessageType& type, const EncodedFields& fields, std::string& out);
  // Of the object whose members come next. It is empty if the member is not a string.
  std::optional<std::string> PeekMember(std::string_view name) const;
  std::string_view text() { return reader_.Text(buffer_); }

  bool Fail(std::string_view reason, std::string_view cure = {});
  bool FailExpecting(std::string_view expected, Token found);
  bool FailUnknownField(const MessageType& type);
  bool FailTooDeep();
  bool InField(const Field& field);
  bool InElement(std::string_view subscript);

  const TypeTable& table_;
  pattern::JsonReader reader_;
  std::string buffer_;
  Problem problem_;
  bool has_raw_bytes_ = false;
};

Checked<std::string> JsonEncoder::Encode(const MessageType& type, bool is_wrapped) {
  std::string payload;
  const Token token = reader_.Next();
  if (is_wrapped ? ReadAnyValue("value", &type, 0, payload)
                 : ReadMessage(type, token, 0, payload)) {
    const Checked<void> valid = has_raw_bytes_ ? ValidateMessage(type, payload) : Checked<void>();
    if (!valid) return std::unexpected(valid.error());
    return payload;
  }
  problem_.path = ShortenedPath(std::string(type.short_name()) + problem_.path);
  return std::unexpected(problem_);
}

bool JsonEncoder::ReadMessage(const MessageType& type, Token token, int depth, std::string& out) {
  if (depth > kPayloadDepthMax) return FailTooDeep();
  const WellKnown kind = type.well_known;
  // A scalar's wrapper is an object only if it has unknown fields.
  if (kind == WellKnown::kWrapper &&
      (token != Token::kObject || type.fields[0].is_repeated || !PeekMember("@unknown")))
    return ReadField(type.fields[0], token, depth, out);
  if (kind == WellKnown::kValue) return ReadElement(KindOf(type, token), token, depth, out);
  const bool has_string = kind != WellKnown::kNone && kind != WellKnown::kAny;
  if (has_string && token == Token::kString) return ReadWellKnownString(type, out);
  if (token != Token::kObject) return FailExpecting(has_string ? "a string" : "an object", token);
  return kind == WellKnown::kAny ? ReadAny(depth, out) : ReadMembers(type, depth == 0, depth, out);
}

bool JsonEncoder::ReadWellKnownString(const MessageType& type, std::string& out) {
  if (type.well_known == WellKnown::kTimestamp) {
    return AppendTime(type, ParseTimestamp(text()), out) ||
           FailExpecting(R"(a time such as "2024-05-01T12:00:00Z")", Token::kString);
  }
  if (type.well_known == WellKnown::kDuration) {
    return AppendTime(type, ParseDuration(text()), out) ||
           FailExpecting(R"(a duration such as "1.5s")", Token::kString);
  }
  return AppendFieldMask(type, text(), out) ||
         FailExpecting(R"(paths such as "user.displayName,photo")", Token::kString);
}

bool JsonEncoder::ReadAny(int depth, std::string& out) {
  const std::optional<std::string> type_url = PeekMember("@type");
  if (!type_url || !IsUtf8(*type_url)) {
    return reader_.Next() == Token::kClose ||
           Fail("the Any has no type", R"(add "@type": "type.googleapis.com/FULL_NAME")");
  }
  const MessageType* type = table_.FindByUrl(*type_url);
  const bool is_raw = PeekMember("@value").has_value();
  if (!is_raw && type == nullptr) {
    return Fail(R"("@type" names no message of the schema or its imports)",
                R"(import its file, or give its bytes in "@value" as base64)");
  }
  std::string packed;
  if (!(is_raw ? ReadAnyValue("@value", nullptr, depth, packed)
               : ReadPacked(*type, depth + 1, packed))) {
    return false;
  }
  if (!type_url->empty()) AppendLengthDelimited(1, *type_url, out);
  if (!packed.empty()) AppendLengthDelimited(2, packed, out);
  return true;
}

bool JsonEncoder::ReadPacked(const MessageType& type, int depth, std::string& out) {
  if (depth > kPayloadDepthMax) return FailTooDeep();
  return type.well_known == WellKnown::kNone ? ReadMembers(type, true, depth, out)
                                             : ReadAnyValue("value", &type, depth, out);
}

// Without a type, the member has the packed message's bytes.
bool JsonEncoder::ReadAnyValue(std::string_view member, const MessageType* type, int depth,
                               std::string& out) {
  while (reader_.Next() == Token::kName) {
    const bool is_type = text() == "@type";
    if (!is_type && text() != member) return FailExpecting(member, Token::kName);
    const Token token = reader_.Next();
    if (is_type) {
      reader_.SkipValue(token);
    } else if (type != nullptr) {
      if (!ReadMessage(*type, token, depth, out)) return false;
    } else {
      std::optional<std::string> bytes = ParseBase64(text());
      if (token != Token::kString || !bytes) return FailExpecting("a string in base64", token);
      out = std::move(*bytes);
    }
  }
  return true;
}

bool JsonEncoder::ReadMembers(const MessageType& type, bool has_type, int depth, std::string& out) {
  EncodedFields fields;
  std::string unknown;
  while (reader_.Next() == Token::kName) {
    if (has_type && text() == "@type") {
      reader_.SkipValue(reader_.Next());
      continue;
    }
    if (text() == "@unknown") {
      const Token token = reader_.Next();
      const auto bytes = token == Token::kString ? ParseBase64(text()) : std::nullopt;
      if (!bytes) return FailExpecting("a string in base64", token);
      unknown = *bytes;
      has_raw_bytes_ = true;
      continue;
    }
    const Field* field = type.FindByName(text());
    if (field == nullptr) return FailUnknownField(type);
    const Token token = reader_.Next();
    if (token == Token::kNull && !TakesNull(*field)) continue;
    if (fields.contains(field)) return Fail("the field is given twice") || InField(*field);
    if (!ReadField(*field, token, depth, fields[field])) return InField(*field);
  }
  if (!Assemble(type, fields, out)) return false;
  out += unknown;
  return true;
}

bool JsonEncoder::Assemble(const MessageType& type, const EncodedFields& fields, std::string& out) {
  for (const Field* field : type.required) {
    if (fields.contains(field)) continue;
    return Fail("the required field is missing", "set it") || InField(*field);
  }
  std::map<int32_t, const Field*> oneof_members;
  for (const auto& [field, encoded] : fields) {
    out += encoded;
    if (field->oneof == Field::kNoOneof) continue;
    const Field* first = oneof_members.try_emplace(field->oneof, field).first->second;
    if (first == field) continue;
    return Fail("it is in one oneof with " + Legible(first->name), "set only one of them") ||
           InField(*field);
  }
  return true;
}

bool JsonEncoder::ReadField(const Field& field, Token token, int depth, std::string& out) {
  if (field.is_map()) {
    return token == Token::kObject ? ReadMap(field, depth + 1, out)
                                   : FailExpecting("an object", token);
  }
  if (field.is_repeated) {
    return token == Token::kArray ? ReadArray(field, depth, out) : FailExpecting("an array", token);
  }
  const size_t start = out.size();
  if (!ReadElement(field, token, depth, out)) return false;
  if (!field.has_presence && IsDefault(std::string_view(out).substr(start))) out.resize(start);
  return true;
}

bool JsonEncoder::ReadArray(const Field& field, int depth, std::string& out) {
  std::string elements;
  size_t index = 0;
  for (Token token = reader_.Next(); token != Token::kClose; token = reader_.Next(), ++index) {
    if (!ReadElement(field, token, depth, elements)) return InElement(std::to_string(index));
  }
  if (field.is_packed && !elements.empty()) {
    AppendLengthDelimited(field.number, elements, out);
  } else {
    out += elements;
  }
  return true;
}

bool JsonEncoder::ReadMap(const Field& field, int depth, std::string& out) {
  while (reader_.Next() == Token::kName) {
    if (depth > kPayloadDepthMax) return FailTooDeep();
    const std::string_view key = reader_.raw();
    std::string entry;
    if (!ReadMapKey(field.message->fields[0], entry) ||
        !ReadElement(field.message->fields[1], reader_.Next(), depth, entry)) {
      return InElement(key);
    }
    AppendLengthDelimited(field.number, entry, out);
  }
  return true;
}

bool JsonEncoder::ReadMapKey(const Field& key, std::string& out) {
  if (!key.is_numeric()) return ReadScalar(key, Token::kString, out);
  const std::optional<uint64_t> bits = ParseNumber(key.type, text());
  if (!bits) return FailExpecting("a key that is " + Expectation(key), Token::kString);
  AppendNumericField(key, *bits, out);
  return true;
}

bool JsonEncoder::ReadElement(const Field& field, Token token, int depth, std::string& out) {
  if (field.message == nullptr) return ReadScalar(field, token, out);
  if (field.type == FieldType::kGroup) {
    codec::AppendUnsignedVarint(TagOf(field.number, WireType::kStartGroup), &out);
    if (!ReadMessage(*field.message, token, depth + 1, out)) return false;
    codec::AppendUnsignedVarint(TagOf(field.number, WireType::kEndGroup), &out);
    return true;
  }
  std::string nested;
  if (!ReadMessage(*field.message, token, depth + 1, nested)) return false;
  AppendLengthDelimited(field.number, nested, out);
  return true;
}

bool JsonEncoder::ReadScalar(const Field& field, Token token, std::string& out) {
  if (field.type == FieldType::kString && !field.is_utf8_checked && token == Token::kObject &&
      PeekMember("@value")) {
    std::string bytes;
    if (!ReadAnyValue("@value", nullptr, 0, bytes)) return false;
    AppendLengthDelimited(field.number, bytes, out);
    return true;
  }
  if (!field.is_numeric()) {
    const std::optional<std::string> bytes = ParseDelimited(field, token, text());
    if (!bytes) return FailExpecting(Expectation(field), token);
    AppendLengthDelimited(field.number, *bytes, out);
    return true;
  }
  const std::optional<uint64_t> bits = ParseNumeric(field, token, text());
  if (!bits) return FailExpecting(Expectation(field), token);
  if (!field.is_packed) codec::AppendUnsignedVarint(TagOf(field.number, field.wire_type), &out);
  AppendNumber(field.wire_type, *bits, out);
  return true;
}

std::optional<std::string> JsonEncoder::PeekMember(std::string_view name) const {
  pattern::JsonReader ahead = reader_;
  std::string buffer;
  while (ahead.Next() == Token::kName) {
    const bool is_wanted = ahead.Text(buffer) == name;
    const Token token = ahead.Next();
    if (is_wanted) return std::string(token == Token::kString ? ahead.Text(buffer) : "");
    ahead.SkipValue(token);
  }
  return std::nullopt;
}

bool JsonEncoder::Fail(std::string_view reason, std::string_view cure) {
  problem_ = {"", std::string(reason), std::string(cure)};
  return false;
}

bool JsonEncoder::FailExpecting(std::string_view expected, Token found) {
  std::string value = Legible(reader_.raw(), 40);
  if (found == Token::kString) value = '"' + value + '"';
  if (found == Token::kName) value = "the member " + value;
  if (found == Token::kObject) value = "an object";
  if (found == Token::kArray) value = "an array";
  return Fail("expected " + std::string(expected) + ", but found " + value);
}

bool JsonEncoder::FailUnknownField(const MessageType& type) {
  const std::string typed = Legible(text());
  return Fail(Legible(type.name) + " has no field \"" + typed + "\"", FieldHint(type, typed));
}

bool JsonEncoder::FailTooDeep() {
  Fail("messages are nested too deeply: the limit is " + std::to_string(kPayloadDepthMax) +
       " levels");
  problem_.is_over_limit = true;
  return false;
}

bool JsonEncoder::InField(const Field& field) {
  problem_.path.insert(0, "." + field.name);
  return false;
}

bool JsonEncoder::InElement(std::string_view subscript) {
  problem_.path.insert(0, "[" + Legible(subscript, 40) + "]");
  return false;
}

}  // namespace

std::string MessageNamedIn(const TypeTable& table, std::string_view json) {
  return JsonEncoder(table, WithoutByteOrderMark(json)).TypeName();
}

Checked<std::string> EncodeMessage(const TypeTable& table, const MessageType& type,
                                   std::string_view json) {
  json = WithoutByteOrderMark(json);
  if (auto valid = CheckJsonSyntax(json); !valid) return std::unexpected(valid.error());
  const bool is_wrapped =
      type.well_known != WellKnown::kNone && MessageNamedIn(table, json) == type.name;
  return JsonEncoder(table, json).Encode(type, is_wrapped);
}

}  // namespace weir::schema::protobuf
