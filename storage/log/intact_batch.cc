// SPDX-License-Identifier: Apache-2.0
#include "storage/log/intact_batch.h"

#include <algorithm>
#include <optional>

#include "storage/log/batch_size.h"

namespace weir::log {

namespace {

// Where a batch may begin, and at which offset the batch before that place says that it ends.
struct Candidate {
  uint64_t position = 0;
  std::optional<Offset> expected = {};
  // How many offsets that batch has at least. Two fields of its header must agree on more than one.
  int64_t offsets = 1;
};

// `following` is the offset at which the next batch begins or the segment ends, if that is known.
bool IsInPlace(const records::BatchHeader& header, const Candidate& at, const Indexes& indexes,
               std::optional<Offset> following, bool may_have_gaps) {
  if (const auto last = indexes.offsets.LastOf(at.position)) return *last == header.last_offset();
  if (at.expected == header.base_offset || following == header.end_offset()) return true;
  return may_have_gaps && at.expected && *at.expected < header.base_offset &&
         following > header.end_offset();
}

// Whether the batches' lengths lead from `position` to `limit`, where one is known to begin.
host::Task<Result<bool>> LeadsTo(FilePointer file, uint64_t position, uint64_t limit) {
  while (position < limit) {
    auto header = co_await ReadFile(file, position, records::kHeaderBytes);
    if (!header) co_return std::unexpected(header.error());
    if (header->size() < records::kHeaderBytes) co_return false;
    if (StatedSize(header->view()) < records::kHeaderBytes) co_return false;
    position += StatedSize(header->view());
  }
  co_return position == limit;
}

// The batch behind the one at `position`, or else `limit`. A record may contain what looks like
// batches, so a length counts only if the checksum or the later lengths confirm it.
host::Task<Result<Candidate>> After(FilePointer file, uint64_t position, uint64_t limit) {
  constexpr uint64_t kCheckedBytesMax = 8 << 20;
  auto bytes = co_await ReadFile(file, position, std::min(limit - position, kCheckedBytesMax));
  if (!bytes) co_return std::unexpected(bytes.error());
  if (bytes->size() < records::kHeaderBytes) co_return Candidate{limit};
  std::optional<uint64_t> size = CheckedSize(bytes->view());
  if (!size) {
    const auto is_confirmed = co_await LeadsTo(file, position, limit);
    if (!is_confirmed) co_return std::unexpected(is_confirmed.error());
    if (!*is_confirmed) co_return Candidate{limit};
    size = StatedSize(bytes->view());
  }
  Candidate behind{position + *size};
  if (const auto header = records::ParseHeader(bytes->view())) {
    behind.expected = header->end_offset();
    if (records::CheckCounts(*header)) behind.offsets = header->count;
  }
  co_return behind;
}

}  // namespace

host::Task<Result<WholeBatch>> NextIntactBatch(FilePointer file,
                                               std::shared_ptr<const Indexes> indexes,
                                               WholeBatch corrupt, WholeBatch end,
                                               bool may_have_gaps, MayFollow may_follow) {
  // A batch that begins within the offsets of a corrupt one is inside one of its records.
  Offset least = corrupt.offset;
  for (uint64_t position = corrupt.position; position < end.position;) {
    const uint64_t indexed = indexes->offsets.PositionAfter(position).value_or(end.position);
    const auto next = co_await After(file, position, std::min(indexed, end.position));
    if (!next) co_return std::unexpected(next.error());
    if (position == corrupt.position) least = least + next->offsets;
    position = next->position;
    auto bytes = co_await ReadFile(file, position, records::kHeaderBytes);
    if (!bytes) co_return std::unexpected(bytes.error());
    const auto header = records::ParseHeader(bytes->view());
    const bool fits = header && position + header->size() <= end.position;
    if (fits) bytes = co_await ReadFile(file, position, header->size() + records::kHeaderBytes);
    if (!bytes) co_return std::unexpected(bytes.error());
    if (!fits || !records::ParseBatch(bytes->view())) continue;
    if (header->base_offset < least) continue;
    std::optional<Offset> following;
    if (position + header->size() == end.position) {
      following = end.offset;
    } else if (const auto after = records::ParseHeader(bytes->view().substr(header->size()))) {
      following = after->base_offset;
    }
    if (IsInPlace(*header, *next, *indexes, following, may_have_gaps) &&
        may_follow(*header, position)) {
      co_return WholeBatch{position, header->base_offset};
    }
  }
  co_return end;
}

host::Task<Result<void>> ScanIntact(FilePointer file, std::string path, Offset base,
                                    IntactScan scan) {
  Predecessor last{scan.from.offset, scan.epoch};
  const auto judge = [&](const records::BatchHeader& header, uint64_t) -> std::string {
    std::string fault = OutOfPlace(header, base, last.end);
    if (!fault.empty()) return fault;
    if (header.end_offset() > scan.end.offset) return "it belongs to another file";
    if (header.leader_epoch < last.epoch) {
      return "its leader epoch is below that of the batch before it";
    }
    return "";
  };
  const auto may_follow = [&](const records::BatchHeader& header, uint64_t position) {
    return judge(header, position).empty();
  };
  const auto take = [&](const records::BatchHeader& header, std::string_view batch) {
    last.Take(header);
    scan.taken(header, batch);
  };
  for (uint64_t position = scan.from.position; position < scan.end.position;) {
    auto end = co_await ScanConfirmed(file, path, position, scan.end.position, last, judge, take);
    if (!end) co_return std::unexpected(end.error());
    if (end->fault.empty()) break;
    auto indexes = co_await scan.load_indexes();
    if (!indexes) co_return std::unexpected(indexes.error());
    auto intact = co_await NextIntactBatch(file, *indexes, {end->position, last.end}, scan.end,
                                           scan.may_have_gaps, may_follow);
    if (!intact) co_return std::unexpected(intact.error());
    scan.skipped(DamageAt(path, end->position, last.end, intact->offset, end->fault));
    position = intact->position;
  }
  co_return Result<void>();
}

}  // namespace weir::log
