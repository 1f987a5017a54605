// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/payload/scalar_text.h"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <limits>

#include "common/base/strings.h"

namespace weir::schema::protobuf {
namespace {

template <class T, class... Notation>
void AppendDigits(T value, std::string& out, Notation... notation) {
  std::array<char, 64> digits;
  out.append(digits.data(), std::to_chars(digits.begin(), digits.end(), value, notation...).ptr);
}

template <class T>
void AppendShortest(T value, std::string& out) {
  const bool is_ordinary = value == 0 || (std::abs(value) >= 1e-6 && std::abs(value) < 1e15);
  AppendDigits(value, out, is_ordinary ? std::chars_format::fixed : std::chars_format::scientific);
}

int64_t FromZigZag(uint64_t bits) { return static_cast<int64_t>((bits >> 1) ^ -(bits & 1)); }
uint64_t ToZigZag(uint64_t bits) { return (bits << 1) ^ -(bits >> 63); }

template <class T>
std::optional<T> ParseWhole(std::string_view text) {
  T value{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

// For a long double, libstdc++ 12 may read on to a NUL, so it gets a copy that has one.
std::optional<long double> ParseWide(std::string_view text) {
  return ParseWhole<long double>(std::string(text));
}

// JSON may also spell an integer as 1.0 or 1e3. A long double holds each of them exactly.
template <class T>
std::optional<uint64_t> ParseInteger(std::string_view text) {
  if (const std::optional<T> plain = ParseWhole<T>(text)) return *plain;
  const std::optional<long double> value = ParseWide(text);
  if (!value || *value != std::trunc(*value) || *value < std::numeric_limits<T>::min() ||
      *value > std::numeric_limits<T>::max()) {
    return std::nullopt;
  }
  return static_cast<T>(*value);
}

template <class T, class Bits>
std::optional<uint64_t> ParseFloating(std::string_view text) {
  using Limits = std::numeric_limits<T>;
  if (text == "NaN") return std::bit_cast<Bits>(Limits::quiet_NaN());
  if (text == "Infinity") return std::bit_cast<Bits>(Limits::infinity());
  if (text == "-Infinity") return std::bit_cast<Bits>(-Limits::infinity());
  const std::optional<T> value = ParseWhole<T>(text);
  if (value && std::isfinite(*value)) return std::bit_cast<Bits>(*value);
  // What is too small for the type is rounded to zero, and what is too large is an error.
  const std::optional<long double> wide = ParseWide(text);
  if (wide && std::abs(*wide) < 1) return std::bit_cast<Bits>(static_cast<T>(*wide));
  return std::nullopt;
}

std::optional<uint64_t> AsZigZag(std::optional<uint64_t> bits) {
  return bits ? std::optional(ToZigZag(*bits)) : std::nullopt;
}

}  // namespace

void AppendInteger(FieldType type, uint64_t bits, std::string& out) {
  switch (type) {
    using enum FieldType;
    case kBool:
      out += bits != 0 ? "true" : "false";
      return;
    case kUint64:
    case kFixed64:
      return AppendDigits(bits, out);
    case kUint32:
    case kFixed32:
      return AppendDigits<uint64_t>(static_cast<uint32_t>(bits), out);
    case kInt64:
    case kSfixed64:
      return AppendDigits(static_cast<int64_t>(bits), out);
    case kSint64:
      return AppendDigits(FromZigZag(bits), out);
    case kSint32:
      return AppendDigits(FromZigZag(static_cast<uint32_t>(bits)), out);
    default:
      return AppendDigits<int64_t>(static_cast<int32_t>(bits), out);
  }
}

double FloatingValue(FieldType type, uint64_t bits) {
  return type == FieldType::kFloat ? std::bit_cast<float>(static_cast<uint32_t>(bits))
                                   : std::bit_cast<double>(bits);
}

void AppendFloating(FieldType type, uint64_t bits, std::string& out) {
  const double value = FloatingValue(type, bits);
  if (type == FieldType::kFloat) return AppendShortest(static_cast<float>(value), out);
  AppendShortest(value, out);
}

std::optional<uint64_t> ParseNumber(FieldType type, std::string_view text) {
  switch (type) {
    using enum FieldType;
    case kDouble:
      return ParseFloating<double, uint64_t>(text);
    case kFloat:
      return ParseFloating<float, uint32_t>(text);
    case kBool:
      if (text != "true" && text != "false") return std::nullopt;
      return text == "true" ? 1 : 0;
    case kUint64:
    case kFixed64:
      return ParseInteger<uint64_t>(text);
    case kUint32:
    case kFixed32:
      return ParseInteger<uint32_t>(text);
    case kInt64:
    case kSfixed64:
      return ParseInteger<int64_t>(text);
    case kSint64:
      return AsZigZag(ParseInteger<int64_t>(text));
    case kSint32:
      return AsZigZag(ParseInteger<int32_t>(text));
    default:
      return ParseInteger<int32_t>(text);
  }
}

std::optional<std::string> ParseBase64(std::string_view text) {
  std::string standard(text);
  std::ranges::replace(standard, '-', '+');
  std::ranges::replace(standard, '_', '/');
  standard.append((4 - text.size() % 4) % 4, '=');
  return DecodeBase64(standard);
}

}  // namespace weir::schema::protobuf
