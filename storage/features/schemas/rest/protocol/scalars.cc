// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/rest/protocol/scalars.h"

#include <charconv>

#include "common/base/strings.h"

namespace weir::registry::rest {

using google::protobuf::EnumDescriptor;

std::optional<int32_t> ParseInteger(std::string_view text) {
  int32_t number = 0;
  const auto [stop, error] = std::from_chars(text.begin(), text.end(), number);
  return error == std::errc() && stop == text.end() ? std::optional(number) : std::nullopt;
}

std::optional<bool> ParseBoolean(std::string_view text) {
  const std::string word = LowerCase(text);
  return word == "true" || word == "false" ? std::optional(word == "true") : std::nullopt;
}

std::string_view EnumName(const EnumDescriptor& type, int number) {
  const auto* value = type.FindValueByNumber(number);
  // A newer node may have stored a value that this one does not know.
  if (value == nullptr) return "UNKNOWN";
  const std::string_view name = value->name();
  return name.substr(name.find('_') + 1);
}

std::optional<int> ParseEnum(const EnumDescriptor& type, std::string_view name) {
  const std::string wanted = LowerCase(name);
  for (int i = 1; i < type.value_count(); ++i) {
    const int number = type.value(i)->number();
    if (LowerCase(EnumName(type, number)) == wanted) return number;
  }
  return std::nullopt;
}

std::string EnumNames(const EnumDescriptor& type) {
  std::string names;
  for (int i = 1; i < type.value_count(); ++i) {
    names.append(i > 1 ? ", " : "").append(EnumName(type, type.value(i)->number()));
  }
  return names;
}

}  // namespace weir::registry::rest
