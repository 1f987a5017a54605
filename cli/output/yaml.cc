// SPDX-License-Identifier: Apache-2.0
#include "cli/output/yaml.h"

#include <yaml-cpp/emitter.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <string_view>

namespace weir::cli {
namespace {

// The library quotes what would break the syntax, and not what would be read as another type: a
// number, a date, or one of these words.
bool StaysTextUnquoted(std::string text) {
  constexpr std::array<std::string_view, 9> kWords = {"y",   "n",    "yes",   "no",  "on",
                                                      "off", "true", "false", "null"};
  for (char& c : text) {
    if (c < ' ' || c > '~') return false;
    c = static_cast<char>(std::tolower(c));
  }
  return !text.empty() && std::isalpha(text.front()) != 0 && std::ranges::count(kWords, text) == 0;
}

void EmitText(YAML::Emitter& out, const std::string& text) {
  if (!StaysTextUnquoted(text)) out << YAML::DoubleQuoted;
  out << text;
}

// To YAML 1.1, 1e-05 is text.
std::string NumberOf(const Json& value) {
  std::string text = value.dump();
  if (text.contains('e') && !text.contains('.')) text.insert(text.find('e'), ".0");
  return text;
}

void Emit(YAML::Emitter& out, const Json& value) {
  if (value.is_object()) {
    out << (value.empty() ? YAML::Flow : YAML::Block) << YAML::BeginMap;
    for (const auto& [key, member] : value.items()) {
      EmitText(out, key);
      Emit(out, member);
    }
    out << YAML::EndMap;
  } else if (value.is_array()) {
    const bool is_short = std::all_of(value.begin(), value.end(), std::mem_fn(&Json::is_number));
    out << (is_short ? YAML::Flow : YAML::Block) << YAML::BeginSeq;
    for (const Json& each : value) Emit(out, each);
    out << YAML::EndSeq;
  } else if (value.is_string()) {
    EmitText(out, value.get<std::string>());
  } else if (value.is_number()) {
    out << NumberOf(value);
  } else if (value.is_boolean()) {
    out << value.get<bool>();
  } else {
    out << YAML::Null;
  }
}

}  // namespace

std::string YamlOf(const Json& value) {
  YAML::Emitter out;
  out.SetOutputCharset(YAML::EscapeNonAscii);
  out.SetNullFormat(YAML::LowerNull);
  Emit(out, value);
  return out.c_str();
}

}  // namespace weir::cli
