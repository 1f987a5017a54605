// SPDX-License-Identifier: Apache-2.0
// Reads and prints JSON as Avro Java does, through Jackson. Pure.
#pragma once

#include <charconv>
#include <memory>
#include <memory_resource>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "common/schema/json/document/value.h"
#include "common/schema/problem.h"

namespace weir::schema::avro {

using JsonValue = json::Value;

struct JsonDocument {
  std::unique_ptr<std::pmr::monotonic_buffer_resource> arena;
  JsonValue root;
};

// It skips comments. All numbers in the result are integers or within the range of a double.
Checked<JsonDocument> ParseSchemaJson(std::string_view text);
// Reads a value that is to be encoded. It keeps the order of members, and their repetitions.
Checked<JsonDocument> ParseDatumJson(std::string_view text);
// Reads what PrintJson has printed.
JsonDocument ParsePrintedJson(std::string_view text, bool keeps_order = false);

// It borrows `members`.
JsonValue ObjectOf(std::span<const JsonValue> members);

std::string PrintJson(const JsonValue& value);
std::string JacksonNumberText(const JsonValue& number);
// The same with whole numbers as integers, because JavaScript and Go send 1 where others send 1.0.
std::string NormalNumberText(const JsonValue& number);
// As Java's Double.toString prints a finite number.
std::string JavaDoubleText(double value);

// For messages, such as "null", "the number 7" or "an array".
std::string Describe(const JsonValue& value);

// Returns nothing unless all of `text` is a number within the range of T.
template <class T>
std::optional<T> ParseNumber(std::string_view text) {
  T value{};
  const auto [end, error] = std::from_chars(text.begin(), text.end(), value);
  if (error != std::errc() || end != text.end()) return std::nullopt;
  return value;
}

}  // namespace weir::schema::avro
