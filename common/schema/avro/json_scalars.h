// SPDX-License-Identifier: Apache-2.0
// Strings, bytes and floating-point numbers as JSON text. As in Avro's own JSON encoding, bytes are
// a string with one character from U+0000 to U+00FF for each byte. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/text/json_string.h"
#include "common/text/utf8.h"

namespace weir::schema::avro {

// As AppendJsonEscaped.
void AppendEscapedBytes(std::string_view bytes, std::string& out);
// The bytes that a string stands for, or nothing if it has a character above U+00FF.
std::optional<std::string> BytesOfString(std::string_view text);

// The shortest text that reads back exactly. It always has a fraction or an exponent, so it is not
// taken for an integer. What JSON has no number for is "NaN", "Infinity" or "-Infinity", in quotes.
void AppendFloating(float value, std::string& out);
void AppendFloating(double value, std::string& out);
// The value of one of those three words.
std::optional<double> NonFiniteValue(std::string_view word);

}  // namespace weir::schema::avro
