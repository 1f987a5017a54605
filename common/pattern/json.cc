// SPDX-License-Identifier: Apache-2.0
#include "common/pattern/json.h"

#include <glog/logging.h>
#include <simdjson.h>

#include <algorithm>
#include <limits>
#include <nlohmann/json.hpp>
#include <optional>

namespace weir::pattern {
namespace {

static_assert(std::numeric_limits<long double>::digits >= 64);

std::string_view WithoutByteOrderMark(std::string_view text) {
  constexpr std::string_view kMark = "\xEF\xBB\xBF";
  return text.starts_with(kMark) ? text.substr(kMark.size()) : text;
}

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

// simdjson does not say where a syntax error is.
struct SyntaxErrorFinder : nlohmann::detail::json_sax_acceptor<nlohmann::json> {
  bool parse_error(size_t bytes_read, const std::string&, const nlohmann::json::exception&) {
    offset = bytes_read - 1;
    return false;
  }

  std::optional<size_t> offset;
};

}  // namespace

struct JsonParser::Buffers {
  simdjson::dom::parser parser;
  // simdjson reads past the end of its input.
  std::string padded;
};

JsonParser::JsonParser() : buffers_(std::make_unique<Buffers>()) {}
JsonParser::~JsonParser() = default;

bool JsonParser::Parse(std::string_view text, std::vector<JsonValue>& values) {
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

std::string DescribeJsonError(std::string_view text) {
  text = WithoutByteOrderMark(text);
  SyntaxErrorFinder finder;
  nlohmann::json::sax_parse(text.begin(), text.end(), &finder);
  if (!finder.offset) {
    return "it must nest at most " + std::to_string(kJsonDepthMax) +
           " levels deep, and its integers must fit into 64 bits";
  }
  if (*finder.offset >= text.size()) return "it ends too early; close every quote and bracket";
  const std::string_view before = text.substr(0, *finder.offset);
  const size_t line_start = before.rfind('\n') + 1;
  return "syntax error at line " + std::to_string(std::ranges::count(before, '\n') + 1) +
         ", column " + std::to_string(before.size() - line_start + 1) +
         "; check the commas, brackets and double quotes";
}

}  // namespace weir::pattern
