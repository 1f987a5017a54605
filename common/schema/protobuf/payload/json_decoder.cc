// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/payload/json_decoder.h"

#include <cmath>
#include <map>
#include <optional>
#include <utility>

#include "common/base/strings.h"
#include "common/schema/limits.h"
#include "common/schema/protobuf/payload/field_mask.h"
#include "common/schema/protobuf/payload/legible.h"
#include "common/schema/protobuf/payload/message_view.h"
#include "common/schema/protobuf/payload/scalar_text.h"
#include "common/schema/protobuf/payload/validator.h"
#include "common/schema/time_text.h"
#include "common/text/utf8.h"

namespace weir::schema::protobuf {
namespace {

std::optional<std::string> FieldMaskText(Occurrences paths) {
  std::string text;
  for (const Occurrence& each : paths) {
    const std::optional<std::string> path = FormatMaskPath(each.bytes());
    if (!path) return std::nullopt;
    text += (text.empty() ? "" : ",") + *path;
  }
  return text;
}

std::optional<std::string> WellKnownText(const MessageType& type, const MessageView& view) {
  if (type.well_known == WellKnown::kFieldMask) return FieldMaskText(view.all());
  const SecondsAndNanos time{static_cast<int64_t>(BitsOf(view.Of(type.fields[0]))),
                             static_cast<int32_t>(BitsOf(view.Of(type.fields[1])))};
  return type.well_known == WellKnown::kTimestamp ? FormatTimestamp(time) : FormatDuration(time);
}

std::string MapKeyText(const Field& key, Occurrences value) {
  std::string text;
  if (key.type == FieldType::kString) {
    AppendLegibleString(BytesOf(value), text);
    return text;
  }
  AppendInteger(key.type, BitsOf(value), text);
  return '"' + text + '"';
}

// `depth` is that of the message whose field is written. Every loop stops when the output is full,
// because the defaults of a large message make it far longer than the payload.
class JsonDecoder {
 public:
  JsonDecoder(const TypeTable& table, JsonStyle style)
      : table_(table),
        is_named_(style != JsonStyle::kUntagged),
        is_exact_(is_named_ && style != JsonStyle::kNamed) {}

  void WriteMessage(const MessageType& type, Occurrences parts, int depth);
  bool is_full() const { return out_.size() > kDecodedBytesMax; }
  std::string Take() { return std::move(out_); }

 private:
  bool WriteWellKnown(const MessageType& type, const MessageView& view, int depth);
  void WriteAny(std::string_view type_url, std::string_view bytes, int depth);
  void WriteMembers(const MessageType& type, const MessageView& view, int depth);
  void WriteField(const Field& field, Occurrences values, int depth);
  void WriteMap(const MessageType& entry, Occurrences entries, int depth);
  void WriteElement(const Field& field, Occurrences value, int depth);
  void WriteScalar(const Field& field, Occurrences value);
  void WriteEnum(const EnumType& type, uint64_t bits);
  void WriteFloating(FieldType type, uint64_t bits);
  void WriteQuoted(std::string_view plain);
  void WriteComma();

