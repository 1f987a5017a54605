// SPDX-License-Identifier: Apache-2.0
#include "common/flags/values.h"

#include <cctype>

#include "common/base/strings.h"

namespace weir::flags {
namespace {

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
  value = Trimmed(value);
  const bool opens = value.starts_with('"') || value.starts_with('\'');
  if (opens && value.find(value.front(), 1) == value.size() - 1) {
    value = Trimmed(value.substr(1, value.size() - 2));
  }
  return std::string(value);
}

std::vector<std::string> SplitAtCommas(std::string_view value) {
  const std::vector<std::string_view> parts = SplitAt(value, ',');
  if (parts.empty()) return {""};
  return {parts.begin(), parts.end()};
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
