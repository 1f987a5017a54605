// SPDX-License-Identifier: Apache-2.0
#include "common/pattern/json.h"

#include <glog/logging.h>
#include <simdjson.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <deque>
#include <limits>

#include "common/pattern/json_reader.h"
#include "common/text/utf8.h"

namespace weir::pattern {
namespace {

static_assert(std::numeric_limits<long double>::digits >= 64);

JsonValue ShallowCopy(simdjson::dom::element element) {
  using enum JsonValue::Kind;
  using Type = simdjson::dom::element_type;
  auto number = [](long double value) { return JsonValue{.kind = kNumber, .number = value}; };
  switch (element.type()) {
    case Type::ARRAY:
      return {.kind = kArray};
    case Type::OBJECT:
      return {.kind = kObject};
    case Type::STRING:
      return {.kind = kString, .text = element.get_string().value_unsafe()};
    case Type::INT64:
      return number(element.get_int64().value_unsafe());
    case Type::UINT64:
      return number(element.get_uint64().value_unsafe());
    case Type::DOUBLE:
      return number(element.get_double().value_unsafe());
    case Type::BOOL:
      return {.kind = element.get_bool().value_unsafe() ? kTrue : kFalse};
    default:
      return {.kind = kNull};
  }
}

// False if it nests too deeply, or if `values` would grow beyond `size_max`.
bool Flatten(simdjson::dom::element element, std::string_view name, int depth, size_t size_max,
             std::vector<JsonValue>& values) {
  const size_t at = values.size();
  if (at == size_max) return false;
  values.push_back(ShallowCopy(element));
  values[at].name = name;
  const JsonValue::Kind kind = values[at].kind;
  if (kind != JsonValue::Kind::kArray && kind != JsonValue::Kind::kObject) return true;
  if (depth == kJsonDepthMax) return false;
  if (kind == JsonValue::Kind::kArray) {
    const simdjson::dom::array array = element.get_array().value_unsafe();
    for (const simdjson::dom::element each : array) {
      if (!Flatten(each, {}, depth + 1, size_max, values)) return false;
    }
  } else {
    const simdjson::dom::object object = element.get_object().value_unsafe();
    for (const simdjson::dom::key_value_pair member : object) {
      if (!Flatten(member.value, member.key, depth + 1, size_max, values)) return false;
    }
  }
  values[at].descendants = static_cast<uint32_t>(values.size() - at - 1);
  return true;
}

template <class Integer>
bool ParseWhole(std::string_view text, Integer& integer) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), integer);
  return error == std::errc() && end == text.data() + text.size();
}

// It agrees with simdjson wherever that has a result.
long double NumberOf(std::string_view text) {
  if (int64_t integer = 0; ParseWhole(text, integer)) return integer;
  if (uint64_t integer = 0; ParseWhole(text, integer)) return integer;
  const std::string terminated(text);
  const double rounded = std::strtod(terminated.c_str(), nullptr);
  if (!std::isinf(rounded)) return rounded;
  // Infinity would be outside the ranges that have no bound.
  constexpr long double kLargest = std::numeric_limits<long double>::max();
  return std::clamp(std::strtold(terminated.c_str(), nullptr), -kLargest, kLargest);
}

// Builds the flat list from the tokens of a document whose syntax is right.
class ListBuilder {
 public:
  using Token = JsonReader::Token;

  ListBuilder(std::string_view document, const Names* wanted, std::deque<std::string>& texts,
              std::vector<JsonValue>& values)
      : reader_(document),
        wanted_(wanted),
        texts_(texts),
        values_(values),
        size_max_(values.size() + kJsonValuesMax) {}

  // False if it exceeds a limit.
  bool Build() { return AddValue(reader_.Next(), {}, 0); }

 private:
  bool AddValue(Token first, std::string_view name, int depth) {
    const size_t at = values_.size();
    if (at == size_max_) return false;
    values_.push_back(ValueOf(first));
    values_[at].name = name;
    if (first != Token::kObject && first != Token::kArray) return true;
    // No pattern has a path that long.
    if (depth == kJsonDepthMax) return wanted_ != nullptr && reader_.SkipValue(first);
    const bool fits = first == Token::kObject ? AddMembers(depth) : AddElements(depth);
    values_[at].descendants = static_cast<uint32_t>(values_.size() - at - 1);
    return fits;
  }

