// SPDX-License-Identifier: Apache-2.0
#include "storage/log/rot.h"

#include <algorithm>
#include <string_view>

#include "common/codec/reader.h"
#include "common/records/batch.h"
#include "storage/log/batch_search.h"
#include "storage/log/batch_size.h"
#include "storage/log/unwritten.h"

namespace weir::log {
namespace {

using records::kHeaderBytes;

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

// Two fields of a header say how many offsets its batch has, so they are believed if they agree.
OffsetBounds BoundsBehind(std::string_view bytes, const BrokenBatch& broken) {
  const auto header = records::ParseHeader(bytes);
  const int64_t offsets = header && records::CheckCounts(*header) ? header->count : 1;
  return {broken.least + offsets, broken.most};
}

// The size of a batch that fails its checksum, by its length or else by those of its records.
std::optional<uint64_t> UncheckedSize(std::string_view bytes) {
  const uint64_t size = StatedSize(bytes);
  // Corruption that runs from the length into the rest of the batch overwrites the magic too.
  if (size < kHeaderBytes || bytes[records::kStampedBytes] != records::kMagic) return std::nullopt;
  const auto is_followed = [&](uint64_t at) {
    return at < bytes.size() && records::ParseHeader(bytes.substr(at));
  };
  if (size == bytes.size() || is_followed(size)) return size;
  if (const auto counted = SizeByRecords(bytes); counted && is_followed(*counted)) return counted;
  return records::ParseHeader(bytes) ? std::optional(size) : std::nullopt;
}

// Where the sizes of adjacent corrupt batches lead.
struct Passed {
  enum class End { kIntactBatch, kUnknownSize, kIncompleteBatch, kUnwrittenSector };

  End end = End::kIncompleteBatch;
  size_t position = 0;
  int batches = 0;
};

// The first batch is passed even if it is intact, because the log has rejected it.
Passed PassCorrupt(std::string_view bytes, const BrokenBatch& broken, OffsetBounds bounds,
                   const TailIndex& index) {
  using enum Passed::End;
  auto journaled = broken.journaled_sizes.begin();
  size_t at = 0;
  for (int batches = 0;; ++batches) {
    const std::string_view rest = bytes.substr(at);
    if (rest.size() < kHeaderBytes) return {kIncompleteBatch, at, batches};
    if (LacksFirstSector(rest, broken.position + at)) return {kUnwrittenSector};
    const auto batch = records::ParseBatch(rest);
    if (at > 0 && batch && bounds.Contains(*batch) && !index.HasOtherEpoch(*batch)) {
      return {kIntactBatch, at, batches};
    }
    const bool is_journaled = journaled != broken.journaled_sizes.end();
    std::optional<uint64_t> size = is_journaled ? *journaled++ : UncheckedSize(rest);
    const std::optional<uint64_t> checked =
        CheckedSize(is_journaled && !batch ? rest.substr(0, std::max(*size, kHeaderBytes)) : rest);
    if (checked) size = checked;
    if (!size) return {kUnknownSize, at, batches};
    if (*size > rest.size()) return {kIncompleteBatch, at, batches};
    // An unwritten sector may have begun in the previous batch.
    const size_t from = at - std::min(at, kUnwrittenBytes);
    at += *size;
    const Offset base = batches == 0 ? broken.least : Offset(codec::Reader(rest).Fixed<int64_t>());
    const bool may_be_torn = !checked && std::max(base, broken.least) >= broken.synced_end;
    if (may_be_torn && HasUnwritten(bytes.substr(from, at - from))) return {kUnwrittenSector};
  }
}

// The first batch whose offset is confirmed, from the intact one on that `passed` has reached.
std::optional<WholeBatch> BehindCorrupt(std::string_view bytes, const Passed& passed, Offset least,
                                        const OffsetGaps& gaps) {
  const auto header = records::ParseHeader(bytes);
  std::optional<Offset> expected;
  if (header && passed.batches == 1) expected = BaseBehind(*header, least, gaps);
  const std::optional<WholeBatch> behind = FirstInPlace(bytes, passed.position, expected, gaps);
  return behind && behind->offset > least ? behind : std::nullopt;
}

// The end of the batch at the front of `bytes`, if it fails its checksum although all of it has
// reached the disk. The index must confirm its header, because no intact batch behind it does.
std::optional<WholeBatch> EndOfUnfollowed(std::string_view bytes, const BrokenBatch& broken,
                                          const TailIndex& index) {
  const auto header = records::ParseHeader(bytes.substr(0, kHeaderBytes));
  if (!header || !records::CheckCounts(*header) || records::ParseBatch(bytes) ||
      index.gaps.BaseAfter(broken.least) != header->base_offset ||
      index.epochs.EpochAt(header->last_offset()) != header->leader_epoch) {
    return std::nullopt;
  }
  if (CheckedSize(bytes) == bytes.size()) return WholeBatch{bytes.size(), header->end_offset()};
  const size_t size = header->size();
  if (size > bytes.size()) return std::nullopt;
  const bool has_zeros =
      HasUnwritten(bytes.substr(0, size)) || LacksLastSector(bytes, size, broken.position);
  if (has_zeros && broken.least >= broken.synced_end) return std::nullopt;
  return WholeBatch{size, header->end_offset()};
}

}  // namespace

host::Task<Result<std::optional<RotEnd>>> BehindRot(FilePointer file, std::string path,
                                                    BrokenBatch broken, const TailIndex* index) {
  using enum Passed::End;
  const uint64_t position = broken.position;
  auto read =
      co_await ReadFile(file, position, std::min(kSearchBytes, broken.file_size - position));
  if (!read) co_return std::unexpected(read.error().While("reading " + path));
  const std::string_view bytes = read->view();
  if (bytes.size() < kHeaderBytes || LacksFirstSector(bytes, position)) co_return std::nullopt;
  const Offset least = broken.least;
  const auto whole = records::ParseBatch(bytes);
  if (whole && LacksHighBytes(whole->base_offset, least, position)) co_return std::nullopt;
  const OffsetBounds bounds = BoundsBehind(bytes, broken);
  const Passed passed = PassCorrupt(bytes, broken, bounds, *index);
  std::optional<WholeBatch> behind;
  if (whole) behind = BehindMisplaced(bytes, *whole, least, index->epochs);
  // An intact batch can be out of place without any corruption, if the tail index is outdated.
  const bool has_corrupt = passed.batches > (whole ? 1 : 0);
  if (!behind && has_corrupt && passed.end == kIntactBatch) {
    behind = BehindCorrupt(bytes, passed, least, index->gaps);
  }
  if (behind) co_return RotEnd{{position + behind->position, behind->offset}};
  const std::optional<WholeBatch> alone = EndOfUnfollowed(bytes, broken, *index);
  // Next to corruption, a batch may only seem to be torn because its length is corrupt too.
  const bool seems_torn = passed.end == kIncompleteBatch && has_corrupt && !whole && !alone;
  if (passed.end == kUnknownSize || seems_torn) {
    const BatchSearch search{position, passed.position + 1, broken.file_size, bounds};
    const auto end = co_await SearchLogEnd(file, search, index);
    if (!end) co_return std::unexpected(end.error().While("reading " + path));
    if (*end) co_return RotEnd{**end, false};
  }
  if (!alone) co_return std::nullopt;
  co_return RotEnd{{position + alone->position, alone->offset}, false};
}

}  // namespace weir::log
