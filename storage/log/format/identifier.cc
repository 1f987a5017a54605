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
#include "common/records/marker.h"

namespace weir::log {
namespace {

constexpr size_t kFieldBytes = IdentifierCodec::kSlotBytes - sizeof(uint32_t);
// A segment has less than 2 GiB, so a position leaves this bit free.
constexpr uint32_t kSyncedBit = 1U << 31U;
// An offset relative to its segment leaves this one free, and a producer id the next.
constexpr uint32_t kMarkerBit = 1U << 31U;
constexpr uint64_t kCommitBit = uint64_t{1} << 63U;
constexpr uint64_t kMarkerBytes = 78;

std::optional<TransactionOutcome> OutcomeIn(const records::BatchHeader& header,
                                            std::string_view batch) {
  if (batch.size() != kMarkerBytes || header.last_offset_delta != 0) return std::nullopt;
  const auto marker = records::MarkerIn(header, batch.substr(records::kHeaderBytes));
  if (!marker || marker->producer.id < ProducerId(0)) return std::nullopt;
  return TransactionOutcome{marker->producer.id, marker->commits};
}

}  // namespace

Identifier Identifier::Of(const records::BatchHeader& header, uint64_t position,
                          std::string_view batch) {
  return {.base = header.base_offset,
          .end = header.end_offset(),
          .position = position,
          .size = header.size(),
          .epoch = header.leader_epoch,
          .checksum = header.checksum,
          .outcome = OutcomeIn(header, batch)};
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
  auto base = static_cast<uint32_t>(identifier.base - segment_base_);
  auto end = static_cast<uint32_t>(identifier.end - segment_base_);
  auto size = static_cast<uint32_t>(identifier.size);
  if (const auto& outcome = identifier.outcome) {
    const uint64_t bits =
        static_cast<uint64_t>(outcome->producer.value()) | (outcome->commits ? kCommitBit : 0);
    base |= kMarkerBit;
    end = static_cast<uint32_t>(bits >> 32U);
    size = static_cast<uint32_t>(bits);
  }
  writer.Fixed(base);
  writer.Fixed(end);
  writer.Fixed(static_cast<uint32_t>(identifier.position) |
               (identifier.is_synced ? kSyncedBit : 0));
  writer.Fixed(size);
  writer.Fixed(identifier.epoch.value());
  writer.Fixed(identifier.checksum);
  const uint32_t sum = ChecksumOf(std::string_view(*out).substr(out->size() - kFieldBytes), slot);
  writer.Fixed(identifier.is_inferred ? ~sum : sum);
}

std::optional<Identifier> IdentifierCodec::Decode(std::string_view bytes, uint64_t slot) const {
  if (bytes.size() < kSlotBytes) return std::nullopt;
  codec::Reader reader(bytes);
  Identifier identifier;
  const auto base = reader.Fixed<uint32_t>();
  const auto end = reader.Fixed<uint32_t>();
  identifier.base = segment_base_ + int64_t{base & ~kMarkerBit};
  identifier.end = segment_base_ + int64_t{end};
  const auto position = reader.Fixed<uint32_t>();
  identifier.position = position & ~kSyncedBit;
  identifier.is_synced = (position & kSyncedBit) != 0;
  identifier.size = reader.Fixed<uint32_t>();
  identifier.epoch = LeaderEpoch(reader.Fixed<int32_t>());
  identifier.checksum = reader.Fixed<uint32_t>();
  const uint32_t sum = ChecksumOf(bytes.substr(0, kFieldBytes), slot);
  const auto stored_sum = reader.Fixed<uint32_t>();
  identifier.is_inferred = stored_sum == ~sum;
  if (stored_sum != sum && !identifier.is_inferred) return std::nullopt;
  if ((base & kMarkerBit) != 0) {
    const uint64_t bits = (uint64_t{end} << 32U) | identifier.size;
    identifier.outcome = {ProducerId(static_cast<int64_t>(bits & ~kCommitBit)),
                          (bits & kCommitBit) != 0};
    identifier.end = identifier.base + 1;
    identifier.size = kMarkerBytes;
  }
  const bool is_possible = identifier.base < identifier.end &&
                           identifier.size >= records::kHeaderBytes &&
                           identifier.back().position <= INT32_MAX;
  return is_possible ? std::optional(identifier) : std::nullopt;
}

}  // namespace weir::log
