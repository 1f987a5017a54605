// SPDX-License-Identifier: Apache-2.0
// A JSON number as it was written, with no rounding: 0.07 is a multiple of 0.01, and integers of
// any length differ in their last digit. It borrows its text. Pure.
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

namespace weir::schema::json {

class Decimal {
 public:
  // `text` is a JSON number whose exponent has at most kExponentDigitsMax digits.
  explicit Decimal(std::string_view text);

  int sign() const { return digit_count_ == 0 ? 0 : is_negative_ ? -1 : 1; }
  bool is_integer() const { return exponent_ >= 0; }
  // From the first to the last digit that is not zero.
  int64_t digit_count() const { return digit_count_; }
  // How many digits it has before and after the point.
  int64_t integer_digits() const { return std::max<int64_t>(0, magnitude()); }
  int64_t fraction_digits() const { return std::max<int64_t>(0, -exponent_); }
  // The number times ten to the power of `scale`, which is at least fraction_digits.
  std::string UnscaledText(int scale) const;

  // `divisor` is not zero, and has at most kDivisorDigitsMax digits.
  bool IsMultipleOf(const Decimal& divisor) const;
  // Of an integer that is not negative. One of 20 digits or more gives the largest uint64_t.
  uint64_t ToCount() const;
  // Equal numbers have the same text and the same hash.
  std::string ToString() const;
  uint64_t Hash() const;

  std::strong_ordering operator<=>(const Decimal& other) const;
  bool operator==(const Decimal& other) const { return (*this <=> other) == 0; }

 private:
  // How many digits stand before the decimal point. It is negative below 0.1.
  int64_t magnitude() const { return digit_count_ + exponent_; }
  std::strong_ordering CompareAbsolute(const Decimal& other) const;

  // The significant digits, perhaps with the decimal point among them. Empty for zero.
  std::string_view digits_;
  int64_t digit_count_ = 0;
  // The power of ten of the last significant digit.
  int64_t exponent_ = 0;
  bool is_negative_ = false;
};

// The index of the "e" or "E" in a JSON number, or its size if it has none.
size_t ExponentStart(std::string_view number);

}  // namespace weir::schema::json