  const TypeTable& table_;
  const bool is_named_;
  const bool is_exact_;
  std::string out_;
};

void JsonDecoder::WriteMessage(const MessageType& type, Occurrences parts, int depth) {
  const MessageView view(type, parts);
  if (WriteWellKnown(type, view, depth)) return;
  out_ += '{';
  if (is_named_ && depth == 0 && &type != table_.top_level.all.front()) {
    out_ += R"("@type":)";
    WriteQuoted(type.name);
  }
  WriteMembers(type, view, depth);
  out_ += '}';
}

bool JsonDecoder::WriteWellKnown(const MessageType& type, const MessageView& view, int depth) {
  switch (type.well_known) {
    case WellKnown::kNone:
      return false;
    case WellKnown::kWrapper:
      if (is_exact_ && view.unknown_number() && !type.fields[0].is_repeated) return false;
      WriteField(type.fields[0], view.all(), depth);
      return true;
    case WellKnown::kValue:
      // The first member of the oneof is null, which also stands for no member.
      WriteElement(view.all().empty() ? type.fields[0] : *view.all()[0].field, view.all(), depth);
      return true;
    case WellKnown::kAny:
      WriteAny(BytesOf(view.Of(type.fields[0])), BytesOf(view.Of(type.fields[1])), depth);
      return true;
    default:
      const std::optional<std::string> text =
          is_exact_ && view.unknown_number() ? std::nullopt : WellKnownText(type, view);
      if (text) WriteQuoted(*text);
      return text.has_value();
  }
}

void JsonDecoder::WriteAny(std::string_view type_url, std::string_view bytes, int depth) {
  if (type_url.empty() && bytes.empty()) {
    out_ += "{}";
    return;
  }
  out_ += R"({"@type":)";
  AppendLegibleString(type_url, out_);
  const MessageType* type = table_.FindByUrl(type_url);
  const Occurrence packed = Occurrence::OfBytes(bytes);
  if (type == nullptr || depth >= kPayloadDepthMax ||
      !ValidateMessage(*type, bytes, kPayloadDepthMax - depth - 1)) {
    out_ += R"(,"@value":)";
    WriteQuoted(EncodeBase64(bytes));
  } else if (type->well_known == WellKnown::kNone) {
    WriteMembers(*type, MessageView(*type, {&packed, 1}), depth + 1);
  } else {
    out_ += R"(,"value":)";
    WriteMessage(*type, {&packed, 1}, depth + 1);
  }
  out_ += '}';
}

void JsonDecoder::WriteMembers(const MessageType& type, const MessageView& view, int depth) {
  Occurrences rest = view.all();
  std::span<const Field* const> implicit = type.implicit;
  while ((!rest.empty() || !implicit.empty()) && !is_full()) {
    const bool is_present = !rest.empty() && (implicit.empty() || rest[0].field <= implicit[0]);
    const Field& field = is_present ? *rest[0].field : *implicit[0];
    if (!implicit.empty() && implicit[0] == &field) implicit = implicit.subspan(1);
    const Occurrences values = is_present ? TakeFirstField(rest) : Occurrences();
    // An extension appears only with a value, and a packed one may have none.
    if (field.is_extension() && Elements(values).Next().empty()) continue;
    WriteComma();
    WriteQuoted(field.name);
    out_ += ':';
    WriteField(field, values, depth);
  }
  if (!is_exact_ || view.unknown_fields().empty()) return;
  WriteComma();
  out_ += R"("@unknown":)";
  WriteQuoted(EncodeBase64(view.unknown_fields()));
}

void JsonDecoder::WriteField(const Field& field, Occurrences values, int depth) {
  if (field.is_map()) return WriteMap(*field.message, values, depth + 1);
  if (!field.is_repeated) return WriteElement(field, values, depth);
  out_ += '[';
  Elements elements(values);
  for (Occurrences each = elements.Next(); !each.empty() && !is_full(); each = elements.Next()) {
    WriteComma();
    WriteElement(field, each, depth);
  }
  out_ += ']';
}

void JsonDecoder::WriteMap(const MessageType& entry, Occurrences entries, int depth) {
  const Field& key = entry.fields[0];
  const Field& value = entry.fields[1];
  std::map<std::string, const Occurrence*> last_of_key;
  for (const Occurrence& each : entries) {
    last_of_key[MapKeyText(key, MessageView(entry, {&each, 1}).Of(key))] = &each;
  }
  out_ += '{';
  for (const auto& [text, last] : last_of_key) {
    if (is_full()) return;
    WriteComma();
    out_ += text;
    out_ += ':';
    WriteElement(value, MessageView(entry, {last, 1}).Of(value), depth);
  }
  out_ += '}';
}

void JsonDecoder::WriteElement(const Field& field, Occurrences value, int depth) {
  if (field.message != nullptr) return WriteMessage(*field.message, value, depth + 1);
  WriteScalar(field, value);
}

void JsonDecoder::WriteScalar(const Field& field, Occurrences value) {
  switch (field.type) {
    case FieldType::kString:
      if (!is_exact_ || field.is_utf8_checked || IsUtf8(BytesOf(value)))
        return AppendLegibleString(BytesOf(value), out_);
      out_ += R"({"@value":")" + EncodeBase64(BytesOf(value)) + "\"}";
      return;
    case FieldType::kBytes:
      return WriteQuoted(EncodeBase64(BytesOf(value)));
    case FieldType::kEnum:
      return WriteEnum(*field.enumeration, BitsOf(value));
    case FieldType::kFloat:
    case FieldType::kDouble:
      return WriteFloating(field.type, BitsOf(value));
    default:
      return AppendInteger(field.type, BitsOf(value), out_);
  }
}

void JsonDecoder::WriteEnum(const EnumType& type, uint64_t bits) {
  if (type.is_null()) {
    out_ += "null";
  } else if (const EnumType::Constant* constant = type.Find(static_cast<int32_t>(bits))) {
    WriteQuoted(constant->name);
  } else {
    AppendInteger(FieldType::kEnum, bits, out_);
  }
}

void JsonDecoder::WriteFloating(FieldType type, uint64_t bits) {
  const double value = FloatingValue(type, bits);
  if (std::isfinite(value)) return AppendFloating(type, bits, out_);
  WriteQuoted(std::isnan(value) ? "NaN" : value > 0 ? "Infinity" : "-Infinity");
}

void JsonDecoder::WriteQuoted(std::string_view plain) {
  out_ += '"';
  out_ += plain;
  out_ += '"';
}

void JsonDecoder::WriteComma() {
  if (out_.back() != '{' && out_.back() != '[') out_ += ',';
}

}  // namespace

Checked<std::string> DecodeMessage(const TypeTable& table, const MessageType& type,
                                   std::string_view payload, JsonStyle style) {
  if (auto valid = ValidateMessage(type, payload); !valid) return std::unexpected(valid.error());
  if (payload.size() <= kDecodedBytesMax) {
    JsonDecoder decoder(table, style);
    const Occurrence whole = Occurrence::OfBytes(payload);
    decoder.WriteMessage(type, {&whole, 1}, 0);
    if (!decoder.is_full()) return decoder.Take();
  }
  return OverLimit(ShortenedPath(type.short_name()), "a record and its JSON may have at most " +
                                                         std::to_string(kDecodedBytesMax) +
                                                         " bytes each to be decoded");
}

}  // namespace weir::schema::protobuf
