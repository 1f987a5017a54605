// SPDX-License-Identifier: Apache-2.0
#include "storage/log/format/identifier.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/ids.h"
#include "common/base/planted_bug.h"
#include "common/codec/crc32c.h"
#include "common/codec/reader.h"
#include "common/codec/writer.h"
#include "common/records/batch.h"

namespace weir::log {
namespace {

constexpr size_t kFieldBytes = IdentifierCodec::kSlotBytes - sizeof(uint32_t);
// A segment has less than 2 GiB, so a position leaves this bit free.
constexpr uint32_t kSyncedBit = 1U << 31U;

}  // namespace

Identifier Identifier::Of(const records::BatchHeader& header, uint64_t position) {
  return {.base = header.base_offset,
          .end = header.end_offset(),
          .position = position,
          .size = header.size(),
          .epoch = header.leader_epoch,
          .checksum = header.checksum};
}

bool Identifier::Describes(const records::BatchHeader& header) const {
  if (header.size() != size || (checksum != 0 && header.checksum != checksum)) return false;
  if (PLANTED_BUG("log: offset and epoch are believed")) return true;
  // A corrupt base offset could overflow in a sum.
  return header.base_offset == end - (int64_t{header.last_offset_delta} + 1) &&
         header.base_offset >= base && header.leader_epoch == epoch;
}

uint32_t SaltOf(std::string_view folder, Offset segment_base) {
  const std::string_view name = folder.substr(folder.rfind('/') + 1);
  std::string salt(name.substr(0, name.find('.')));
  codec::Writer(&salt).Fixed(segment_base.value());
  return codec::Crc32c(salt);
}

uint64_t StoredSizeOf(std::string_view batches) {
  uint64_t size = batches.size();
  while (batches.size() >= records::kHeaderBytes) {
    size += IdentifierCodec::kSlotBytes;
    // A batch's length follows its offset.
    const uint64_t length = codec::Reader(batches.substr(sizeof(int64_t))).Fixed<uint32_t>();
    batches.remove_prefix(std::min<uint64_t>(records::kLengthCountsFrom + length, batches.size()));
  }
  return size;
}

uint32_t IdentifierCodec::ChecksumOf(std::string_view fields, uint64_t slot) const {
  return codec::Crc32c(fields, seed_ + static_cast<uint32_t>(slot));
}

void IdentifierCodec::Encode(const Identifier& identifier, uint64_t slot, std::string* out) const {
  codec::Writer writer(out);
  writer.Fixed(static_cast<uint32_t>(identifier.base - segment_base_));
  writer.Fixed(static_cast<uint32_t>(identifier.end - segment_base_));
  writer.Fixed(static_cast<uint32_t>(identifier.position) |
               (identifier.is_synced ? kSyncedBit : 0));
  writer.Fixed(static_cast<uint32_t>(identifier.size));
  writer.Fixed(identifier.epoch.value());
  writer.Fixed(identifier.checksum);
  writer.Fixed(ChecksumOf(std::string_view(*out).substr(out->size() - kFieldBytes), slot));
}

std::optional<Identifier> IdentifierCodec::Decode(std::string_view bytes, uint64_t slot) const {
  if (bytes.size() < kSlotBytes) return std::nullopt;
  codec::Reader reader(bytes);
  Identifier identifier;
  identifier.base = segment_base_ + int64_t{reader.Fixed<uint32_t>()};
  identifier.end = segment_base_ + int64_t{reader.Fixed<uint32_t>()};
  const auto position = reader.Fixed<uint32_t>();
  identifier.position = position & ~kSyncedBit;
  identifier.is_synced = (position & kSyncedBit) != 0;
  identifier.size = reader.Fixed<uint32_t>();
  identifier.epoch = LeaderEpoch(reader.Fixed<int32_t>());
  identifier.checksum = reader.Fixed<uint32_t>();
  if (reader.Fixed<uint32_t>() != ChecksumOf(bytes.substr(0, kFieldBytes), slot)) {
    return std::nullopt;
  }
  const bool is_possible = identifier.base < identifier.end &&
                           identifier.size >= records::kHeaderBytes &&
                           identifier.back().position <= INT32_MAX;
  return is_possible ? std::optional(identifier) : std::nullopt;
}

}  // namespace weir::log
