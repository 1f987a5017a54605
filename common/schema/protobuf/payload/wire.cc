// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/payload/wire.h"

#include <glog/logging.h>

#include <bit>
#include <cstring>

#include "common/codec/varint.h"

namespace weir::schema::protobuf {
namespace {

static_assert(std::endian::native == std::endian::little);

// A group's start and end tags are fields without a value here.
WireField TakeFlatField(std::string_view& valid) {
  WireField field{.tag = static_cast<uint32_t>(TakeNumber(WireType::kVarint, valid))};
  const WireType type = WireTypeOf(field.tag);
  if (type == WireType::kLength) {
    const uint64_t length = TakeNumber(WireType::kVarint, valid);
    CHECK_LE(length, valid.size());
    field.bytes = valid.substr(0, length);
    valid.remove_prefix(length);
  } else if (type != WireType::kStartGroup && type != WireType::kEndGroup) {
    field.bits = TakeNumber(type, valid);
  }
  return field;
}

std::string_view TakeGroup(std::string_view& valid) {
  const char* const begin = valid.data();
  const char* end = begin;
  for (int open = 1; open > 0;) {
    end = valid.data();
    const WireType type = WireTypeOf(TakeFlatField(valid).tag);
    if (type == WireType::kStartGroup) ++open;
    if (type == WireType::kEndGroup) --open;
  }
  return {begin, end};
}

}  // namespace

WireField TakeField(std::string_view& valid) {
  WireField field = TakeFlatField(valid);
  if (WireTypeOf(field.tag) == WireType::kStartGroup) field.bytes = TakeGroup(valid);
  return field;
}

uint64_t TakeNumber(WireType type, std::string_view& valid) {
  uint64_t bits = 0;
  if (type == WireType::kVarint) {
    const char* const next = ReadVarint(valid.data(), valid.data() + valid.size(), bits);
    CHECK(next != nullptr);
    valid.remove_prefix(next - valid.data());
  } else {
    CHECK_LE(FixedBytes(type), valid.size());
    std::memcpy(&bits, valid.data(), FixedBytes(type));
    valid.remove_prefix(FixedBytes(type));
  }
  return bits;
}

void AppendNumber(WireType type, uint64_t bits, std::string& out) {
  if (type == WireType::kVarint) return codec::AppendUnsignedVarint(bits, &out);
  out.append(reinterpret_cast<const char*>(&bits), FixedBytes(type));
}

void AppendLengthDelimited(uint32_t number, std::string_view bytes, std::string& out) {
  codec::AppendUnsignedVarint(TagOf(number, WireType::kLength), &out);
  codec::AppendUnsignedVarint(bytes.size(), &out);
  out.append(bytes);
}

}  // namespace weir::schema::protobuf
