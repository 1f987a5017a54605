// SPDX-License-Identifier: Apache-2.0
#include "common/schema/avro/json_value.h"

#include <glog/logging.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <map>
#include <utility>

#include "common/base/excerpt.h"
#include "common/pattern/json_reader.h"
#include "common/schema/avro/decimal.h"
#include "common/schema/avro/json_scalars.h"
#include "common/schema/avro/limits.h"
#include "common/schema/avro/node.h"
#include "common/schema/limits.h"

namespace weir::schema::avro {
namespace {

using Token = pattern::JsonReader::Token;

constexpr size_t kAnyNumberOfValues = std::numeric_limits<size_t>::max();
// From here on, JavaScript and Go write a whole number with an exponent.
constexpr int kPlainDigitsMax = 21;

JsonValue::Type TypeOf(Token token) {
  using enum JsonValue::Type;
  switch (token) {
    case Token::kObject:
      return kObject;
    case Token::kArray:
      return kArray;
    case Token::kString:
      return kString;
    case Token::kNumber:
      return kNumber;
    case Token::kNull:
      return kNull;
    default:
      return kBoolean;
  }
}

std::string PositionIn(std::string_view text, size_t offset) {
  const std::string_view before = text.substr(0, offset);
  const size_t line_start = before.rfind('\n') + 1;
  return "line " + std::to_string(std::ranges::count(before, '\n') + 1) + ", column " +
         std::to_string(before.size() - line_start + 1);
}

Checked<JsonValue> ReadTree(std::string_view text, size_t values_max) {
  pattern::JsonReader reader(text);
  const auto here = [&] { return PositionIn(text, reader.offset()); };
  JsonValue document;
  // Only the innermost container grows, so these pointers stay valid.
  std::vector<JsonValue*> open = {&document};
  std::string name;
  std::string buffer;
  size_t values = 0;
  for (Token token = reader.Next(); token != Token::kEnd; token = reader.Next()) {
    if (token == Token::kError) return Reject(here(), "this is not valid JSON");
    if (token == Token::kClose) {
      open.pop_back();
      continue;
    }
    const bool is_container = token == Token::kObject || token == Token::kArray;
    const std::string_view contents = is_container ? "" : reader.Text(buffer);
    if (!IsUtf8(contents)) return Reject(here(), "this string is not Unicode", "save it as UTF-8");
    if (token == Token::kName) {
      name = contents;
      continue;
    }
    if (++values > values_max) {
      return OverLimit(here(), "JSON may have at most " + std::to_string(values_max) + " values");
    }
    open.back()->children.push_back(
        {TypeOf(token), std::exchange(name, {}), std::string(contents)});
    if (is_container) open.push_back(&open.back()->children.back());
    if (open.size() - 1 > kSchemaJsonDepthMax) {
      return OverLimit(here(), "JSON may be nested at most " + std::to_string(kSchemaJsonDepthMax) +
                                   " levels deep");
    }
  }
  return std::move(document.children.front());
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

// A repeated member keeps its first position, and takes its last value.
void MergeRepeatedMembers(JsonValue& object) {
  std::map<std::string, size_t> positions;
  std::vector<JsonValue>& members = object.children;
  for (size_t i = 0; i < members.size(); ++i) {
    const size_t position = positions.emplace(members[i].name, positions.size()).first->second;
    if (position != i) members[position] = std::move(members[i]);
  }
  members.resize(positions.size());
}

// Returns a number that a double cannot hold, if there is one.
const JsonValue* ReadAsJackson(JsonValue& value) {
  if (value.is_number() && !value.is_integer() && !ParseNumber<double>(value.text)) return &value;
  if (value.is_object()) MergeRepeatedMembers(value);
  for (JsonValue& child : value.children) {
    if (const JsonValue* number = ReadAsJackson(child)) return number;
  }
  return nullptr;
}

std::string JacksonNumberText(const JsonValue& number) {
  if (number.is_integer()) return number.text == "-0" ? "0" : number.text;
  return JavaDoubleText(*ParseNumber<double>(number.text));
}

void AppendJson(const JsonValue& value, std::string& out) {
  if (value.is_string()) return AppendJsonString(value.text, out);
  if (!value.is_array() && !value.is_object()) {
    out += value.is_number() ? JacksonNumberText(value) : value.text;
    return;
  }
  out += value.is_object() ? '{' : '[';
  for (const JsonValue& child : value.children) {
    if (&child != value.children.data()) out += ',';
    if (value.is_object()) {
      AppendJsonString(child.name, out);
      out += ':';
    }
    AppendJson(child, out);
  }
  out += value.is_object() ? '}' : ']';
}

template <class... Format>
std::string CharsOf(double value, Format... format) {
  std::array<char, 32> buffer;
  return {buffer.data(), std::to_chars(buffer.begin(), buffer.end(), value, format...).ptr};
}

}  // namespace

const JsonValue* JsonValue::Find(std::string_view member) const {
  if (!is_object()) return nullptr;
  for (const JsonValue& child : children) {
    if (child.name == member) return &child;
  }
  return nullptr;
}

std::optional<std::string_view> JsonValue::FindString(std::string_view member) const {
  const JsonValue* found = Find(member);
  if (found == nullptr || !found->is_string()) return std::nullopt;
  return found->text;
}

Checked<JsonValue> ParseSchemaJson(std::string_view text) {
  auto json = ReadTree(WithoutComments(pattern::WithoutByteOrderMark(text)), kAnyNumberOfValues);
  if (!json) return json;
  if (const JsonValue* number = ReadAsJackson(*json)) {
    return Reject("", Describe(*number) + " is beyond the range of a double");
  }
  return json;
}

Checked<JsonValue> ParseDatumJson(std::string_view text) {
  if (text.size() > kDecodedBytesMax) {
    return OverLimit("", "JSON may have at most " + std::to_string(kDecodedBytesMax) + " bytes");
  }
  return ReadTree(pattern::WithoutByteOrderMark(text), kEncodedValuesMax);
}

JsonValue ParsePrintedJson(std::string_view text) {
  Checked<JsonValue> json = ReadTree(text, kAnyNumberOfValues);
  CHECK(json.has_value()) << json.error().ToString();
  return *std::move(json);
}

std::string PrintJson(const JsonValue& value) {
  std::string out;
  AppendJson(value, out);
  return out;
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

void SortMembers(JsonValue& value) {
  if (value.is_object()) std::ranges::sort(value.children, {}, &JsonValue::name);
  for (JsonValue& child : value.children) SortMembers(child);
}

void DropZeroFractions(JsonValue& value) {
  for (JsonValue& child : value.children) DropZeroFractions(child);
  if (!value.is_number() || value.is_integer()) return;
  const std::string text = JacksonNumberText(value);
  const ExactNumber number = ExactNumber::Parse(text);
  const bool is_whole = number.fraction_digits() == 0 && text != "-0.0";
  if (is_whole && number.integer_digits() <= kPlainDigitsMax) value.text = number.UnscaledText(0);
}

std::string Describe(const JsonValue& value) {
  if (value.is_object()) return "an object";
  if (value.is_array()) return "an array";
  if (value.is_string()) return "the string " + Quoted(value.text);
  return value.is_number() ? "the number " + Excerpt(value.text, kExcerptBytes) : value.text;
}

}  // namespace weir::schema::avro
