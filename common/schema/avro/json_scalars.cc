// SPDX-License-Identifier: Apache-2.0
#include "common/schema/avro/json_scalars.h"

#include <array>
#include <charconv>
#include <cmath>
#include <limits>

namespace weir::schema::avro {
namespace {

template <class T>
void AppendShortest(T value, std::string& out) {
  if (!std::isfinite(value)) {
    out += std::isnan(value) ? "\"NaN\"" : value > 0 ? "\"Infinity\"" : "\"-Infinity\"";
    return;
  }
  // Fixed notation would show more digits of a large number than its type holds.
  constexpr T kFixedMax = uint64_t{1} << std::numeric_limits<T>::digits;
  const bool is_fixed = value == 0 || (std::abs(value) >= T(1e-6) && std::abs(value) < kFixedMax);
  const auto format = is_fixed ? std::chars_format::fixed : std::chars_format::scientific;
  std::array<char, 32> buffer;
  const std::string_view text(buffer.data(),
                              std::to_chars(buffer.begin(), buffer.end(), value, format).ptr);
  out += text;
  if (is_fixed && !text.contains('.')) out += ".0";
}

}  // namespace

void AppendEscapedBytes(std::string_view bytes, std::string& out) {
  for (const uint8_t byte : bytes) {
    if (NeedsJsonEscape(byte)) {
      AppendJsonEscape(byte, out);
    } else if (byte < 0x80) {
      out.push_back(static_cast<char>(byte));
    } else {
      out.push_back(static_cast<char>(0xC0 | byte >> 6));
      out.push_back(static_cast<char>(0x80 | (byte & 0x3F)));
    }
  }
}

std::optional<std::string> BytesOfString(std::string_view text) {
  std::string bytes;
  while (!text.empty()) {
    const std::optional<char32_t> code = TakeCodePoint(text);
    if (!code || *code > 0xFF) return std::nullopt;
    bytes.push_back(static_cast<char>(*code));
  }
  return bytes;
}

void AppendFloating(float value, std::string& out) { AppendShortest(value, out); }

void AppendFloating(double value, std::string& out) { AppendShortest(value, out); }

std::optional<double> NonFiniteValue(std::string_view word) {
  using Limits = std::numeric_limits<double>;
  if (word == "NaN") return Limits::quiet_NaN();
  if (word == "Infinity") return Limits::infinity();
  if (word == "-Infinity") return -Limits::infinity();
  return std::nullopt;
}

}  // namespace weir::schema::avro
