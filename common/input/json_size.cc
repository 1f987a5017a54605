// SPDX-License-Identifier: Apache-2.0
#include "common/input/json_size.h"

#include <string>
#include <vector>

#include "common/base/concat.h"

namespace weir::input {
namespace {

size_t ClosingQuote(std::string_view text, size_t opening) {
  size_t at = opening + 1;
  while (at < text.size() && text[at] != '"') at += text[at] == '\\' ? 2 : 1;
  return at;
}

std::unexpected<Error> Beyond(std::string_view what, size_t limit) {
  return Fail(Error::Kind::kInvalid, Concat(what, ": the limit is ", limit));
}

}  // namespace

Result<void> CheckJsonSize(std::string_view text, JsonLimits limits) {
  size_t values = 0;
  // It has an element for each open array or object.
  std::vector<size_t> members;
  for (size_t at = 0; at < text.size(); ++at) {
    const char each = text[at];
    const bool opens = each == '[' || each == '{';
    if (each == '"') at = ClosingQuote(text, at);
    if (opens) members.push_back(0);
    if (members.size() > limits.depth_max) return Beyond("is nested too deeply", limits.depth_max);
    if (members.empty()) continue;
    if ((opens || each == ',') && ++values > limits.values_max) {
      return Beyond("has too many JSON values", limits.values_max);
    }
    if (each == ':' && ++members.back() > limits.members_max) {
      return Beyond("has an object with too many members", limits.members_max);
    }
    if (each == ']' || each == '}') members.pop_back();
  }
  return {};
}

}  // namespace weir::input
