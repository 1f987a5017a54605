// SPDX-License-Identifier: Apache-2.0
#include "common/schema/avro/java_json.h"

#include <glog/logging.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "common/base/excerpt.h"
#include "common/schema/avro/limits.h"
#include "common/schema/avro/node.h"
#include "common/schema/json/document/parser.h"
#include "common/schema/json/document/printer.h"
#include "common/schema/limits.h"

namespace weir::schema::avro {
namespace {

// From here on, JavaScript and Go write a whole number with an exponent.
constexpr int kPlainDigitsMax = 21;

Checked<JsonDocument> ReadDocument(std::string_view text, json::ParseOptions options) {
  auto arena = std::make_unique<std::pmr::monotonic_buffer_resource>();
  auto* copy = static_cast<char*>(arena->allocate(text.size() + 1, 1));
  options.depth_max = kSchemaJsonDepthMax;
  options.rejects_lone_surrogates = true;
  const auto root = json::ParseDocument({copy, text.copy(copy, text.size())}, options, *arena,
                                        *std::pmr::new_delete_resource());
  if (!root) return std::unexpected(root.error());
  return JsonDocument{std::move(arena), *root};
}

const JsonValue* FindNumberBeyondDouble(const JsonValue& value) {
  if (value.is_number() && !value.is_plain_integer() && !ParseNumber<double>(value.text()))
    return &value;
  for (const JsonValue& child : value.children()) {
    if (const JsonValue* number = FindNumberBeyondDouble(child)) return number;
  }
  return nullptr;
}

// It is 0 unless `text` starts with a complete comment.
size_t CommentLength(std::string_view text) {
  if (text.starts_with("//")) return std::min(text.find_first_of("\r\n"), text.size());
  if (!text.starts_with("/*")) return 0;
  const size_t end = text.find("*/", 2);
  return end == text.npos ? 0 : end + 2;
}

// Comments become spaces, so that errors keep their line and column.
std::string WithoutComments(std::string_view text) {
  std::string result(text);
  bool is_in_string = false;
  for (size_t at = 0; at < result.size(); ++at) {
    if (result[at] == '"') is_in_string = !is_in_string;
    if (is_in_string && result[at] == '\\') ++at;
    if (is_in_string || result[at] != '/') continue;
    const size_t length = CommentLength(text.substr(at));
    if (length == 0) break;
    const auto comment = result.begin() + at;
    std::replace_if(comment, comment + length, [](char c) { return c != '\n'; }, ' ');
  }
  return result;
}

template <class... Format>
std::string CharsOf(double value, Format... format) {
  std::array<char, 32> buffer;
  return {buffer.data(), std::to_chars(buffer.begin(), buffer.end(), value, format...).ptr};
}

}  // namespace

Checked<JsonDocument> ParseSchemaJson(std::string_view text) {
  auto document = ReadDocument(WithoutComments(text), {});
  if (const JsonValue* number = document ? FindNumberBeyondDouble(document->root) : nullptr) {
    return Reject("", Describe(*number) + " is beyond the range of a double");
  }
  return document;
}

Checked<JsonDocument> ParseDatumJson(std::string_view text) {
  return ReadDocument(text, {.values_max = kEncodedValuesMax, .keeps_members = true});
}

JsonDocument ParsePrintedJson(std::string_view text, bool keeps_order) {
  Checked<JsonDocument> document = ReadDocument(text, {.keeps_members = keeps_order});
  CHECK(document.has_value()) << document.error().ToString();
  return *std::move(document);
}

JsonValue ObjectOf(std::span<const JsonValue> members) {
  return {.data = members.data(),
          .size = static_cast<uint32_t>(members.size()),
          .kind = JsonValue::Kind::kObject};
}

std::string PrintJson(const JsonValue& value) {
  return json::Print(value, {.spell = JacksonNumberText});
}

std::string JacksonNumberText(const JsonValue& number) {
  if (number.is_plain_integer()) return std::string(number.text() == "-0" ? "0" : number.text());
  return JavaDoubleText(ParseNumber<double>(number.text()).value_or(0));
}

std::string NormalNumberText(const JsonValue& number) {
  const std::string text = JacksonNumberText(number);
  const json::Decimal exact(text);
  const bool is_whole = exact.is_integer() && text != "-0.0";
  return is_whole && exact.integer_digits() <= kPlainDigitsMax ? exact.UnscaledText(0) : text;
}

std::string JavaDoubleText(double value) {
  if (value == 0 || (std::abs(value) >= 1e-3 && std::abs(value) < 1e7)) {
    const std::string text = CharsOf(value, std::chars_format::fixed);
    return text.contains('.') ? text : text + ".0";
  }
  std::string text = CharsOf(value, std::chars_format::scientific);
  if (!text.contains('.')) text = CharsOf(value, std::chars_format::scientific, 1);
  const size_t e = text.find('e');
  const std::string exponent = text.substr(text.find_first_not_of('0', e + 2));
  return text.substr(0, e) + (text[e + 1] == '-' ? "E-" : "E") + exponent;
}

std::string Describe(const JsonValue& value) {
  if (value.is_object()) return "an object";
  if (value.is_array()) return "an array";
  if (value.is_string()) return "the string " + Quoted(value.text());
  return value.is_number() ? "the number " + Excerpt(value.text(), kExcerptBytes)
                           : json::Print(value);
}

}  // namespace weir::schema::avro
