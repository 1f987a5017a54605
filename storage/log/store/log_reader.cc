// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/log_reader.h"

#include <algorithm>
#include <utility>

#include "common/host/sleep.h"

namespace weir::log {

Result<void> LogReader::MayRead(Offset from, Offset limit) const {
  const Offset start = log_.ends.start;
  if (from >= start && from <= limit) return {};
  return weir::Fail(Error::Kind::kInvalid, "offset " + std::to_string(from.value()) +
                                               " is not in the log, which " + "can be read from " +
                                               std::to_string(start.value()) + " to " +
                                               std::to_string(limit.value()));
}

host::Task<Result<Bytes>> LogReader::Read(Offset from, Offset limit, ReadSize size) {
  const Segments& segments = log_.segments;
  const uint64_t cuts = segments.seen().cuts;
  co_await host::Yield(log_.host.strand);
  while (true) {
    if (!log_.turns.MayRead() || segments.seen().cuts != cuts) {
      co_return weir::Fail(Error::Kind::kUnavailable,
                           "the log in " + log_.folder + " is being cut or closed");
    }
    const Segments::Seen before = segments.seen();
    auto read = co_await ReadOnce(from, limit, size);
    // Files may be in the middle of being replaced, which shows only when that is done.
    if (!read) co_await log_.turns.BeforeArranging();
    if (segments.seen().cuts != cuts) {
      co_return weir::Fail(Error::Kind::kUnavailable,
                           "the log in " + log_.folder + " was cut while it was read");
    }
    // Files came and went: what was read may lie elsewhere now, or be deleted.
    if (segments.seen() == before) co_return read;
  }
}

host::Task<Result<Bytes>> LogReader::ReadOnce(Offset from, Offset limit, ReadSize size) {
  const Segments& segments = log_.segments;
  limit = std::min(limit, log_.ends.written);
  if (auto may = MayRead(from, limit); !may) co_return std::unexpected(may.error());
  if (from == limit) co_return Bytes();
  const Segments::Seen before = segments.seen();
  SegmentPointer segment = segments.empty() ? nullptr : segments.Of(from);
  Bytes read;
  for (; segment && segment->base() < limit; segment = segments.After(segment->base())) {
    if (segment->end() <= from || segment->bytes() == 0) continue;
    CO_ASSIGN_OR_RETURN(read, co_await ReadSegment(segment, from, limit, size));
    if (!read.empty() || segments.seen() != before) break;
  }
  // Where compaction left nothing of an offset, what comes next is read. But it may be lost.
  const Offset first = read.empty() ? limit : records::ParseHeader(read.view())->base_offset;
  if (const Damage* lost = log_.damages.Find(from, first))
    co_return std::unexpected(ErrorOf(*lost));
  co_return read;
}

std::optional<LogReader::Cursor> LogReader::TakeCursor(const Segment& segment, Offset from) {
  std::erase_if(cursors_, [this](const Cursor& each) { return each.seen != log_.segments.seen(); });
  const auto found = std::ranges::find(cursors_, from, &Cursor::next);
  if (found == cursors_.end()) return std::nullopt;
  const Cursor cursor = *found;
  cursors_.erase(found);
  return cursor.segment_base == segment.base() ? std::optional(cursor) : std::nullopt;
}

void LogReader::AddCursor(Cursor cursor) {
  constexpr size_t kCursorsMax = 16;
  if (cursors_.size() == kCursorsMax) cursors_.erase(cursors_.begin());
  cursors_.push_back(cursor);
}

// Nothing where it has no batch from `from` on below the limit.
host::Task<Result<Bytes>> LogReader::ReadSegment(SegmentPointer segment, Offset from, Offset limit,
                                                 ReadSize size) {
  const Segments::Seen before = log_.segments.seen();
  // The batches that are served, and the identifiers behind them.
  uint64_t position = 0;
  size_t taken = 0;
  Cursor cursor{.segment_base = segment->base(), .seen = before};
  const auto fits = [&](const records::BatchHeader& header) {
    const bool takes_any = taken == 0 && size.large_first == LargeFirst::kWhole;
    return header.base_offset < limit && (takes_any || taken + header.size() <= size.max_bytes);
  };
  ScanOptions options{
      .read_bytes = std::min<uint64_t>(size.max_bytes, segment->bytes()) + records::kHeaderBytes,
      .wants_records = [&](const auto& header) {
        return header.end_offset() <= from || fits(header);
      }};
  CO_ASSIGN_OR_RETURN(SegmentScan scan, co_await files_.Scan(segment, std::move(options)));
  if (const auto known = TakeCursor(*segment, from)) {
    scan.MoveTo({known->position, from}, known->slot);
    scan.identifiers().Expect(known->batches + (known->batches / 4));
  } else {
    CO_RETURN_IF_ERROR(co_await scan.Seek(from));
  }
  while (!scan.is_done()) {
    const std::optional<ScannedBatch> batch = scan.Next();
    if (!batch) {
      if (taken > 0 && scan.needs_records()) break;
      CO_RETURN_IF_ERROR(co_await scan.Read());
      continue;
    }
    const Identifier& found = batch->identifier;
    if (found.base >= limit || (taken > 0 && !(batch->is_intact() && fits(batch->header)))) break;
    if (found.end <= std::max(from, found.base)) continue;
    if (!batch->is_intact()) {
      const Damage damage = scan.DamageOf(*batch);
      if (co_await log_.IsUnchangedSince(before)) log_.Report(damage);
      co_return std::unexpected(ErrorOf(damage));
    }
    if (!fits(batch->header)) co_return scan.BytesAt(found.position, records::kHeaderBytes);
    if (taken == 0) position = found.position;
    taken += found.size;
    ++cursor.batches;
    cursor.next = found.end;
    cursor.slot = batch->slot ? *batch->slot + 1 : scan.identifiers().passed_slots();
  }
  if (taken == 0) co_return Bytes();
  cursor.position = position + taken;
  AddCursor(cursor);
  co_return scan.BytesAt(position, taken);
}

}  // namespace weir::log
