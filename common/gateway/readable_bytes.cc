// SPDX-License-Identifier: Apache-2.0
#include "common/gateway/readable_bytes.h"

#include <set>
#include <vector>

#include "common/base/strings.h"
#include "common/pattern/json_reader.h"

namespace weir::gateway {
namespace {

using Token = pattern::JsonReader::Token;

// The reader has just read the member's name, which ends at `name_end`.
Answer<std::string> Base64Member(pattern::JsonReader& reader, std::string_view json,
                                 std::string_view name, size_t name_end) {
  const Token first = reader.Next();
  if (first == Token::kNull && name.ends_with("_text")) return "null";
  std::string buffer;
  std::string_view bytes;
  if (name.ends_with("_json") && reader.SkipValue(first)) {
    const size_t start = json.find_first_not_of(": \t\r\n", name_end);
    bytes = json.substr(start, reader.offset() - start);
  } else if (first == Token::kString) {
    bytes = reader.Text(buffer);
  } else {
    return Refuse(ErrorCode::kInvalidRequest,
                  "the field \"" + std::string(name) + "\" must be a string");
  }
  return '"' + EncodeBase64(bytes) + '"';
}

}  // namespace

bool HasReadableBytes(const google::protobuf::Descriptor& type) {
  const auto* value = type.FindFieldByName("value");
  return value != nullptr && value->type() == google::protobuf::FieldDescriptor::TYPE_BYTES;
}

Answer<std::string> EncodeReadableBytes(std::string_view json) {
  pattern::JsonReader reader(json);
  std::string encoded;
  size_t copied = 0;
  std::vector<std::set<std::string>> given;
  for (Token token = reader.Next(); token < Token::kEnd; token = reader.Next()) {
    if (token == Token::kObject || token == Token::kArray) given.emplace_back();
    if (token == Token::kClose) given.pop_back();
    if (token != Token::kName) continue;
    const std::string_view name = reader.raw();
    const bool is_readable = name.ends_with("_text") || name.ends_with("_json");
    const std::string field(is_readable ? name.substr(0, name.rfind('_')) : name);
    if (field != "key" && field != "value") continue;
    if (!given.back().insert(field).second)
      return Refuse(ErrorCode::kInvalidRequest,
                    "give the " + field + " only once: in base64, as text or as JSON");
    if (!is_readable) continue;
    const auto at = static_cast<size_t>(name.data() - json.data());
    const auto value = Base64Member(reader, json, name, at + name.size() + 1);
    if (!value) return value;
    encoded.append(json.substr(copied, at - copied)).append(field).append("\":").append(*value);
    copied = reader.offset();
  }
  return encoded.append(json.substr(copied));
}

}  // namespace weir::gateway
