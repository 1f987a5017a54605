// SPDX-License-Identifier: Apache-2.0
// A decimal number of any length, compared exactly. A double would round 64-bit identifiers.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace weir::search {

class Decimal {
 public:
  // JSON's syntax, and also a leading plus sign or leading zeros.
  static std::optional<Decimal> Parse(std::string_view text);

  bool operator==(const Decimal&) const = default;
  std::strong_ordering operator<=>(const Decimal& other) const;

 private:
  // The value is sign_ * 0.digits_ * 10^exponent_. The digits neither begin nor end with a zero.
  int sign_ = 0;
  int64_t exponent_ = 0;
  std::string digits_;
};

}  // namespace weir::search
