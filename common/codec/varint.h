// SPDX-License-Identifier: Apache-2.0
// Zig-zag variable-length integers, as record batches use them: small numbers of either sign are
// short. At most 5 bytes for 32 bits, 10 for 64.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace weir::codec {

inline constexpr size_t kVarintBytesMax = 5;
inline constexpr size_t kVarlongBytesMax = 10;

void AppendVarint(int32_t value, std::string* out);
void AppendVarlong(int64_t value, std::string* out);
size_t VarlongSize(int64_t value);
// These two leave out the zig-zag, as Protobuf's tags and Kafka's compact lengths do.
void AppendUnsignedVarint(uint64_t value, std::string* out);
template <class Iterator>
[[gnu::always_inline]] inline Iterator WriteUnsignedVarint(uint64_t value, Iterator out) {
  for (; value >= 0x80; value >>= 7) *out++ = static_cast<char>(value | 0x80);
  *out++ = static_cast<char>(value);
  return out;
}

// Takes a number off the front of `in`. Nothing, and `in` as it was, where it is cut short, longer
// than it may be, or too large for its width.
std::optional<int32_t> TakeVarint(std::string_view* in);
std::optional<int64_t> TakeVarlong(std::string_view* in);
// Without the zig-zag.
std::optional<uint64_t> TakeUnsignedVarint(std::string_view* in,
                                           size_t bytes_max = kVarlongBytesMax);

// The same for a number of one or two bytes, as nearly all in a record are; nothing for any other.
inline std::optional<int32_t> TakeShortVarint(std::string_view* in) {
  uint32_t groups = 0;
  for (size_t i = 0; i < 2 && i < in->size(); ++i) {
    const auto byte = static_cast<uint8_t>((*in)[i]);
    groups |= (byte & 0x7fu) << (7 * i);
    if (byte >= 0x80) continue;
    in->remove_prefix(i + 1);
    return static_cast<int32_t>(groups >> 1) ^ -static_cast<int32_t>(groups & 1);
  }
  return std::nullopt;
}

}  // namespace weir::codec
