// SPDX-License-Identifier: Apache-2.0
#include "common/schema/framing.h"

#include <algorithm>
#include <array>

#include "common/base/strings.h"
#include "common/codec/big_endian.h"
#include "common/codec/varint.h"
#include "common/schema/limits.h"

namespace weir::schema {
namespace {

constexpr char kIdMagic = 0;
constexpr char kGuidMagic = 1;
constexpr size_t kIdBytes = 4;
constexpr size_t kGuidBytes = 16;
constexpr std::array<size_t, 4> kGuidDashes = {8, 13, 18, 23};

std::optional<Frame> ReadId(std::string_view bytes) {
  if (bytes.size() > kIdBytes && bytes[0] == kIdMagic) {
    return Frame{codec::LoadBigEndian<int32_t>(&bytes[1]), bytes.substr(1 + kIdBytes)};
  }
  if (!bytes.starts_with(kGuidMagic)) return std::nullopt;
  const std::optional<Uuid> guid = Uuid::FromBytes(bytes.substr(1, kGuidBytes));
  if (!guid) return std::nullopt;
  return Frame{*guid, bytes.substr(1 + kGuidBytes)};
}

std::optional<std::vector<int32_t>> TakeIndexes(std::string_view& bytes) {
  const std::optional<int32_t> count = codec::TakeVarint(&bytes);
  if (!count || *count < 0 || *count > kPayloadDepthMax) return std::nullopt;
  std::vector<int32_t> indexes;
  for (int32_t i = 0; i < *count; ++i) {
    const std::optional<int32_t> index = codec::TakeVarint(&bytes);
    if (!index || *index < 0) return std::nullopt;
    indexes.push_back(*index);
  }
  return indexes;
}

}  // namespace

std::optional<Frame> FrameOf(std::string_view field, std::span<const records::Header> headers,
                             Part part) {
  const std::string_view name = part == Part::kKey ? kKeyIdHeader : kValueIdHeader;
  const auto header = std::ranges::find(headers.rbegin(), headers.rend(), name,  //
                                        &records::Header::key);
  if (header == headers.rend() || !header->value) return ReadId(field);
  std::optional<Frame> frame = ReadId(header->value.value_or(""));
  if (frame) frame->bare_payload = field;
  return frame;
}

Checked<Body> BodyOf(const Frame& frame, Format format) {
  std::string_view rest = frame.rest;
  Body body;
  if (format == Format::kProtobuf && !(frame.bare_payload && rest.empty())) {
    auto indexes = TakeIndexes(rest);
    if (!indexes) {
      return Reject("", "the message indexes after the schema id are not valid",
                    "write a zero byte there for the schema's first message");
    }
    body.indexes = *std::move(indexes);
  }
  body.payload = frame.bare_payload.value_or(rest);
  return body;
}

std::string Framed(int32_t id, Format format, const Encoded& encoded) {
  std::string bytes(1 + kIdBytes, kIdMagic);
  codec::StoreBigEndian(id, &bytes[1]);
  if (format == Format::kProtobuf) {
    const bool is_first = encoded.indexes == std::vector{0};
    const MessageIndexes indexes = is_first ? MessageIndexes() : encoded.indexes;
    codec::AppendVarlong(std::ssize(indexes), &bytes);
    for (const int32_t index : indexes) codec::AppendVarint(index, &bytes);
  }
  return bytes + encoded.payload;
}

std::string DefaultSubjectOf(std::string_view topic, Part part) {
  return std::string(topic) + (part == Part::kKey ? "-key" : "-value");
}

std::string GuidText(const Uuid& guid) {
  std::string text = LowerHex(guid.ToBytes());
  for (const size_t at : kGuidDashes) text.insert(at, 1, '-');
  return text;
}

std::optional<Uuid> ParseGuid(std::string_view text) {
  const auto is_dash = [&](size_t at) { return at < text.size() && text[at] == '-'; };
  if (text.size() != 2 * kGuidBytes + kGuidDashes.size()) return std::nullopt;
  if (!std::ranges::all_of(kGuidDashes, is_dash)) return std::nullopt;
  std::string digits(text);
  std::erase(digits, '-');
  return Uuid::FromBytes(FromHex(digits).value_or(""));
}

}  // namespace weir::schema
