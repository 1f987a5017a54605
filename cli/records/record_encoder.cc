// SPDX-License-Identifier: Apache-2.0
#include "cli/records/record_encoder.h"

#include <algorithm>
#include <charconv>

namespace weir::cli {
namespace {

Result<void> EncodeField(const std::optional<FieldEncoding>& encoding, const PrimitiveCodec* type,
                         std::string_view noun, int64_t line, std::optional<std::string>& text) {
  if (type != nullptr && text) {
    text = type->encode(*text);
    if (text) return {};
    return Fail(Error::Kind::kInvalid, "line " + std::to_string(line) + " is not written: its " +
                                           std::string(noun) + " is not a valid " +
                                           std::string(type->name));
  }
  if (!encoding || !text) return {};
  const schema::Schema& by = *encoding->by.schema;
  const auto encoded = by.Encode(*text, encoding->message);
  if (!encoded) {
    return Fail(Error::Kind::kInvalid,
                "line " + std::to_string(line) + " is not written: its " + std::string(noun) +
                    " does not fit the schema: " + encoded.error().ToString());
  }
  text = schema::Framed(encoding->by.id, by.format(), *encoded);
  return {};
}

bool IsVersionWord(std::string_view word) {
  const auto is_digit = [](char each) { return each >= '0' && each <= '9'; };
  return word == "latest" || (!word.empty() && std::ranges::all_of(word, is_digit));
}

}  // namespace

Result<SubjectVersion> ParseSubjectVersion(std::string_view text,
                                           std::string_view default_subject) {
  const std::string_view context = ContextPrefixOf(text);
  std::string_view name = text.substr(context.size());
  int32_t version = 0;
  const size_t colon = name.rfind(':');
  if (colon != std::string_view::npos && IsVersionWord(name.substr(colon + 1))) {
    const std::string_view word = name.substr(colon + 1);
    std::from_chars(word.data(), word.data() + word.size(), version);
    if (version == 0 && word != "latest") {
      return Fail(Error::Kind::kInvalid,
                  "'" + std::string(word) + "' is no version: write a number from 1, or latest. " +
                      "If it belongs to the subject, write " + std::string(text) + ":latest");
    }
    name = name.substr(0, colon);
  }
  return SubjectVersion{std::string(context).append(name.empty() ? default_subject : name),
                        version};
}

Result<void> RecordEncoder::Encode(InputRecord& record) const {
  if ((record.is_key_encoded && (key || key_type != nullptr)) ||
      (record.is_value_encoded && (value || value_type != nullptr))) {
    return Fail(Error::Kind::kInvalid,
                "line " + std::to_string(record.line) +
                    " is not written: it is encoded already; to copy it, name no schema or type, "
                    "and to encode it, remove its decoded_ field");
  }
  RETURN_IF_ERROR(EncodeField(key, key_type, "key", record.line, record.key));
  return EncodeField(value, value_type, "value", record.line, record.value);
}

}  // namespace weir::cli
