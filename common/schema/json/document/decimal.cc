// SPDX-License-Identifier: Apache-2.0
#include "common/schema/json/document/decimal.h"

#include <algorithm>
#include <charconv>
#include <limits>

namespace weir::schema::json {
namespace {

using Uint128 = unsigned __int128;

// JavaScript prints numbers between these magnitudes without an exponent.
constexpr int64_t kPlainMagnitudeMin = -5;
constexpr int64_t kPlainMagnitudeMax = 21;

int64_t WrittenExponent(std::string_view suffix) {
  if (suffix.empty()) return 0;
  suffix.remove_prefix(suffix[1] == '+' ? 2 : 1);
  int64_t exponent = 0;
  std::from_chars(suffix.data(), suffix.data() + suffix.size(), exponent);
  return exponent;
}

template <class Integer>
Integer IntegerOfDigits(std::string_view digits) {
  Integer integer = 0;
  for (const char digit : digits) {
    if (digit != '.') integer = integer * 10 + (digit - '0');
  }
  return integer;
}

}  // namespace

size_t ExponentStart(std::string_view number) {
  size_t at = 0;
  while (at < number.size() && number[at] != 'e' && number[at] != 'E') ++at;
  return at;
}

Decimal::Decimal(std::string_view text) : is_negative_(text.starts_with('-')) {
  const std::string_view mantissa = text.substr(0, ExponentStart(text));
  const auto size = static_cast<int64_t>(mantissa.size());
  int64_t point = size;
  int64_t first = -1;
  int64_t last = -1;
  for (int64_t at = 0; at < size; ++at) {
    if (mantissa[at] == '.') point = at;
    if (mantissa[at] < '1') continue;
    if (first < 0) first = at;
    last = at;
  }
  if (first < 0) return;
  digits_ = mantissa.substr(first, last - first + 1);
  digit_count_ = last - first + (first < point && point < last ? 0 : 1);
  exponent_ = WrittenExponent(text.substr(size)) + point - last - (last < point ? 1 : 0);
}

bool Decimal::IsMultipleOf(const Decimal& divisor) const {
  if (digit_count_ == 0) return true;
  // The digits do not end in zero, so no power of ten divides them.
  if (exponent_ < divisor.exponent_) return false;
  const auto modulus = IntegerOfDigits<Uint128>(divisor.digits_);
  Uint128 remainder = 0;
  for (const char digit : digits_) {
    if (digit != '.') remainder = (remainder * 10 + (digit - '0')) % modulus;
  }
  // Each zero supplies a factor 2 and a factor 5, and a digit of the divisor has fewer than four.
  int64_t zeros = std::min(exponent_ - divisor.exponent_, 4 * divisor.digit_count_);
  for (; zeros > 0 && remainder != 0; --zeros) remainder = remainder * 10 % modulus;
  return remainder == 0;
}

uint64_t Decimal::ToCount() const {
  using Limits = std::numeric_limits<uint64_t>;
  if (magnitude() > Limits::digits10) return Limits::max();
  auto count = IntegerOfDigits<uint64_t>(digits_);
  for (int64_t zeros = 0; zeros < exponent_; ++zeros) count *= 10;
  return count;
}

std::string Decimal::ToString() const {
  if (digit_count_ == 0) return "0";
  std::string text(digits_);
  std::erase(text, '.');
  if (magnitude() < kPlainMagnitudeMin || magnitude() > kPlainMagnitudeMax) {
    if (digit_count_ > 1) text.insert(1, ".");
    text += "e" + std::to_string(magnitude() - 1);
  } else if (exponent_ >= 0) {
    text.append(exponent_, '0');
  } else if (magnitude() > 0) {
    text.insert(magnitude(), ".");
  } else {
    text = "0." + std::string(-magnitude(), '0') + text;
  }
  return is_negative_ ? "-" + text : text;
}

std::string Decimal::UnscaledText(int scale) const {
  if (digit_count_ == 0) return "0";
  std::string text(digits_);
  std::erase(text, '.');
  return (is_negative_ ? "-" : "") + text + std::string(exponent_ + scale, '0');
}

uint64_t Decimal::Hash() const {
  const auto scale = static_cast<uint64_t>(exponent_ * 3 + sign());
  return IntegerOfDigits<uint64_t>(digits_) + scale * 0x9E3779B97F4A7C15;
}

std::strong_ordering Decimal::operator<=>(const Decimal& other) const {
  if (sign() != other.sign()) return sign() <=> other.sign();
  return is_negative_ ? other.CompareAbsolute(*this) : CompareAbsolute(other);
}

std::strong_ordering Decimal::CompareAbsolute(const Decimal& other) const {
  if (magnitude() != other.magnitude()) return magnitude() <=> other.magnitude();
  for (size_t ours = 0, theirs = 0; ours < digits_.size() && theirs < other.digits_.size();
       ++ours, ++theirs) {
    if (digits_[ours] == '.') ++ours;
    if (other.digits_[theirs] == '.') ++theirs;
    if (digits_[ours] != other.digits_[theirs]) return digits_[ours] <=> other.digits_[theirs];
  }
  return digit_count_ <=> other.digit_count_;
}

}  // namespace weir::schema::json
