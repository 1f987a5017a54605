// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/time_search.h"

#include <algorithm>
#include <utility>

#include "common/host/sleep.h"
#include "storage/log/batch_time.h"
#include "storage/log/store/log_reader.h"

namespace weir::log {
namespace {

using records::BatchRun;
using Found = Answer<std::optional<TimedOffset>>;

constexpr size_t kReadBytes = 128 << 10;

}  // namespace

host::Task<Result<std::optional<TimedOffset>>> TimeSearch::Find(WallTime at, Offset limit) {
  if (at == kLargestTime) co_return co_await FindLargest(limit);
  co_return co_await FindFirst(at, limit);
}

// Skipping less is always right, so a failure is left to the read that follows.
host::Task<Offset> TimeSearch::Skip(WallTime at, Offset from, Offset limit) {
  co_await host::Yield(log_.host.strand);
  if (!log_.turns.MayRead() || from < log_.ends.start || from >= limit) co_return from;
  const std::vector<SegmentPointer>& all = log_.segments.all();
  const auto first = std::ranges::upper_bound(all, from, {}, &Segment::end);
  const auto found = std::find_if(
      first, all.end(), [&](const SegmentPointer& each) { return each->file.fold.largest >= at; });
  if (found == all.end()) co_return limit;
  const SegmentPointer segment = *found;
  const Segments::Seen before = log_.segments.seen();
  Offset next = segment->base();
  const auto loaded = co_await files_.Load(segment);
  if (loaded && log_.segments.seen() == before) {
    next = segment->indexes->times.LastBefore(at).value_or(next);
  }
  co_return std::clamp(next, from, limit);
}

// By halves, since what is largest of all may be above the limit, or deleted: mostly it is neither,
// and found at once, or little before.
host::Task<Result<std::optional<TimedOffset>>> TimeSearch::FindLargest(Offset limit) {
  co_await host::Yield(log_.host.strand);
  std::optional<TimedOffset> largest;
  int64_t least = 0;
  int64_t most = -1;
  for (const SegmentPointer& segment : log_.segments.all()) {
    most = std::max(most, segment->file.fold.largest.ms);
  }
  for (int64_t step = 0; least <= most; step = 2 * step + 1) {
    const int64_t at = largest ? least + (most - least) / 2 : std::max(least, most - step);
    auto found = co_await FindFirst(WallTime{at}, limit);
    if (!found) co_return std::unexpected(found.error());
    if (*found) {
      largest = **found;
      least = largest->timestamp.ms + 1;
    } else {
      most = at - 1;
    }
  }
  co_return std::move(largest);
}

host::Task<Result<std::optional<TimedOffset>>> TimeSearch::FindFirst(WallTime at, Offset limit) {
  co_await host::Yield(log_.host.strand);
  if (at == kEarliest) {
    const Offset start = log_.ends.start;
    co_return TimedOffset{start, {-1}, log_.folds.epochs.EpochAt(start).value_or(kNoLeaderEpoch)};
  }
  const Segments& segments = log_.segments;
  const uint64_t cuts = segments.seen().cuts;
  std::optional<TimedOffset> found;
  // Segments come and go meanwhile: what is left behind is passed over.
  Offset done(-1);
  while (!found) {
    if (!log_.turns.MayRead() || segments.seen().cuts != cuts) {
      co_return weir::Fail(Error::Kind::kUnavailable,
                           "the log in " + log_.folder + " is being cut or closed");
    }
    SegmentPointer segment = segments.After(done);
    if (!segment || segment->base() >= limit) break;
    const Segments::Seen before = segments.seen();
    if (segment->file.fold.largest >= at && segment->end() > log_.ends.start) {
      auto in_segment = co_await FindIn(segment, at);
      // Its file may be in the middle of being replaced.
      if (!in_segment) co_await log_.turns.BeforeArranging();
      if (segments.seen() != before) continue;
      if (!in_segment) co_return std::unexpected(in_segment.error());
      found = *in_segment;
    }
    done = segment->base();
  }
  if (found && found->offset >= limit) found.reset();
  co_return std::move(found);
}

host::Task<Result<std::optional<TimedOffset>>> TimeSearch::FindIn(SegmentPointer segment,
                                                                  WallTime at) {
  if (auto loaded = co_await files_.Load(segment); !loaded)
    co_return std::unexpected(loaded.error());
  // A reader of its own leaves the consumers' cursors alone.
  LogReader reader(log_, files_);
  Offset next = segment->indexes->times.LastBefore(at).value_or(segment->base());
  const Offset end = std::min(segment->end(), log_.ends.written);
  while (true) {
    const Offset start = log_.ends.start;
    next = std::max(next, start);
    if (next >= end) break;
    auto read = co_await reader.Read(next, end, {kReadBytes, LargeFirst::kWhole});
    if (log_.ends.start != start) continue;
    if (!read) co_return std::unexpected(read.error());
    if (read->empty()) break;
    BatchRun run(*std::move(read), BatchRun::Check::kHeaders);
    while (auto batch = *run.Next()) {
      next = batch->header.end_offset();
      if (batch->header.max_timestamp < at) continue;
      const auto find = [&] { return FindInBatch(batch->bytes, at, start); };
      const bool is_packed = batch->header.compression() != records::Compression::kNone;
      Found record = is_packed ? Found(std::nullopt) : find();
      if (is_packed) record = co_await host::Computed(log_.host.work, find);
      if (!record) {
        co_return weir::Fail(Error::Kind::kCorrupt,
                             log_.RecordsPath(segment->base()) + " is damaged at offset " +
                                 std::to_string(batch->header.base_offset.value()) + ": " +
                                 record.error().message);
      }
      if (*record) co_return *record;
    }
  }
  co_return std::optional<TimedOffset>();
}

}  // namespace weir::log
