// SPDX-License-Identifier: Apache-2.0
// Reads the fields of one record from contiguous bytes, with few instructions. Each method returns
// false for anything unusual, which the caller then reads again with the general code. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace weir::records {

class FieldCursor {
 public:
  // Reads the record's length. Only Field checks the record's end, so enough bytes must follow the
  // record for the reads that precede a check.
  [[gnu::always_inline]] bool Begin(std::string_view bytes) {
    if (std::ssize(bytes) < kOverrunBytes) return false;
    at_ = bytes.data();
    end_ = at_ + bytes.size() - kOverrunBytes;
    uint32_t length = 0;
    if (!Count(&length) || length > left()) return false;
    end_ = at_ + length;
    return true;
  }

  const char* end() const { return end_; }
  ptrdiff_t left() const { return end_ - at_; }

  [[gnu::always_inline]] uint8_t Byte() { return static_cast<uint8_t>(*at_++); }

  [[gnu::always_inline]] bool Varint(int32_t* value) {
    uint32_t zigzag = 0;
    if (!Zigzag(&zigzag)) return false;
    *value = static_cast<int32_t>(zigzag >> 1U) ^ -static_cast<int32_t>(zigzag & 1U);
    return true;
  }

  // A varint that is not negative.
  [[gnu::always_inline]] bool Count(uint32_t* count) {
    uint32_t zigzag = 0;
    if (!Zigzag(&zigzag) || (zigzag & 1U) != 0) return false;
    *count = zigzag >> 1U;
    return true;
  }

  // Skips a length and that many bytes. `size` is nothing for null.
  [[gnu::always_inline]] bool Field(std::optional<size_t>* size) {
    if (*at_ == kNullLength) {
      size->reset();
      return at_++ < end_;
    }
    uint32_t length = 0;
    if (!Count(&length) || length > left()) return false;
    at_ += length;
    *size = length;
    return true;
  }

 private:
  // The attributes and three numbers.
  static constexpr ptrdiff_t kOverrunBytes = 10;
  static constexpr char kNullLength = 1;

  // Of up to three bytes, which is enough for any number below a million.
  [[gnu::always_inline]] bool Zigzag(uint32_t* groups) {
    *groups = Byte();
    if (*groups < 1U << 7U) return true;
    *groups = (*groups & 0x7fU) | uint32_t{Byte()} << 7U;
    if (*groups < 1U << 14U) return true;
    *groups = (*groups & 0x3fffU) | uint32_t{Byte()} << 14U;
    return *groups < 1U << 21U;
  }

  const char* at_ = nullptr;
  const char* end_ = nullptr;
};

}  // namespace weir::records
