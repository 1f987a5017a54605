// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/appender.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"

namespace weir::log {

using records::BatchHeader;

namespace {

// A gap counts as this much towards the next checkpoint, which keeps the tail index small.
constexpr uint64_t kBytesPerGap = 8 << 10;

}  // namespace

Appender::Appender(LogState& log, SegmentFiles& files, Syncer& syncer,
                   RecoveryPoint& recovery_point, uint64_t unmarked_bytes)
    : log_(log),
      files_(files),
      syncer_(syncer),
      recovery_point_(recovery_point),
      unmarked_bytes_(unmarked_bytes) {
  PlanFromFiles();
}

void Appender::Add(const BatchHeader& header, Pieces pieces, WallTime now) {
  Ends& ends = log_.ends;
  CHECK_GE(header.base_offset, ends.end);
  CHECK_EQ(SizeOf(pieces), header.size());
  if (header.base_offset > ends.end) {
    has_gap_ = is_tail_index_stale_ = true;
    log_.gaps.Add(ends.end, header.base_offset);
    unmarked_bytes_ += kBytesPerGap;
  }
  if (header.leader_epoch != log_.folds.epochs.latest()) is_tail_index_stale_ = true;
  Pending pending{header, std::move(pieces), false, nullptr, nullptr};
  if (planned_.bytes == 0) {
    pending.begins = true;
    // Recovery closes a corrupt segment without a checkpoint, and a repair needs one.
    if (!log_.segments.empty() && !recovery_point_.IsCurrent()) {
      pending.rolls = std::make_shared<const Folds>(log_.folds);
    }
  } else if (wants_roll_ || MustRoll(planned_, log_.options.roll, planned_jitter_ms_,
                                     planned_created_, header, now)) {
    pending.begins = true;
    pending.rolls = std::make_shared<const Folds>(log_.folds);
  }
  // Where the log's start divides its first batch, that begins below what was there.
  syncer_.Append(std::max(ends.end, ends.start), header, pending.pieces);
  if (pending.begins) BeginPlanned(header.base_offset, now);
  planned_.Add(header, log_.options.index_interval_bytes, nullptr);
  log_.folds.epochs.Assign(header.leader_epoch, header.base_offset);
  log_.folds.producers.Apply(header);
  const Bytes marker =
      header.is_control() ? Join(pending.pieces).Slice(records::kHeaderBytes) : Bytes();
  log_.folds.transactions.Apply(header, marker.view());
  ends.end = header.end_offset();
  unmarked_bytes_ += header.size();
  if (wants_mark_ || unmarked_bytes_ >= log_.options.recovery_bytes) {
    pending.marks = std::make_shared<const Folds>(log_.folds);
    wants_mark_ = false;
    unmarked_bytes_ = 0;
  }
  pending_.push_back(std::move(pending));
}

void Appender::BeginBelowStart(Offset base) {
  log_.ends.end = base;
  log_.folds.epochs.TruncateTo(base);
  log_.gaps.TruncateTo(base);
}

void Appender::BeginPlanned(Offset base, WallTime now) {
  planned_ = SegmentFold(base);
  wants_roll_ = false;
  planned_created_ = now;
  planned_jitter_ms_ = 0;
  const RollRules& rules = log_.options.roll;
  const int64_t jitter_max = std::min(rules.jitter_ms, rules.ms);
  if (jitter_max > 0) {
    planned_jitter_ms_ =
        static_cast<int64_t>(log_.host.random.Next() % static_cast<uint64_t>(jitter_max));
  }
}

void Appender::PlanFromFiles() {
  const Offset end = log_.ends.end;
  log_.gaps.TruncateTo(end);
  if (!log_.segments.empty()) log_.gaps.Add(log_.segments.back()->end(), end);
  is_tail_index_stale_ = true;
  BeginPlanned(log_.ends.end, log_.host.clock.WallNow());
  if (!log_.segments.has_active()) return;
  planned_ = log_.segments.back()->file.fold;
  planned_created_ = log_.segments.back()->created;
}

void Appender::Start() {
  if (log_.turns.MayWrite() && !pending_.empty()) log_.Spawn(Loop());
}

host::Task<void> Appender::Loop() {
  Turns::Busy busy(log_.turns, Work::kWrite);
  while (!log_.turns.failed() && !pending_.empty()) {
    std::vector<Pending> group = TakeGroup();
    auto wrote = co_await WriteGroup(std::move(group));
    if (log_.turns.is_abandoned()) break;
    if (!wrote) {
      log_.Fail(wrote.error());
      break;
    }
    syncer_.Start();
    recovery_point_.Start();
    log_.events->OnWritten(log_.ends.written);
    if (log_.turns.is_abandoned()) break;
    syncer_.TellDurable();
    if (log_.turns.is_abandoned()) break;
  }
  busy.End();
  // The journal asks once. It may have asked while the last batch was on its way, or a roll was
  // past its sync: also where that then failed.
  syncer_.Start();
}

std::vector<Appender::Pending> Appender::TakeGroup() {
  constexpr size_t kGroupBytesMax = 4 << 20;
  std::vector<Pending> group;
  size_t bytes = 0;
  while (!pending_.empty() && (group.empty() || !pending_.front().begins)) {
    bytes += pending_.front().header.size();
    if (!group.empty() && bytes > kGroupBytesMax) break;
    group.push_back(std::move(pending_.front()));
    pending_.pop_front();
  }
  return group;
}

host::Task<Result<void>> Appender::WriteGroup(std::vector<Pending> group) {
  if (group.front().begins) {
    auto started = co_await StartSegment(group.front().header.base_offset, group.front().rolls);
    if (!started) co_return started;
  }
  if (LacksGapsMarker()) {
    if (auto marked = co_await recovery_point_.EnsureGapsMarker(); !marked) co_return marked;
  }
  CO_RETURN_IF_ERROR(co_await UpdateTailIndex());
  auto file = co_await files_.Active();
  if (!file) co_return std::unexpected(file.error());
  Pieces pieces;
  uint64_t bytes = 0;
  for (Pending& pending : group) {
    bytes += pending.header.size();
    for (Bytes& piece : pending.pieces) pieces.push_back(std::move(piece));
  }
  SegmentPointer segment = log_.segments.back();
  auto wrote = co_await WriteFile(*file, segment->bytes(), std::move(pieces), NextHint());
  if (!wrote) {
    co_return std::unexpected(wrote.error().While("writing " + log_.RecordsPath(segment->base())));
  }
  for (const Pending& pending : group) {
    SegmentFold& fold = segment->file.fold;
    fold.Add(pending.header, log_.options.index_interval_bytes, segment->indexes.get());
    if (pending.marks) recovery_point_.Move({fold, pending.marks});
  }
  segment->file.written_at = log_.host.clock.WallNow();
  log_.ends.written = segment->end();
  CHECK_LE(log_.ends.written, log_.ends.end);
  syncer_.Wrote(bytes);
  co_return Result<void>();
}

host::WriteHint Appender::NextHint() const {
  if (syncer_.JournalsAll()) return host::WriteHint::kJournaled;
  if (log_.options.is_background) return host::WriteHint::kBackground;
  if (!log_.options.flush) return host::WriteHint::kLazy;
  return is_follower_ ? host::WriteHint::kUnread : host::WriteHint::kNone;
}

bool Appender::LacksGapsMarker() const {
  return (has_gap_ || log_.options.compacted) && !recovery_point_.has_gaps_marker();
}

// It also describes the batches that are still pending.
host::Task<Result<void>> Appender::UpdateTailIndex() {
  if (!std::exchange(is_tail_index_stale_, false)) co_return Result<void>();
  TailIndex index{log_.gaps, log_.folds.epochs};
  if (const auto& saved = recovery_point_.checkpoint()) {
    index.epochs.DropBefore(recovery_point_.lagging_end().value_or(saved->end));
  }
  co_return co_await log_.tail_index.Write(std::move(index));
}

host::Task<Result<void>> Appender::StartSegment(Offset base, FoldsPointer rolls) {
  co_await log_.turns.BeforeRoll();
  if (log_.turns.failed()) co_return std::unexpected(*log_.turns.failed());
  // Only the first batch of all may reach below the log's start.
  if (!log_.segments.empty()) CHECK_GE(base, log_.ends.written);
  Turns::Busy busy(log_.turns, Work::kArrange);
  Turns::Busy rolling(log_.turns, Work::kRoll);
  auto made = co_await MakeSegment(base, std::move(rolls));
  rolling.End();
  busy.End();
  co_return made;
}

host::Task<Result<void>> Appender::MakeSegment(Offset base, FoldsPointer rolls) {
  Result<void> done;
  if (rolls) done = co_await recovery_point_.Roll(*rolls);
  if (done) done = co_await recovery_point_.EnsureFolder();
  if (done && LacksGapsMarker()) done = co_await recovery_point_.EnsureGapsMarker();
  const std::optional<Checkpoint>& checkpoint = recovery_point_.checkpoint();
  if (done && checkpoint && checkpoint->end > base) {
    done = co_await recovery_point_.Write(recovery_point_.CheckpointOf(base),
                                          RecoveryPoint::Names::kSynced);
  }
  // A new index's name is synced together with the segment's.
  if (done) done = co_await UpdateTailIndex();
  if (!done) co_return done;
  host::Disk& disk = log_.host.disk;
  auto file = co_await OpenFile(disk, log_.RecordsPath(base), host::OpenMode::kCreate);
  if (file && !PLANTED_BUG("log: the name of a segment is not synced")) {
    done = co_await SyncFolderNames(disk, log_.folder);
  }
  if (!file) done = std::unexpected(file.error());
  if (!done) co_return done;
  auto segment = std::make_shared<Segment>(base);
  segment->created = segment->file.written_at = log_.host.clock.WallNow();
  log_.segments.Begin(std::move(segment));
  files_.SetActive(std::move(*file));
  co_return done;
}

host::Task<Result<void>> Appender::WritePending() {
  while (!pending_.empty()) {
    if (auto wrote = co_await WriteGroup(TakeGroup()); !wrote) co_return wrote;
  }
  co_return Result<void>();
}

bool Appender::Rests() const {
  return log_.turns.IsQuiet() && pending_.empty() && log_.ends.written == log_.ends.end;
}

bool Appender::IsOverdue() const {
  if (!log_.segments.has_active()) return false;
  const Segment& active = *log_.segments.back();
  return log::IsOverdue(active.file.fold, log_.options.roll, planned_jitter_ms_, active.created,
                        log_.host.clock.WallNow());
}

host::Task<Result<void>> Appender::CloseActive() {
  Turns::Busy busy(log_.turns, Work::kWrite);
  Turns::Busy rolling(log_.turns, Work::kRoll);
  BeginPlanned(log_.ends.end, log_.host.clock.WallNow());
  auto sealed = co_await recovery_point_.Seal(log_.folds, false);
  if (!sealed && sealed.error().kind == Error::Kind::kFull && pending_.empty()) {
    // It goes on as the active one.
    PlanFromFiles();
  } else if (!sealed) {
    log_.Fail(sealed.error());
  }
  rolling.End();
  busy.End();
  if (sealed) Start();
  // What asked meanwhile for a sync does not ask again.
  syncer_.Start();
  co_return sealed;
}

void Appender::Mark() {
  if (!log_.segments.has_active()) return;
  if (!pending_.empty() || !log_.turns.MayWrite() || log_.ends.written != log_.ends.end) {
    wants_mark_ = true;
    return;
  }
  recovery_point_.Move(
      {log_.segments.back()->file.fold, std::make_shared<const Folds>(log_.folds)});
}

}  // namespace weir::log