  bool AddMembers(int depth) {
    while (reader_.Next() == Token::kName) {
      if (!IsWanted(reader_.Text(buffer_))) {
        reader_.SkipValue(reader_.Next());
        continue;
      }
      const std::string_view name = KeptText();
      if (!AddValue(reader_.Next(), name, depth + 1)) return false;
    }
    return true;
  }

  // Patterns do not tell an array within an array from its elements, and their paths count only
  // objects.
  bool AddElements(int depth) {
    for (size_t open = 1; open > 0;) {
      const Token token = reader_.Next();
      if (token == Token::kClose) {
        --open;
      } else if (token == Token::kArray && wanted_ != nullptr) {
        ++open;
      } else if (!AddValue(token, {}, wanted_ == nullptr ? depth + 1 : depth)) {
        return false;
      }
    }
    return true;
  }

  bool IsWanted(std::string_view name) const {
    return wanted_ == nullptr || wanted_->contains(name) ||
           wanted_->contains(name.substr(0, name.find('.')));
  }

  JsonValue ValueOf(Token token) {
    using enum JsonValue::Kind;
    if (token == Token::kString) return {.kind = kString, .text = KeptText()};
    if (token == Token::kNumber) return {.kind = kNumber, .number = NumberOf(reader_.raw())};
    if (token == Token::kObject) return {.kind = kObject};
    if (token == Token::kArray) return {.kind = kArray};
    if (token == Token::kNull) return {.kind = kNull};
    return {.kind = token == Token::kTrue ? kTrue : kFalse};
  }

  std::string_view KeptText() {
    return reader_.raw().contains('\\') ? reader_.Text(texts_.emplace_back()) : reader_.raw();
  }

  JsonReader reader_;
  const Names* const wanted_;
  std::deque<std::string>& texts_;
  std::vector<JsonValue>& values_;
  const size_t size_max_;
  std::string buffer_;
};

bool ReadToEnd(JsonReader& reader) {
  return reader.SkipValue(reader.Next()) && reader.Next() == JsonReader::Token::kEnd;
}

}  // namespace

struct JsonParser::Buffers {
  simdjson::dom::parser parser;
  // simdjson reads past the end of its input.
  std::string padded;
  // Those of ParseAny that had escapes.
  std::deque<std::string> texts;
};

JsonParser::JsonParser() : buffers_(std::make_unique<Buffers>()) {}
JsonParser::~JsonParser() = default;

bool JsonParser::ParseCommon(std::string_view text, std::vector<JsonValue>& values) {
  text = WithoutByteOrderMark(text);
  if (text.size() > kJsonBytesMax) return false;
  buffers_->padded.assign(text).append(simdjson::SIMDJSON_PADDING, ' ');
  simdjson::dom::element root;
  const simdjson::error_code error =
      buffers_->parser.parse(buffers_->padded.data(), text.size(), /*realloc_if_needed=*/false)
          .get(root);
  // Calling the record invalid instead would make a route's output depend on the machine.
  CHECK_NE(error, simdjson::MEMALLOC);
  if (error != simdjson::SUCCESS) return false;
  const size_t before = values.size();
  if (Flatten(root, {}, 0, before + kJsonValuesMax, values)) return true;
  values.resize(before);
  return false;
}

JsonParser::Outcome JsonParser::ParseAny(std::string_view text, const Names* wanted,
                                         std::vector<JsonValue>& values) {
  text = WithoutByteOrderMark(text);
  JsonReader reader(text);
  if (!ReadToEnd(reader) || !simdjson::validate_utf8(text)) return Outcome::kNotJson;
  buffers_->texts.clear();
  const size_t before = values.size();
  if (ListBuilder(text, wanted, buffers_->texts, values).Build()) return Outcome::kParsed;
  values.resize(before);
  return Outcome::kTooLarge;
}

std::string DescribeJsonError(std::string_view text) {
  text = WithoutByteOrderMark(text);
  JsonReader reader(text);
  if (ReadToEnd(reader)) {
    return "it must be UTF-8, and nest at most " + std::to_string(kJsonDepthMax) +
           " levels deep. In patterns of version 1, integers must fit into 64 bits";
  }
  if (reader.offset() >= text.size()) return "it ends too early; close every quote and bracket";
  const std::string_view before = text.substr(0, reader.offset());
  const size_t line_start = before.rfind('\n') + 1;
  return "syntax error at line " + std::to_string(std::ranges::count(before, '\n') + 1) +
         ", column " + std::to_string(before.size() - line_start + 1) +
         "; check the commas, brackets and double quotes";
}

}  // namespace weir::pattern
