// SPDX-License-Identifier: Apache-2.0
#include "storage/compaction/driver/clean_run.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "common/host/homebound.h"
#include "common/host/sleep.h"
#include "storage/compaction/core/batch_filter.h"
#include "storage/compaction/core/dirty_scan.h"
#include "storage/compaction/core/offset_map.h"
#include "storage/compaction/driver/segment_batches.h"
#include "storage/log/files.h"

namespace weir::compaction {
namespace {

using Group = std::span<const ClosedSegment>;
using records::BatchRun;

constexpr Duration kCheckpointPatience = std::chrono::seconds(30);

// The map has a slot for every eight bytes that are dirty: more records than that would have keys
// of no length.
size_t MapBytes(const Cleanable& cleanable, const RunOptions& options) {
  uint64_t enough = cleanable.dirty_bytes / 8 * OffsetMap::kSlotBytes;
  return static_cast<size_t>(std::min<uint64_t>(enough, options.map_bytes));
}

std::unexpected<Error> MissingBatches(const ClosedSegment& segment) {
  return Fail(Error::Kind::kCorrupt, "the log is damaged before offset " +
                                         std::to_string(segment.end.value()) +
                                         ": some batches are missing");
}

// Lives in the frame of CleanLog.
class Run {
 public:
  Run(host::Host host, CleanableLog* log, const Cleanable& cleanable,
      const CompactionConfig& config, const RunOptions& options, std::shared_ptr<Throttle> throttle,
      std::shared_ptr<RunStop> stop)
      : host_(host),
        log_(*log),
        cleanable_(cleanable),
        config_(config),
        options_(options),
        throttle_(std::move(throttle)),
        stop_(std::move(stop)),
        map_(MapBytes(cleanable, options), KeyHasher{host.random.Next(), host.random.Next()}) {}

  host::Task<Result<RunReport>> Go();

 private:
  // What is written in the place of a group.
  struct Output {
    // Nothing as long as all that was judged stays as it is, in a group of one segment.
    log::FilePointer file;
    // What stays as it is, of which nothing was written yet: its bytes, and where it ends.
    uint64_t unwritten_front = 0;
    Offset front_end;
    uint64_t written = 0;
    Pieces pieces;
    uint64_t pieces_bytes = 0;
    // What it will have if all that is not judged yet stays as it is.
    uint64_t bytes_max = 0;

    uint64_t bytes() const { return unwritten_front + written + pieces_bytes; }
    // By how much a batch may grow, so that every position in the segment has 32 bits.
    uint64_t room() const {
      constexpr uint64_t kSegmentBytesMax = std::numeric_limits<int32_t>::max();
      return kSegmentBytesMax - std::min(kSegmentBytesMax, bytes_max);
    }
  };
  using Batches = std::vector<BatchRun::Batch>;
  using Verdicts = std::vector<BatchFilter::Verdict>;

  host::Task<bool> TrySaveStableEnd();
  host::Task<Result<void>> MapDirty();
  host::Task<Result<bool>> MapSegment(ClosedSegment segment);
  // These two run beside the strand. False where no more can be mapped.
  bool Map(const Batches& batches);
  static Verdicts Judge(const Batches& batches, Offset group_end, BatchFilter& filter,
                        Output& output);
  host::Task<Result<void>> CleanGroup(Group group, BatchFilter& filter);
  host::Task<Result<void>> WriteGroup(Group group, BatchFilter& filter, Output& output);
  host::Task<Result<void>> Put(Group group, Offset end, BatchFilter::Verdict verdict,
                               Output& output);
  host::Task<Result<void>> Begin(Group group, Output& output);
  host::Task<Result<void>> WriteFront(const ClosedSegment& segment, Output& output);
  host::Task<Result<void>> Replace(Group group, Output& output);
  host::Task<Result<void>> Flush(Output& output);
  // Pays for bytes that were read or written.
  host::Task<Result<void>> Pay(uint64_t bytes);

