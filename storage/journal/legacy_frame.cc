// SPDX-License-Identifier: Apache-2.0
#include "storage/journal/legacy_frame.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/uuid.h"
#include "common/codec/crc32c.h"
#include "common/codec/reader.h"
#include "storage/journal/frame.h"
#include "storage/journal/record.h"

namespace weir::journal {
namespace {

constexpr uint32_t kLegacyMark = 0x574a4652;
constexpr uint32_t kLegacyHeadBytes = 64;
// They follow the mark, the head's checksum and the file id.
constexpr size_t kLegacyFieldsAt = 24;

}  // namespace

std::optional<Uuid> FileIdOfLegacyFrame(std::string_view bytes) {
  codec::Reader in(bytes.substr(0, kLegacyHeadBytes));
  if (bytes.size() < kLegacyHeadBytes || in.Fixed<uint32_t>() != kLegacyMark) return std::nullopt;
  const auto checksum = in.Fixed<uint32_t>();
  if (codec::Crc32c(in.rest()) != checksum) return std::nullopt;
  return Uuid::FromBytes(in.Run(sizeof(Uuid)));
}

std::optional<FrameHead> DecodeLegacyHead(std::string_view bytes, uint64_t position,
                                          const Uuid& file) {
  if (FileIdOfLegacyFrame(bytes) != file) return std::nullopt;
  codec::Reader in(bytes.substr(kLegacyFieldsAt));
  FrameHead head{.position = position, .is_legacy = true};
  head.sequence = in.Fixed<uint64_t>();
  head.previous = in.Fixed<uint64_t>();
  head.needed = in.Fixed<uint64_t>();
  // The last synced frame, which was always the previous one.
  in.Fixed<uint64_t>();
  head.bytes = kLegacyHeadBytes + in.Fixed<uint32_t>();
  head.checksum = in.Fixed<uint32_t>();
  head.ring_blocks = position + head.blocks();
  return head.is_sound() && head.bytes >= kLegacyHeadBytes ? std::optional(head) : std::nullopt;
}

Frame DecodeLegacyFrame(const FrameHead& head, std::string_view bytes) {
  if (bytes.size() != head.bytes) return {.head = head};
  codec::Reader in(bytes.substr(kLegacyHeadBytes));
  if (codec::Crc32c(in.rest()) != head.checksum) return {.head = head};
  std::vector<Frame::Record> records;
  while (!in.rest().empty()) {
    const auto record = RecordHead::Decode(in.Run(RecordHead::kBytes));
    if (!record || in.rest().size() < record->body_bytes()) return {.head = head};
    records.push_back({.head = *record});
    if (record->body_bytes() == 0) continue;
    records.back().position = BytesAt(head.position) + head.bytes - in.rest().size();
    in.Run(record->body_bytes());
  }
  return {.head = head, .records = std::move(records), .is_whole = true};
}

}  // namespace weir::journal
