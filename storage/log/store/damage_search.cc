// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/damage_search.h"

#include <algorithm>
#include <utility>

#include "common/host/sleep.h"
#include "storage/log/scan.h"

namespace weir::log {

using records::BatchHeader;
using records::BatchRun;

namespace {

// Judges the batches of a file one late, for only the next one tells whether an offset is right.
class OrderedScan {
 public:
  OrderedScan(BatchOrder order, uint64_t position) : order_(order), position_(position) {}

  std::string Take(const BatchHeader& header, uint64_t position) {
    std::string fault = last_ ? order_.Judge(*last_, &header) : "";
    if (!fault.empty()) return fault;
    if (last_) order_.Take(*last_);
    last_ = header;
    position_ = position;
    return "";
  }
  // Nothing comes behind the last one, or what does is no batch.
  std::string TakeLast(uint64_t end, std::string_view behind) {
    std::string fault = last_ ? order_.JudgeBefore(*last_, behind) : "";
    if (!fault.empty()) return fault;
    if (last_) order_.Take(*last_);
    last_.reset();
    position_ = end;
    return "";
  }

  // All before this is in order: where it ends, and the least offset that may follow.
  uint64_t position() const { return position_; }
  Offset least() const { return order_.least(); }

 private:
  BatchOrder order_;
  uint64_t position_;
  std::optional<BatchHeader> last_;
};

}  // namespace

host::Task<Result<Scrubbed>> DamageSearch::Scrub(Offset from, size_t max_bytes) {
  co_await host::Yield(log_.host.strand);
  while (true) {
    if (log_.turns.is_abandoned() || !log_.turns.MayRead()) co_return log_.Over();
    const Segments::Seen before = log_.segments.seen();
    auto scrubbed = co_await ScrubOnce(std::max(from, log_.ends.start), max_bytes);
    if (!scrubbed) co_await log_.turns.BeforeArranging();
    // What was cut, replaced or mended meanwhile is looked at again.
    if (log_.segments.seen() == before) co_return scrubbed;
  }
}

SegmentFold DamageSearch::SealedPart(const SegmentPointer& segment) const {
  if (!log_.segments.IsActive(segment)) return segment->file.fold;
  const std::optional<Checkpoint>& checkpoint = recovery_point_.checkpoint();
  const bool is_listed = checkpoint && !checkpoint->files.empty() &&
                         checkpoint->files.back().fold.base == segment->base();
  return is_listed ? checkpoint->files.back().fold : SegmentFold(segment->base());
}

host::Task<Result<Scrubbed>> DamageSearch::ScrubOnce(Offset from, size_t max_bytes) {
  const Segments& segments = log_.segments;
  const Segments::Seen before = segments.seen();
  if (segments.empty()) co_return Scrubbed{log_.ends.end, std::nullopt};
  SegmentPointer segment = segments.Of(from);
  if (segment->end() <= from) {
    SegmentPointer next = segments.After(segment->base());
    if (!next) co_return Scrubbed{from, std::nullopt};
    segment = std::move(next);
  }
  const SegmentFold sealed = SealedPart(segment);
  if (sealed.end <= from) co_return Scrubbed{from, std::nullopt};
  auto scrubbed = co_await ScrubSegment(segment, sealed, from, max_bytes);
  if (scrubbed) co_return scrubbed;
  const bool is_missing = co_await files_.ReportIfMissing(segment, scrubbed.error(), before);
  if (!is_missing) co_return scrubbed;
  co_return Scrubbed{sealed.end, std::nullopt};
}

host::Task<Result<Scrubbed>> DamageSearch::ScrubSegment(SegmentPointer segment, SegmentFold sealed,
                                                        Offset from, size_t max_bytes) {
  const Segments& segments = log_.segments;
  const Segments::Seen before = segments.seen();
  if (auto loaded = co_await files_.Load(segment); !loaded) {
    co_return std::unexpected(loaded.error());
  }
  auto [position, order] = PlaceOf(log_, *segment, from);
  auto file = co_await files_.Reader(segment);
  if (!file) co_return std::unexpected(file.error());
  const Span span{position, std::max(position, sealed.bytes)};
  auto scanned = co_await ScanOrdered(segment, *file, order, span, from, max_bytes);
  // A replacement that is under way may have put another file under the same name.
  if (scanned && !scanned->fault.empty()) co_await log_.turns.BeforeArranging();
  // Not to be judged.
  if (segments.seen() != before) co_return Scrubbed{from, std::nullopt};
  if (!scanned) co_return std::unexpected(scanned.error());
  const uint64_t bytes = scanned->position - position;
  if (scanned->is_enough) co_return Scrubbed{scanned->least, std::nullopt, bytes};
  if (scanned->fault.empty()) co_return Scrubbed{sealed.end, std::nullopt, bytes};
  for (const Damage& known : log_.damages.all()) {
    const bool is_it = known.bytes > 0 && known.position == scanned->position;
    if (is_it && known.from == scanned->least) co_return Scrubbed{known.to, std::nullopt, bytes};
  }
  Damage damage = DamageAt(log_.RecordsPath(segment->base()), scanned->position, scanned->least,
                           sealed.end, scanned->fault);
  log_.Report(damage);
  co_return Scrubbed{sealed.end, damage, bytes};
}

host::Task<Result<DamageSearch::OrderedEnd>> DamageSearch::ScanOrdered(SegmentPointer segment,
                                                                       FilePointer file,
                                                                       BatchOrder order, Span span,
                                                                       Offset beyond,
                                                                       size_t max_bytes) {
  const uint64_t begin = span.from;
  OrderedScan ordered(order, begin);
  bool is_enough = false;
  bool is_judged = false;
  auto scanned = co_await Scan(
      file, log_.RecordsPath(segment->base()), begin, span.to, BatchRun::Check::kChecksums,
      [&](const BatchHeader& header, uint64_t at) -> std::string {
        std::string fault = ordered.Take(header, at);
        is_judged = !fault.empty();
        is_enough = !is_judged && ordered.least() > beyond && at - begin >= max_bytes;
        return is_enough ? "enough" : fault;
      });
  if (!scanned) co_return std::unexpected(scanned.error());
  std::string fault = is_enough ? "" : scanned->fault;
  // What stands before a fault may be at fault itself.
  if (!is_enough && !is_judged) {
    Result<Bytes> behind;
    if (!fault.empty()) behind = co_await ReadFile(file, scanned->position, records::kHeaderBytes);
    if (!behind) co_return std::unexpected(behind.error());
    std::string last = ordered.TakeLast(scanned->position, behind->view());
    if (!last.empty()) fault = std::move(last);
  }
  if (fault.empty() && ordered.position() == segment->bytes()) {
    auto gap = co_await JudgeTrailingGap(file, segment->file.fold, ordered.least());
    if (!gap) co_return std::unexpected(gap.error());
    fault = *gap;
  }
  co_return OrderedEnd{ordered.position(), ordered.least(), is_enough, std::move(fault)};
}

host::Task<Result<std::optional<Damage>>> DamageSearch::Diagnose() {
  co_await host::Yield(log_.host.strand);
  const Segments& segments = log_.segments;
  while (true) {
    if (log_.turns.is_abandoned() || !log_.turns.MayRead()) co_return log_.Over();
    if (log_.damages.empty()) co_return std::optional<Damage>();
    const Damage damage = log_.damages.first();
    if (damage.bytes > 0 || segments.empty()) co_return damage;
    SegmentPointer segment = segments.Of(damage.from);
    if (damage.from < segment->base() || damage.from >= segment->end()) co_return damage;
    const Segments::Seen before = segments.seen();
    auto found = co_await FindIn(segment, damage.from);
    if (segments.seen() != before) continue;
    if (!found) co_return std::unexpected(found.error());
    const Offset from = found->empty() ? damage.from : std::min(damage.from, found->front().from);
    log_.damages.LookedAt(from, segment->end(), *found);
  }
}

host::Task<Result<std::vector<Damage>>> DamageSearch::FindIn(SegmentPointer segment, Offset from) {
  if (auto loaded = co_await files_.Load(segment); !loaded)
    co_return std::unexpected(loaded.error());
  auto [position, order] = PlaceOf(log_, *segment, from);
  // The segment may lose its indexes while it is read, and grow.
  const Looked looked{segment->indexes, {segment->bytes(), segment->end()}};
  auto file = co_await files_.Reader(segment);
  if (!file) co_return std::unexpected(file.error());
  std::vector<Damage> found;
  std::string path = log_.RecordsPath(segment->base());
  while (true) {
    const Span span{position, looked.end.position};
    auto scanned =
        co_await ScanOrdered(segment, *file, order, span, Offset::Max(), looked.end.position);
    if (!scanned) co_return std::unexpected(scanned.error());
    if (scanned->fault.empty()) co_return std::move(found);
    if (scanned->position == looked.end.position) {
      // It is not the file that the segment describes, so none of it counts.
      found.assign(1, DamageAt(path, 0, segment->base(), looked.end.offset, scanned->fault));
      found.front().bytes = looked.end.position;
      co_return std::move(found);
    }
    if (found.empty() && scanned->position == position && from > segment->base()) {
      // What comes before it tells which offsets are lost.
      co_return co_await FindIn(segment, segment->base());
    }
    const Offset least = scanned->least;
    const auto may_follow = [&](const BatchHeader& header, uint64_t at) {
      const BatchOrder there(*segment, *looked.indexes, at, least, log_.folds.epochs);
      return there.Judge(header, nullptr).empty();
    };
    auto next = co_await NextIntactBatch(*file, looked.indexes, {scanned->position, least},
                                         looked.end, recovery_point_.has_gaps_marker(), may_follow);
    if (!next) co_return std::unexpected(next.error());
    found.push_back({.file = path,
                     .position = scanned->position,
                     .bytes = next->position - scanned->position,
                     .from = scanned->least,
                     .to = next->offset,
                     .what = scanned->fault});
    if (found.back().to <= log_.ends.start) {
      found.pop_back();
      log_.intact_start = {segment, next->position, next->offset};
    }
    if (next->position == looked.end.position) co_return std::move(found);
    position = next->position;
    order = BatchOrder(*segment, *looked.indexes, position, next->offset, log_.folds.epochs);
  }
}

}  // namespace weir::log
