// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/log_reader.h"

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/host/sleep.h"

namespace weir::log {
namespace {

// Where in a run of bytes, which begins at a batch's front, the batches lie that were asked for.
struct Found {
  // Batches that end at or below what was asked; may reach beyond the bytes.
  size_t skip = 0;
  // The size of the last of them.
  size_t last_skipped = 0;
  // Whole batches behind them; 0 if the first is not there whole.
  size_t take = 0;
  // What must be there behind `skip` to take one.
  size_t need = records::kHeaderBytes;
  // The first of them begins at or after the limit.
  bool is_beyond = false;
};

// The batch at the front of `bytes`, of which its header at least is there, in its place.
Answer<records::BatchHeader> InOrder(std::string_view bytes, const BatchOrder& order) {
  auto header = records::ParseHeader(bytes);
  if (!header) return header;
  std::string fault =
      order.JudgeBefore(*header, bytes.substr(std::min(header->size(), bytes.size())));
  if (!fault.empty()) return Refuse(ErrorCode::kCorruptMessage, std::move(fault));
  return header;
}

Answer<Found> FindBatches(std::string_view bytes, bool is_file_end, Offset from, Offset limit,
                          size_t max_bytes, BatchOrder& order) {
  Found found;
  while (found.skip + records::kHeaderBytes <= bytes.size()) {
    auto header = InOrder(bytes.substr(found.skip), order);
    if (!header) return std::unexpected(header.error());
    if (header->end_offset() > from) {
      found.need = header->size();
      break;
    }
    found.last_skipped = header->size();
    found.skip += found.last_skipped;
    order.Take(*header);
  }
  size_t at = found.skip;
  while (at + std::max(found.need, records::kHeaderBytes) <= bytes.size()) {
    auto header = InOrder(bytes.substr(at), order);
    if (!header && found.take > 0) break;
    if (!header) return std::unexpected(header.error());
    found.need = header->size() + records::kHeaderBytes;
    if (order.NeedsNext(*header) && !is_file_end && at + found.need > bytes.size()) break;
    size_t taken = found.take + header->size();
    if (header->base_offset >= limit) found.is_beyond = found.take == 0;
    if (header->base_offset >= limit || at + header->size() > bytes.size()) break;
    if (found.take > 0 && taken > max_bytes) break;
    // What is damaged is not served, and what comes before it is.
    auto whole = records::ParseBatch(bytes.substr(at));
    if (!whole && !PLANTED_BUG("log: a damaged batch is served")) {
      if (found.take > 0) break;
      return std::unexpected(whole.error());
    }
    found.take = taken;
    at += header->size();
    found.need = records::kHeaderBytes;
    order.Take(*header);
  }
  return found;
}

// A slice keeps in memory all that was read for it: no more than about as much again as it has.
Bytes Served(const Bytes& read, size_t skip, size_t size) {
  constexpr size_t kSpareMost = 64 << 10;
  Bytes served = read.Slice(skip, size);
  if (read.size() - size <= std::max(kSpareMost, size)) return served;
  return Bytes::FromString(served.ToString());
}

// Nothing if more has to be read first.
std::optional<Bytes> Serve(const Bytes& read, const Found& found, Offset limit, ReadSize size) {
  if (found.is_beyond) return Bytes();
  if (size.large_first == LargeFirst::kHeader) {
    // What is passed over may reach beyond what was read.
    auto first = records::ParseHeader(read.view().substr(std::min(found.skip, read.size())));
    if (first && first->base_offset < limit && first->size() > size.max_bytes) {
      return Served(read, found.skip, records::kHeaderBytes);
    }
  }
  if (found.take == 0) return std::nullopt;
  return Served(read, found.skip, found.take);
}

bool Includes(const Bytes& served, Offset from) {
  const auto first = records::ParseHeader(served.view());
  return first && first->base_offset <= from;
}

}  // namespace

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
  if (segments.empty()) {
    auto whole = log_.damages.JudgeWhole(from, limit);
    if (!whole) co_return std::unexpected(whole.error());
    co_return Bytes();
  }
  SegmentPointer segment = segments.Of(from);
  while (segment && segment->base() < limit) {
    // Where compaction left nothing of an offset, what comes next is read.
    auto whole = log_.damages.JudgeWhole(from, std::max(from, segment->base()));
    if (!whole) co_return std::unexpected(whole.error());
    if (segment->end() > from && segment->bytes() > 0) {
      auto read = co_await ReadSegment(segment, from, limit, size);
      if (!read) co_await files_.ReportIfMissing(segment, read.error(), before);
      if (!read || !read->empty() || segments.seen() != before) co_return read;
    }
    SegmentPointer next = segments.After(segment->base());
    whole = log_.damages.JudgeWhole(std::max(from, segment->base()), next ? next->base() : limit);
    if (!whole) co_return std::unexpected(whole.error());
    segment = std::move(next);
  }
  co_return Bytes();
}

