// SPDX-License-Identifier: Apache-2.0
#include "common/schema/avro/decimal.h"

#include <algorithm>
#include <array>
#include <span>

#include "common/schema/avro/limits.h"

namespace weir::schema::avro {
namespace {

constexpr uint32_t kLimbBase = 1'000'000'000;
constexpr int kLimbDigits = 9;
// A byte holds between 2.4 and 2.41 decimal digits.
constexpr size_t BytesForDigits(size_t digits) { return digits * 10 / 24 + 1; }
constexpr size_t DigitsForBytes(size_t bytes) { return bytes * 241 / 100 + 1; }

bool IsNegative(std::string_view unscaled) {
  return !unscaled.empty() && (unscaled[0] & 0x80) != 0;
}

std::string_view WithoutSignExtension(std::string_view unscaled) {
  const char sign = IsNegative(unscaled) ? '\xFF' : '\0';
  while (unscaled.size() > 1 && unscaled[0] == sign && ((unscaled[1] ^ sign) & 0x80) == 0) {
    unscaled.remove_prefix(1);
  }
  return unscaled;
}

// The absolute value of an unscaled integer, in base one billion.
class Magnitude {
 public:
  explicit Magnitude(std::string_view unscaled) {
    // The absolute value of a negative number is its complement plus one.
    const uint8_t complement = IsNegative(unscaled) ? 0xFF : 0;
    for (const uint8_t byte : unscaled) MultiplyAndAdd(256, byte ^ complement);
    if (complement != 0) MultiplyAndAdd(1, 1);
  }

  int digits() const {
    if (size_ == 0) return 0;
    int count = (size_ - 1) * kLimbDigits;
    for (uint32_t top = limbs_[size_ - 1]; top > 0; top /= 10) ++count;
    return count;
  }

  // Appends the lowest `count` digits, with zeros in front if there are fewer.
  void AppendDigits(int count, std::string& out) const {
    out.append(count, '0');
    uint32_t limb = 0;
    for (int i = 0; i < count && i < size_ * kLimbDigits; ++i, limb /= 10) {
      if (i % kLimbDigits == 0) limb = limbs_[i / kLimbDigits];
      out[out.size() - 1 - i] = static_cast<char>('0' + limb % 10);
    }
  }

 private:
  void MultiplyAndAdd(uint64_t factor, uint64_t carry) {
    for (uint32_t& limb : std::span(limbs_).first(size_)) {
      carry += limb * factor;
      limb = carry % kLimbBase;
      carry /= kLimbBase;
    }
    if (carry > 0) limbs_[size_++] = carry;
  }

  // The least significant comes first.
  std::array<uint32_t, DigitsForBytes(BytesForDigits(kDecimalDigitsMax)) / kLimbDigits + 1> limbs_;
  int size_ = 0;
};

}  // namespace

bool FitsPrecision(std::string_view unscaled, int precision) {
  unscaled = WithoutSignExtension(unscaled);
  if (DigitsForBytes(unscaled.size()) <= static_cast<size_t>(precision)) return true;
  return unscaled.size() <= BytesForDigits(precision) && Magnitude(unscaled).digits() <= precision;
}

void AppendDecimal(std::string_view unscaled, int scale, std::string& out) {
  const Magnitude magnitude(WithoutSignExtension(unscaled));
  if (IsNegative(unscaled)) out.push_back('-');
  magnitude.AppendDigits(std::max(magnitude.digits(), scale + 1), out);
  if (scale > 0) out.insert(out.size() - scale, 1, '.');
}

std::string UnscaledBytes(std::string_view integer) {
  const bool is_negative = integer.starts_with('-');
  std::string bytes(BytesForDigits(integer.size()) + 1, '\0');
  for (const char digit : integer.substr(is_negative ? 1 : 0)) {
    // A negative carry borrows, which yields the two's complement directly.
    int carry = is_negative ? '0' - digit : digit - '0';
    for (auto byte = bytes.rbegin(); byte != bytes.rend(); ++byte, carry >>= 8) {
      carry += static_cast<uint8_t>(*byte) * 10;
      *byte = static_cast<char>(carry);
    }
  }
  return std::string(WithoutSignExtension(bytes));
}

}  // namespace weir::schema::avro