  host::Host host_;
  CleanableLog& log_;
  const Cleanable cleanable_;
  const CompactionConfig config_;
  const RunOptions options_;
  const std::shared_ptr<Throttle> throttle_;
  const std::shared_ptr<RunStop> stop_;
  std::vector<ClosedSegment> closed_;
  OffsetMap map_;
  std::optional<DirtyScan> scan_;
  RunReport report_;
};

host::Task<Result<RunReport>> Run::Go() {
  closed_ = log_.Closed();
  std::erase_if(closed_, [&](const auto& segment) { return segment.end > cleanable_.end; });
  // As they are now: what they write from here on is not cleaned.
  FilterScope scope{.map = &map_,
                    .now = log_.now(),
                    .delete_retention_ms = config_.delete_retention_ms,
                    .clean_everywhere = log_.clean_everywhere(),
                    .first_dirty = cleanable_.first_dirty,
                    .has_earlier_records = log_.has_earlier_records(),
                    .producers = log_.Producers()};
  auto aborted = co_await host::Await<Result<AbortedRanges>>(
      [&](auto done) { log_.FindAborted(log_.start(), cleanable_.end, std::move(done)); });
  if (stop_->is_asked) co_return RunStop::Stopped();
  if (!aborted) co_return std::unexpected(aborted.error());
  scan_.emplace(cleanable_.first_dirty, &map_, *aborted);
  scope.aborted = std::move(*aborted);
  if (auto mapped = co_await MapDirty(); !mapped) co_return std::unexpected(mapped.error());
  report_.clean_end = scope.mapped_end = scan_->mapped_end();
  report_.keys = map_.size();
  report_.map_bytes = map_.bytes();
  if (report_.clean_end == cleanable_.first_dirty) co_return report_;
  // Records are about to go in favour of the mapped ones. If an unclean election loses those, the
  // replica must know that they were committed, also after a crash in the middle of this run.
  const bool is_saved = co_await TrySaveStableEnd();
  if (stop_->is_asked) co_return RunStop::Stopped();
  // Any other cause than a full disk takes the data directory offline.
  if (!is_saved) co_return Fail(Error::Kind::kFull, "the high watermark cannot be checkpointed");
  scope.last_of_producers = scan_->last_of_producers();
  BatchFilter filter(std::move(scope));
  for (Group group : GroupSegments(closed_, report_.clean_end, config_)) {
    auto cleaned = co_await CleanGroup(group, filter);
    if (!cleaned) co_return std::unexpected(cleaned.error());
  }
  report_.records_before = filter.tally().records;
  report_.records_after = filter.tally().records_kept;
  report_.unreadable = filter.tally().unreadable;
  co_return report_;
}

// It gives up after a while, so that the failure is reported and another log gets its turn.
host::Task<bool> Run::TrySaveStableEnd() {
  host::Strand::TimerId timer = 0;
  const bool is_saved = co_await host::Await<bool>([&](auto done) {
    const auto finish = [first = std::make_shared<Callback<void(bool)>>(std::move(done))](bool ok) {
      if (*first) std::exchange(*first, nullptr)(ok);
    };
    timer =
        host_.strand.RunAt(host_.clock.Now() + kCheckpointPatience, [finish] { finish(false); });
    log_.SaveStableEnd(host::Homebound(host_.strand, Callback<void()>([finish] { finish(true); })));
  });
  host_.strand.Cancel(timer);
  co_return is_saved;
}

host::Task<Result<void>> Run::MapDirty() {
  for (const ClosedSegment& segment : closed_) {
    if (segment.end <= cleanable_.first_dirty) continue;
    auto goes_on = co_await MapSegment(segment);
    if (!goes_on) co_return std::unexpected(goes_on.error());
    if (!*goes_on) co_return Result<void>();
  }
  scan_->ReachedEnd(cleanable_.end);
  co_return Result<void>();
}

// False where no more can be mapped.
host::Task<Result<bool>> Run::MapSegment(ClosedSegment segment) {
  Offset from = std::max(segment.base, cleanable_.first_dirty);
  SegmentBatches reader(log_, from, segment.end, options_.piece_bytes, stop_);
  while (true) {
    auto piece = co_await reader.Next();
    if (!piece) co_return std::unexpected(piece.error());
    const bool goes_on = co_await host::Computed(host_.work, [&] { return Map(piece->batches); });
    if (!goes_on) co_return false;
    if (auto paid = co_await Pay(piece->bytes); !paid) co_return std::unexpected(paid.error());
    if (piece->is_last) co_return true;
  }
}

bool Run::Map(const Batches& batches) {
  return std::ranges::all_of(batches, [this](const BatchRun::Batch& batch) {
    return scan_->Take(batch.header, batch.bytes.view());
  });
}

Run::Verdicts Run::Judge(const Batches& batches, Offset group_end, BatchFilter& filter,
                         Output& output) {
  Verdicts verdicts;
  for (const BatchRun::Batch& batch : batches) {
    const bool closes_segment = batch.header.end_offset() == group_end;
    verdicts.push_back(filter.Judge(batch.header, batch.bytes, closes_segment, output.room()));
    output.bytes_max += verdicts.back().batch.size();
    output.bytes_max -= std::min<uint64_t>(output.bytes_max, batch.bytes.size());
  }
  return verdicts;
}

host::Task<Result<void>> Run::CleanGroup(Group group, BatchFilter& filter) {
  Output output;
  for (const ClosedSegment& segment : group) output.bytes_max += segment.bytes;
  report_.bytes_before += output.bytes_max;
  auto done = co_await WriteGroup(group, filter, output);
  report_.bytes_after += output.bytes();
  if (!output.file) co_return done;
  if (done) done = co_await Replace(group, output);
  // Nobody will read it, and it may be large. Once it was stopped, the log may be gone.
  if (!done && !stop_->is_asked) {
    std::ignore = co_await log::RemovePath(host_.disk, log_.CleanedPath(group.front().base));
  }
  co_return done;
}

host::Task<Result<void>> Run::WriteGroup(Group group, BatchFilter& filter, Output& output) {
  for (const ClosedSegment& segment : group) {
    SegmentBatches reader(log_, segment.base, segment.end, options_.piece_bytes, stop_);
    uint64_t bytes_read = 0;
    for (bool is_last = false; !is_last;) {
      auto piece = co_await reader.Next();
      if (!piece) co_return std::unexpected(piece.error());
      is_last = piece->is_last;
      const Batches& batches = piece->batches;
      bytes_read += piece->bytes;
      const bool is_all_read = bytes_read >= segment.bytes;
      if (batches.empty() && !is_all_read && log_.start() <= segment.base) {
        co_return MissingBatches(segment);
      }
      if (batches.empty()) break;
      const bool ends_group = is_all_read && &segment == &group.back();
      const Offset group_end = ends_group ? batches.back().header.end_offset() : group.back().end;
      Verdicts verdicts = co_await host::Computed(
          host_.work, [&] { return Judge(batches, group_end, filter, output); });
      for (size_t i = 0; i < batches.size(); ++i) {
        const Offset end = batches[i].header.end_offset();
        auto put = co_await Put(group, end, std::move(verdicts[i]), output);
        if (!put) co_return put;
      }
      if (auto paid = co_await Pay(piece->bytes); !paid) co_return paid;
    }
  }
  if (output.file) co_return co_await Flush(output);
  co_return Result<void>();
}

host::Task<Result<void>> Run::Put(Group group, Offset end, BatchFilter::Verdict verdict,
                                  Output& output) {
  if (!output.file) {
    if (verdict.fate == BatchFilter::Fate::kKept && group.size() == 1) {
      output.unwritten_front += verdict.batch.size();
      output.front_end = end;
      co_return Result<void>();
    }
    if (auto begun = co_await Begin(group, output); !begun) co_return begun;
  }
  if (verdict.batch.empty()) co_return Result<void>();
  output.pieces_bytes += verdict.batch.size();
  output.pieces.push_back(std::move(verdict.batch));
  if (output.pieces_bytes < options_.piece_bytes) co_return Result<void>();
  co_return co_await Flush(output);
}

// With what was judged before, which stays as it was.
host::Task<Result<void>> Run::Begin(Group group, Output& output) {
  if (stop_->is_asked) co_return RunStop::Stopped();
  std::string path = log_.CleanedPath(group.front().base);
  auto file = co_await log::OpenFile(host_.disk, path, host::OpenMode::kCreate);
  if (!file) co_return std::unexpected(file.error());
  // A run before it may have been broken off.
  auto emptied = co_await log::TruncateFile(*file, 0);
  if (!emptied) co_return std::unexpected(emptied.error().While("emptying " + path));
  output.file = std::move(*file);
  if (output.unwritten_front == 0) co_return Result<void>();
  co_return co_await WriteFront(group.front(), output);
}

host::Task<Result<void>> Run::WriteFront(const ClosedSegment& segment, Output& output) {
  SegmentBatches reader(log_, segment.base, output.front_end, options_.piece_bytes, stop_);
  for (bool is_last = false; !is_last;) {
    auto piece = co_await reader.Next();
    if (!piece) co_return std::unexpected(piece.error());
    is_last = piece->is_last;
    for (const BatchRun::Batch& batch : piece->batches) output.pieces.push_back(batch.bytes);
    output.pieces_bytes += piece->bytes;
    output.unwritten_front -= std::min<uint64_t>(output.unwritten_front, piece->bytes);
    if (auto paid = co_await Pay(piece->bytes); !paid) co_return paid;
    if (auto wrote = co_await Flush(output); !wrote) co_return wrote;
  }
  if (output.unwritten_front > 0 && log_.start() <= segment.base) co_return MissingBatches(segment);
  output.unwritten_front = 0;
  co_return Result<void>();
}

host::Task<Result<void>> Run::Replace(Group group, Output& output) {
  auto synced = co_await log::SyncFile(output.file);
  if (!synced) co_return std::unexpected(synced.error().While("syncing a cleaned segment"));
  if (stop_->is_asked) co_return RunStop::Stopped();
  std::vector<Offset> bases;
  for (const ClosedSegment& segment : group) bases.push_back(segment.base);
  auto replaced = co_await host::Await<Result<void>>(
      [&](auto done) { log_.Replace(std::move(bases), std::move(done)); });
  // These are its segments no more.
  if (!replaced && replaced.error().kind == Error::Kind::kInvalid) {
    co_return Fail(Error::Kind::kUnavailable, replaced.error().message);
  }
  co_return replaced;
}

host::Task<Result<void>> Run::Flush(Output& output) {
  if (output.pieces.empty()) co_return Result<void>();
  uint64_t bytes = std::exchange(output.pieces_bytes, 0);
  auto wrote = co_await log::WriteFile(
      output.file, output.written, std::exchange(output.pieces, {}), host::WriteHint::kBackground);
  output.written += bytes;
  if (!wrote) co_return std::unexpected(wrote.error().While("writing a cleaned segment"));
  co_return co_await Pay(bytes);
}

host::Task<Result<void>> Run::Pay(uint64_t bytes) {
  // A run that is stopped ends soon, however slow it is to be.
  constexpr Duration kSleepMax = std::chrono::seconds(1);
  Instant until = host_.clock.Now() + throttle_->Take(bytes, host_.clock.Now());
  while (true) {
    if (stop_->is_asked) co_return RunStop::Stopped();
    Instant now = host_.clock.Now();
    if (now >= until) co_return Result<void>();
    Instant wake = std::min(until, now + kSleepMax);
    co_await host::SleepUntil(host_.strand, wake);
  }
}

}  // namespace

host::Task<Result<RunReport>> CleanLog(host::Host host, CleanableLog* log, Cleanable cleanable,
                                       CompactionConfig config, RunOptions options,
                                       std::shared_ptr<Throttle> throttle,
                                       std::shared_ptr<RunStop> stop) {
  Run run(host, log, cleanable, config, options, std::move(throttle), std::move(stop));
  co_return co_await run.Go();
}

}  // namespace weir::compaction