BatchPlace LogReader::TakePlaceOf(const Segment& segment, Offset from) {
  std::erase_if(cursors_, [this](const Cursor& each) { return each.seen != log_.segments.seen(); });
  BatchPlace place = PlaceOf(log_, segment, from);
  const auto cursor = std::ranges::find(cursors_, from, &Cursor::next);
  if (cursor == cursors_.end()) return place;
  if (cursor->segment_base == segment.base() && cursor->position > place.position) {
    place = {cursor->position,
             BatchOrder(segment, *segment.indexes, cursor->position, from, log_.folds.epochs)};
  }
  cursors_.erase(cursor);
  return place;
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
  if (auto loaded = co_await files_.Load(segment); !loaded)
    co_return std::unexpected(loaded.error());
  // What is read may meanwhile grow.
  const SegmentFold fold = segment->file.fold;
  const uint64_t end = fold.bytes;
  auto readable = log_.damages.JudgeReadable(from);
  if (!readable) co_return std::unexpected(readable.error());
  auto [position, order] = TakePlaceOf(*segment, from);
  auto file = co_await files_.Reader(segment);
  if (!file) co_return std::unexpected(file.error());
  std::string path = log_.RecordsPath(segment->base());
  // The index leads to some bytes before the batch.
  size_t want = static_cast<size_t>(std::min<uint64_t>(size.max_bytes, end)) +
                2 * static_cast<size_t>(log_.options.index_interval_bytes);
  std::string damage = "the file ends too early";
  size_t last_skipped = 0;
  std::optional<Bytes> served;
  size_t taken = 0;
  while (position < end) {
    want = static_cast<size_t>(std::min<uint64_t>(want, end - position));
    auto bytes = co_await ReadFile(*file, position, want);
    if (!bytes) co_return std::unexpected(bytes.error().While("reading " + path));
    const bool is_file_end = position + want == end || bytes->size() < want;
    auto found = FindBatches(bytes->view(), is_file_end, from, limit, size.max_bytes, order);
    if (!found) {
      damage = found.error().message;
      break;
    }
    position += found->skip;
    if (found->skip > 0) last_skipped = found->last_skipped;
    served = Serve(*bytes, *found, limit, size);
    if (served) {
      taken = served->size() == found->take ? found->take : 0;
      break;
    }
    if (found->skip == 0 && found->need <= bytes->size()) break;
    if (bytes->size() < want || position + found->need > end) break;
    want = std::max(want, found->need + records::kHeaderBytes);
  }
  if (position == end) {
    auto fault = co_await JudgeTrailingGap(*file, fold, order.least());
    if (!fault) co_return std::unexpected(fault.error());
    damage = *fault;
    if (damage.empty()) served.emplace();
  }
  if (served && last_skipped > 0 && !Includes(*served, from)) {
    // A corrupt length or offset delta in the batch before would look like a gap too.
    auto passed = co_await Scan(
        *file, path, position - last_skipped, position, records::BatchRun::Check::kChecksums,
        [](const records::BatchHeader&, uint64_t) { return std::string(); });
    if (!passed) co_return std::unexpected(passed.error());
    damage = passed->fault;
    if (!damage.empty()) served.reset();
  }
  if (served) {
    if (taken > 0) AddCursor({order.least(), segment->base(), position + taken, before});
    co_return *std::move(served);
  }
  // A replacement that is under way may have put another file under the same name.
  co_await log_.turns.BeforeArranging();
  if (log_.segments.seen() == before) {
    log_.Report(DamageAt(path, position, std::max(from, segment->base()), segment->end(), damage));
  }
  co_return weir::Fail(Error::Kind::kCorrupt, path + " is damaged near position " +
                                                  std::to_string(position) + ": " + damage);
}

}  // namespace weir::log
