// SPDX-License-Identifier: Apache-2.0
#include "common/flags/values.h"

#include <cctype>
#include <cstddef>

#include "common/base/strings.h"

namespace weir::flags {
namespace {

std::string_view WithoutWhitespace(std::string_view text) {
  constexpr std::string_view kWhitespace = " \t\r\n";
  const size_t first = text.find_first_not_of(kWhitespace);
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(kWhitespace) + 1 - first);
}

std::string Escaped(char c) {
  const auto byte = static_cast<unsigned char>(c);
  if (c == '\r') return "\\r";
  if (c == '\n') return "\\n";
  if (c == '\t') return "\\t";
  if (std::iscntrl(byte) == 0) return {c};
  return "\\x" + LowerHex({&c, 1});
}

}  // namespace

std::string Unquoted(std::string_view value) {
  value = WithoutWhitespace(value);
  const bool opens = value.starts_with('"') || value.starts_with('\'');
  if (opens && value.find(value.front(), 1) == value.size() - 1) {
    value = WithoutWhitespace(value.substr(1, value.size() - 2));
  }
  return std::string(value);
}

std::vector<std::string> SplitAtCommas(std::string_view value) {
  std::vector<std::string> parts(1);
  for (const char c : value) {
    if (c == ',') {
      parts.emplace_back();
    } else {
      parts.back() += c;
    }
  }
  return parts;
}

std::vector<std::string> ItemsOf(std::string_view value) {
  std::string list = Unquoted(value);
  if (list.starts_with('[') && list.ends_with(']')) list = list.substr(1, list.size() - 2);
  std::vector<std::string> items = SplitAtCommas(list);
  for (std::string& item : items) item = Unquoted(item);
  return items;
}

std::string Printable(std::string_view value) {
  std::string text = "'";
  for (const char c : value) text += Escaped(c);
  return text + "'";
}

}  // namespace weir::flags
