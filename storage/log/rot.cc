// SPDX-License-Identifier: Apache-2.0
#include "storage/log/rot.h"

#include <algorithm>
#include <string_view>

#include "common/records/batch.h"
#include "storage/log/batch_size.h"
#include "storage/log/unwritten.h"

namespace weir::log {
namespace {

using records::kHeaderBytes;

// What is looked through for a whole batch: a few times the largest that most topics take.
constexpr uint64_t kReach = 8 << 20;

// What may be read to find one: what records contain may look like batches, and begin anywhere.
constexpr size_t kReadMost = 64 << 20;

// Whether the batch at the front of `bytes` is whole and may follow. No more is read for it than
// `left`, from which that goes.
bool IsWholeAt(std::string_view bytes, Offset least, size_t& left) {
  if (bytes.size() < kHeaderBytes) return false;
  auto header = records::ParseHeader(bytes);
  if (!header || header->base_offset <= least || bytes.size() < header->size()) return false;
  // No batch spans more offsets than that, and it is what the batches before it lost.
  constexpr int64_t kOffsetsMax = int64_t{1} << 31;
  if (header->base_offset - least > kOffsetsMax || header->size() > left) return false;
  left -= header->size();
  return records::ParseBatch(bytes).has_value();
}

// The batch at the front of `bytes` is whole and out of place. It is corrupt if the next one begins
// where it should have ended. Otherwise it is what a crash may leave of a log that was cut.
std::optional<WholeBatch> BehindMisplaced(std::string_view bytes, records::BatchHeader header,
                                          Offset expected, const LeaderEpochs& epochs) {
  WholeBatch behind{0, expected};
  const auto pass = [&](const records::BatchHeader& batch) {
    behind = {behind.position + batch.size(), behind.offset + batch.last_offset_delta + 1};
    return records::ParseBatch(bytes.substr(behind.position));
  };
  auto next = pass(header);
  // Either of two leader epochs that are out of order may be corrupt, unless the index tells which.
  if (next && next->base_offset == behind.offset && next->leader_epoch < header.leader_epoch &&
      next->leader_epoch != epochs.EpochAt(behind.offset)) {
    next = pass(*next);
  }
  if (!next || next->base_offset != behind.offset) return std::nullopt;
  return behind;
}

// Where the search for an intact batch begins, if the checksum does not show the corrupt one's
// size. The length of an invalid header counts only if a header or the end of the file confirms it.
size_t SearchStart(std::string_view bytes) {
  const uint64_t size = StatedSize(bytes);
  const bool is_confirmed =
      size == bytes.size() || (size < bytes.size() && records::ParseHeader(bytes.substr(size)));
  return is_confirmed || records::ParseHeader(bytes) ? size : 1;
}

// Where the batch behind `header` begins, if the one before `header` ends at `end`.
std::optional<Offset> BaseBehind(const records::BatchHeader& header, Offset end,
                                 const OffsetGaps& gaps) {
  const std::optional<Offset> base = gaps.BaseAfter(end);
  if (!base || header.count != int64_t{header.last_offset_delta} + 1) return std::nullopt;
  return gaps.BaseAfter(*base + int64_t{header.count});
}

// The offset of a batch behind a corrupt one may be corrupt too. This passes over the batches from
// `position` on whose offset one neighbour disputes, and the other does not confirm.
std::optional<WholeBatch> FirstInPlace(std::string_view bytes, size_t position,
                                       std::optional<Offset> expected, const OffsetGaps& gaps) {
  for (auto batch = records::ParseBatch(bytes.substr(position)); batch;) {
    const Offset base = batch->base_offset;
    auto next = records::ParseBatch(bytes.substr(position + batch->size()));
    const std::optional<Offset> after = next ? gaps.BaseAfter(batch->end_offset()) : std::nullopt;
    if (expected == base || (after ? after == next->base_offset : !expected)) {
      return WholeBatch{position, base};
    }
    expected = gaps.BaseAfter(expected.value_or(base) + int64_t{batch->last_offset_delta} + 1);
    position += batch->size();
    batch = std::move(next);
  }
  return std::nullopt;
}

// As BehindRot, with the result's position in `bytes`.
std::optional<WholeBatch> Behind(std::string_view bytes, uint64_t position, Offset least,
                                 const TailIndex& index) {
  if (bytes.size() < kHeaderBytes || LacksFirstSector(bytes, position)) return std::nullopt;
  const auto header = records::ParseHeader(bytes.substr(0, kHeaderBytes));
  if (header && records::ParseBatch(bytes)) {
    if (LacksHighBytes(header->base_offset, least, position)) return std::nullopt;
    return BehindMisplaced(bytes, *header, least, index.epochs);
  }
  constexpr size_t kMagicAt = 16;
  size_t left = kReadMost;
  const std::optional<uint64_t> checked = CheckedSize(bytes);
  for (size_t at = checked.value_or(SearchStart(bytes)); at + kHeaderBytes <= bytes.size(); ++at) {
    if (bytes[at + kMagicAt] != records::kMagic) continue;
    if (!IsWholeAt(bytes.substr(at), least, left)) continue;
    const bool has_checksum = checked == at;
    if (!has_checksum && HasUnwritten(bytes.substr(0, at))) break;
    std::optional<Offset> expected;
    if (header && (has_checksum || at == header->size())) {
      expected = BaseBehind(*header, least, index.gaps);
    }
    const std::optional<WholeBatch> behind = FirstInPlace(bytes, at, expected, index.gaps);
    return behind && behind->offset > least ? behind : std::nullopt;
  }
  return std::nullopt;
}

// The end of the batch at the front of `bytes`, if it fails its checksum although all of it has
// reached the disk. The index must confirm its header, because no intact batch behind it does.
std::optional<WholeBatch> EndOfUnfollowed(std::string_view bytes, uint64_t position, Offset least,
                                          const TailIndex& index) {
  const auto header = records::ParseHeader(bytes.substr(0, kHeaderBytes));
  if (!header || !records::CheckCounts(*header) || records::ParseBatch(bytes) ||
      index.gaps.BaseAfter(least) != header->base_offset ||
      index.epochs.EpochAt(header->last_offset()) != header->leader_epoch) {
    return std::nullopt;
  }
  if (CheckedSize(bytes) == bytes.size()) return WholeBatch{bytes.size(), header->end_offset()};
  const size_t size = header->size();
  if (size > bytes.size() || HasUnwritten(bytes.substr(0, size)) ||
      LacksLastSector(bytes, size, position)) {
    return std::nullopt;
  }
  return WholeBatch{size, header->end_offset()};
}

}  // namespace

host::Task<Result<std::optional<RotEnd>>> BehindRot(FilePointer file, std::string path,
                                                    uint64_t position, uint64_t size, Offset least,
                                                    const TailIndex* index) {
  auto read = co_await ReadFile(file, position, std::min(kReach, size - position));
  if (!read) co_return std::unexpected(read.error().While("reading " + path));
  std::optional<WholeBatch> behind = Behind(read->view(), position, least, *index);
  const bool is_followed = behind.has_value();
  if (!behind) behind = EndOfUnfollowed(read->view(), position, least, *index);
  if (!behind) co_return std::nullopt;
  co_return RotEnd{{position + behind->position, behind->offset}, is_followed};
}

}  // namespace weir::log
