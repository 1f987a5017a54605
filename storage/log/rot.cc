// SPDX-License-Identifier: Apache-2.0
#include "storage/log/rot.h"

#include <algorithm>
#include <string_view>

#include "common/codec/crc32c.h"
#include "common/records/batch.h"

namespace weir::log {
namespace {

using records::kHeaderBytes;

// What is looked through for a whole batch: a few times the largest that most topics take.
constexpr uint64_t kReach = 8 << 20;
// A sector that was never written; records have such runs too, which then count as torn.
constexpr size_t kUnwrittenBytes = 512;
// A sector is written whole or not at all, so fewer zeros before an intact batch are data. Only the
// high bytes of that batch's offset, which are zeros anyway, can share an unwritten sector.
constexpr size_t kUnwrittenAtEnd = kUnwrittenBytes - sizeof(int64_t);

// A batch that begins near the end of a sector may have lost just that much. Its first seven bytes
// say nothing, because they are the high bytes of its offset.
bool LacksFirstSector(std::string_view bytes, uint64_t position) {
  const size_t in_sector = kUnwrittenBytes - position % kUnwrittenBytes;
  const size_t zeros = std::clamp(in_sector, sizeof(int64_t), kHeaderBytes);
  return bytes.substr(0, zeros).find_first_not_of('\0') == bytes.npos;
}

bool HasUnwritten(std::string_view bytes) {
  if (bytes.ends_with(std::string(kUnwrittenAtEnd, '\0'))) return true;
  size_t at = 0;
  while (at + kUnwrittenBytes <= bytes.size()) {
    // From behind: most of what is looked at need not be.
    const size_t last = bytes.substr(at, kUnwrittenBytes).find_last_not_of('\0');
    if (last == bytes.npos) return true;
    at += last + 1;
  }
  return false;
}

// What may be read to find one: what records contain may look like batches, and begin anywhere.
constexpr size_t kReadMost = 64 << 20;

// The offset of the batch at the front of `bytes`, if it is whole and may follow. No more is read
// for it than `left`, from which that goes.
std::optional<Offset> WholeAt(std::string_view bytes, Offset least, size_t& left) {
  if (bytes.size() < kHeaderBytes) return std::nullopt;
  auto header = records::ParseHeader(bytes);
  if (!header || header->base_offset <= least || bytes.size() < header->size()) return std::nullopt;
  // No batch spans more offsets than that, and it is what the batches before it lost.
  constexpr int64_t kOffsetsMax = int64_t{1} << 31;
  if (header->base_offset - least > kOffsetsMax || header->size() > left) return std::nullopt;
  left -= header->size();
  if (!records::ParseBatch(bytes)) return std::nullopt;
  return header->base_offset;
}

// An offset that begins near the end of a sector may have lost just its high bytes.
bool LacksHighBytes(Offset found, Offset expected, uint64_t position) {
  const size_t in_sector = kUnwrittenBytes - position % kUnwrittenBytes;
  if (found == expected || in_sector >= sizeof(int64_t)) return false;
  return found.value() == (expected.value() & (INT64_MAX >> (8 * in_sector - 1)));
}

// The batch at the front of `bytes` is whole and out of place. It is corrupt if the next one begins
// where it should have ended. Otherwise it is what a crash may leave of a log that was cut.
std::optional<WholeBatch> BehindMisplaced(std::string_view bytes, records::BatchHeader header,
                                          Offset expected) {
  WholeBatch behind{0, expected};
  const auto pass = [&](const records::BatchHeader& batch) {
    behind = {behind.position + batch.size(), behind.offset + batch.last_offset_delta + 1};
    return records::ParseBatch(bytes.substr(behind.position));
  };
  auto next = pass(header);
  // Either of two leader epochs that are out of order may be the corrupt one.
  if (next && next->base_offset == behind.offset && next->leader_epoch < header.leader_epoch) {
    next = pass(*next);
  }
  if (!next || next->base_offset != behind.offset) return std::nullopt;
  return behind;
}

// Whether `bytes` are the whole batch, so that only its length is corrupt.
bool HasChecksum(std::string_view bytes, const records::BatchHeader& header, size_t& left) {
  if (bytes.size() < kHeaderBytes || bytes.size() > left) return false;
  left -= bytes.size();
  return codec::Crc32c(bytes.substr(records::kChecksumCoversFrom)) == header.checksum;
}

// As BehindRot, with the result's position in `bytes`.
std::optional<WholeBatch> Behind(std::string_view bytes, uint64_t position, Offset least) {
  if (LacksFirstSector(bytes, position)) return std::nullopt;
  const auto header = records::ParseHeader(bytes.substr(0, kHeaderBytes));
  if (header && records::ParseBatch(bytes)) {
    if (LacksHighBytes(header->base_offset, least, position)) return std::nullopt;
    return BehindMisplaced(bytes, *header, least);
  }
  constexpr size_t kMagicAt = 16;
  size_t left = kReadMost;
  for (size_t at = 1; at + kHeaderBytes <= bytes.size(); ++at) {
    if (bytes[at + kMagicAt] != records::kMagic) continue;
    const auto offset = WholeAt(bytes.substr(at), least, left);
    if (!offset) continue;
    const std::string_view broken = bytes.substr(0, at);
    if (header && HasChecksum(broken, *header, left)) return WholeBatch{at, *offset};
    // What a batch contains may look like batches.
    if (header && at < header->size()) continue;
    if (HasUnwritten(broken)) break;
    return WholeBatch{at, *offset};
  }
  return std::nullopt;
}

}  // namespace

host::Task<Result<std::optional<WholeBatch>>> BehindRot(FilePointer file, std::string path,
                                                        uint64_t position, uint64_t size,
                                                        Offset least) {
  auto read = co_await ReadFile(file, position, std::min(kReach, size - position));
  if (!read) co_return std::unexpected(read.error().While("reading " + path));
  std::optional<WholeBatch> behind = Behind(read->view(), position, least);
  if (behind) behind->position += position;
  co_return behind;
}

}  // namespace weir::log
