// SPDX-License-Identifier: Apache-2.0
#include "storage/features/search/core/decimal.h"

#include <algorithm>
#include <charconv>
#include <tuple>

namespace weir::search {
namespace {

std::string_view TakeDigits(std::string_view& text) {
  const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
  text.remove_prefix(digits.size());
  return digits;
}

bool TakeOneOf(std::string_view& text, std::string_view characters) {
  if (text.empty() || !characters.contains(text.front())) return false;
  text.remove_prefix(1);
  return true;
}

int TakeSign(std::string_view& text) {
  const int sign = text.starts_with('-') ? -1 : 1;
  TakeOneOf(text, "+-");
  return sign;
}

std::optional<int64_t> TakeExponent(std::string_view& text) {
  if (!TakeOneOf(text, "eE")) return 0;
  const int64_t sign = TakeSign(text);
  const std::string_view digits = TakeDigits(text);
  if (digits.empty()) return std::nullopt;
  // Larger ones count as this one, which leaves room to add the number's length.
  constexpr int64_t kExponentMax = int64_t{1} << 62;
  int64_t exponent = kExponentMax;
  std::from_chars(digits.begin(), digits.end(), exponent);
  return sign * std::min(exponent, kExponentMax);
}

}  // namespace

std::optional<Decimal> Decimal::Parse(std::string_view text) {
  const int sign = TakeSign(text);
  const std::string_view whole = TakeDigits(text);
  const std::string_view fraction = TakeOneOf(text, ".") ? TakeDigits(text) : "";
  const std::optional<int64_t> exponent = TakeExponent(text);
  if ((whole.empty() && fraction.empty()) || !exponent || !text.empty()) return std::nullopt;

  Decimal number;
  const std::string digits = std::string(whole).append(fraction);
  const size_t first = digits.find_first_not_of('0');
  if (first == std::string::npos) return number;
  number.sign_ = sign;
  number.exponent_ = *exponent + std::ssize(whole) - static_cast<int64_t>(first);
  number.digits_ = digits.substr(first, digits.find_last_not_of('0') + 1 - first);
  return number;
}

std::strong_ordering Decimal::operator<=>(const Decimal& other) const {
  if (sign_ != other.sign_) return sign_ <=> other.sign_;
  const auto magnitude = std::tie(exponent_, digits_) <=> std::tie(other.exponent_, other.digits_);
  return sign_ < 0 ? 0 <=> magnitude : magnitude;
}

}  // namespace weir::search
