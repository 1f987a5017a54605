// SPDX-License-Identifier: Apache-2.0
#include "common/schema/schema_json.h"

#include <algorithm>
#include <string>
#include <vector>

#include "common/pattern/json_reader.h"
#include "common/schema/limits.h"
#include "common/text/utf8.h"

namespace weir::schema {
namespace {

std::string LineAndColumn(std::string_view text, size_t offset) {
  const std::string_view before = text.substr(0, offset);
  const size_t line_start = before.rfind('\n') + 1;
  return "line " + std::to_string(std::ranges::count(before, '\n') + 1) + ", column " +
         std::to_string(before.size() - line_start + 1);
}

// The library recurses to copy, compare and print, and searches an object's members one by one.
Checked<void> CheckJsonBounds(std::string_view text) {
  using enum pattern::JsonReader::Token;
  pattern::JsonReader reader(text);
  const auto here = [&] { return LineAndColumn(text, reader.offset()); };
  std::vector<size_t> members;
  for (auto token = reader.Next(); token != kEnd; token = reader.Next()) {
    if (token == kError) return Reject(here(), "this is not valid JSON");
    if (token == kClose) members.pop_back();
    if (token == kObject || token == kArray) members.push_back(0);
    if (members.size() > kSchemaJsonDepthMax) {
      return OverLimit(here(), "JSON may be nested at most " + std::to_string(kSchemaJsonDepthMax) +
                                   " levels deep");
    }
    if (token == kName && ++members.back() > kSchemaJsonMembersMax) {
      return OverLimit(here(), "a JSON object may have at most " +
                                   std::to_string(kSchemaJsonMembersMax) + " members");
    }
  }
  return {};
}

}  // namespace

Checked<Json> ParseJson(std::string_view text) {
  text = WithoutByteOrderMark(text);
  if (auto bounded = CheckJsonBounds(text); !bounded) return std::unexpected(bounded.error());
  Json json = Json::parse(text, /*cb=*/nullptr, /*allow_exceptions=*/false);
  if (json.is_discarded()) {
    return Reject("", "the JSON has a string that is not Unicode, or a number beyond a double",
                  "save it as UTF-8");
  }
  return json;
}

}  // namespace weir::schema
