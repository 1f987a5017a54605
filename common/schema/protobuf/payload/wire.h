// SPDX-License-Identifier: Apache-2.0
// Protobuf's wire format. The readers accept the same overlong encodings as libprotobuf. They
// return the position after what they read, or null if it is malformed or cut off. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace weir::schema::protobuf {

enum class WireType : uint8_t { kVarint, kFixed64, kLength, kStartGroup, kEndGroup, kFixed32 };

constexpr uint32_t TagOf(uint32_t number, WireType type) {
  return number << 3 | static_cast<uint32_t>(type);
}
constexpr uint32_t NumberOf(uint32_t tag) { return tag >> 3; }
constexpr WireType WireTypeOf(uint32_t tag) { return static_cast<WireType>(tag & 7); }
constexpr size_t FixedBytes(WireType type) { return type == WireType::kFixed32 ? 4 : 8; }

template <int kBytesMax = 10>
[[gnu::always_inline]] inline const char* ReadVarint(const char* at, const char* end,
                                                     uint64_t& value) {
  if (at != end && static_cast<uint8_t>(*at) < 0x80) [[likely]] {
    value = static_cast<uint8_t>(*at);
    return at + 1;
  }
  value = 0;
  for (int shift = 0; shift < 7 * kBytesMax && at != end; shift += 7) {
    const uint64_t byte = static_cast<uint8_t>(*at++);
    value |= (byte & 0x7F) << shift;
    if (byte < 0x80) return at;
  }
  return nullptr;
}

[[gnu::always_inline]] inline const char* ReadTag(const char* at, const char* end, uint32_t& tag) {
  uint64_t value = 0;
  at = ReadVarint<5>(at, end, value);
  tag = static_cast<uint32_t>(value);
  return at;
}

// It also checks that so many bytes follow.
[[gnu::always_inline]] inline const char* ReadLength(const char* at, const char* end,
                                                     uint64_t& length) {
  at = ReadVarint<5>(at, end, length);
  return at != nullptr && length <= static_cast<uint64_t>(end - at) ? at : nullptr;
}

struct WireField {
  uint32_t tag = 0;
  // Of a varint or a fixed number.
  uint64_t bits = 0;
  // Of a length-delimited field, or what is between the tags of a group.
  std::string_view bytes = {};
};

// These two remove what they return from the start of `valid`, which the validator has accepted.
WireField TakeField(std::string_view& valid);
uint64_t TakeNumber(WireType type, std::string_view& valid);

void AppendNumber(WireType type, uint64_t bits, std::string& out);
void AppendLengthDelimited(uint32_t number, std::string_view bytes, std::string& out);

}  // namespace weir::schema::protobuf
