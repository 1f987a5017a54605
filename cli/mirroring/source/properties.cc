// SPDX-License-Identifier: Apache-2.0
#include "cli/mirroring/source/properties.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <utility>

#include "common/base/strings.h"
#include "common/text/utf8.h"

namespace weir::cli {
namespace {

constexpr std::string_view kBlanks = " \t\f";
constexpr std::string_view kWhitespace = " \t\f\r\n";

void Skip(std::string_view& text, std::string_view characters) {
  text = TrimmedLeft(text, characters);
}

std::string_view TakeUntil(std::string_view& text, std::string_view characters) {
  const std::string_view taken = text.substr(0, text.find_first_of(characters));
  text.remove_prefix(taken.size());
  return taken;
}

bool Take(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

std::optional<uint32_t> TakeUtf16Unit(std::string_view& text) {
  if (text.size() < 4) return std::nullopt;
  uint32_t unit = 0;
  const char* end = text.data() + 4;
  if (std::from_chars(text.data(), end, unit, 16).ptr != end) return std::nullopt;
  text.remove_prefix(4);
  return unit;
}

// What follows "\u". A character beyond 16 bits is written as two surrogates.
std::optional<uint32_t> TakeUnicodeEscape(std::string_view& text) {
  const auto first = TakeUtf16Unit(text);
  if (!first || *first < 0xD800 || *first > 0xDFFF) return first;
  if (*first > 0xDBFF || !Take(text, "\\u")) return std::nullopt;
  const auto second = TakeUtf16Unit(text);
  if (!second || *second < 0xDC00 || *second > 0xDFFF) return std::nullopt;
  return 0x10000 + ((*first - 0xD800) << 10) + (*second - 0xDC00);
}

// What follows a backslash, in a text that is not empty.
char TakeEscaped(std::string_view& text) {
  const char letter = text.front();
  text.remove_prefix(1);
  const size_t index = std::string_view("tnrf").find(letter);
  return index == std::string_view::npos ? letter : "\t\n\r\f"[index];
}

// Reads up to one of `stops`, which include the backslash, across continued lines.
std::optional<std::string> TakeUnescaped(std::string_view& text, std::string_view stops) {
  std::string result(TakeUntil(text, stops));
  while (Take(text, "\\") && !text.empty()) {
    // Java does not continue a line with blanks after its backslash, but its writer meant that.
    std::string_view after_blanks = text;
    Skip(after_blanks, kBlanks);
    if (Take(after_blanks, "\n")) {
      text = after_blanks;
      Skip(text, kBlanks);
    } else if (Take(text, "u")) {
      const auto code = TakeUnicodeEscape(text);
      if (!code) return std::nullopt;
      AppendUtf8(*code, result);
    } else {
      result += TakeEscaped(text);
    }
    result += TakeUntil(text, stops);
  }
  return result;
}

std::optional<std::string> TakeJaasValue(std::string_view& text) {
  const bool is_double = Take(text, "\"");
  if (!is_double && !Take(text, "'")) return std::string(TakeUntil(text, " \t\f\r\n;"));
  const std::string_view stops = is_double ? "\"\\" : "'\\";
  std::string value(TakeUntil(text, stops));
  while (Take(text, "\\") && !text.empty()) {
    value += TakeEscaped(text);
    value += TakeUntil(text, stops);
  }
  if (!Take(text, stops.substr(0, 1))) return std::nullopt;
  return value;
}

}  // namespace

Result<Properties> ParseProperties(std::string_view text,
                                   std::span<const std::string_view> literal_keys) {
  std::string_view rest = text;
  Properties properties;
  for (Skip(rest, kWhitespace); !rest.empty(); Skip(rest, kWhitespace)) {
    if (rest.starts_with('#') || rest.starts_with('!')) {
      TakeUntil(rest, "\n");
      continue;
    }
    const auto key = TakeUnescaped(rest, "\\=: \t\f\n");
    Skip(rest, kBlanks);
    if (!Take(rest, "=")) Take(rest, ":");
    const bool is_literal = key && std::ranges::count(literal_keys, *key) > 0;
    const auto value = is_literal ? std::optional(std::string(TakeUntil(rest, "\n")))
                                  : TakeUnescaped(rest, "\\\n");
    if (!key || !value) {
      const auto line = std::count(text.data(), rest.data(), '\n') + 1;
      return Fail(Error::Kind::kInvalid,
                  "line " + std::to_string(line) +
                      " has a \\u without a character's four digits: write a backslash as \\\\");
    }
    properties[*key] = Trimmed(*value, kWhitespace);
  }
  return properties;
}

Result<JaasEntry> ParseJaas(std::string_view text) {
  const auto malformed = [] {
    return Fail(Error::Kind::kInvalid,
                "sasl.jaas.config is malformed: write MODULE required username=\"...\" "
                "password=\"...\"; and end each line but the last with a backslash");
  };
  Skip(text, kWhitespace);
  JaasEntry entry{.login_module = std::string(TakeUntil(text, kWhitespace))};
  Skip(text, kWhitespace);
  const auto take_flag = [&](std::string_view flag) { return Take(text, flag); };
  constexpr std::string_view kFlags[] = {"required", "requisite", "sufficient", "optional"};
  if (std::ranges::none_of(kFlags, take_flag)) return malformed();
  for (Skip(text, kWhitespace); !text.empty() && !text.starts_with(';'); Skip(text, kWhitespace)) {
    const std::string name(TakeUntil(text, "= \t\f\r\n"));
    Skip(text, kWhitespace);
    if (name.empty() || !Take(text, "=")) return malformed();
    Skip(text, kWhitespace);
    auto value = TakeJaasValue(text);
    if (!value) return malformed();
    entry.options[name] = *std::move(value);
  }
  return entry;
}

}  // namespace weir::cli
