// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/appender.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"
#include "storage/log/format/recovery_table.h"

namespace weir::log {

using records::BatchHeader;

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
  log_.may_have_gaps |= header.base_offset > ends.end || header.count == 0;
  Pending pending{header, std::move(pieces), false, nullptr, nullptr};
  pending.is_essential = std::exchange(is_first_, false) || header.base_offset > ends.end ||
                         header.leader_epoch != log_.folds.epochs.latest() ||
                         (!log_.options.compacted && IsCompacted(header));
  if (planned_.bytes == 0) {
    pending.begins = true;
    // A truncation can leave closed segments above the recovery point.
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
  is_first_ = true;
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
    const auto identifiers = log_.segments.back()->identifiers;
    if (!identifiers->is_full()) continue;
    wrote = co_await identifiers->Write();
    if (log_.turns.is_abandoned()) break;
    if (!wrote) log_.Fail(wrote.error());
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
  auto file = co_await files_.Active();
  if (!file) co_return std::unexpected(file.error());
  SegmentPointer segment = log_.segments.back();
  const std::shared_ptr<IdentifierWriter> identifiers = segment->identifiers;
  Pieces pieces;
  uint64_t bytes = 0;
  for (Pending& pending : group) {
    const Bytes marker = pending.header.is_control() ? Join(pending.pieces) : Bytes();
    identifiers->Add(Identifier::Of(pending.header, segment->bytes() + bytes, marker.view()),
                     pending.is_essential);
    bytes += pending.header.size();
    if (pieces.empty()) pieces.swap(pending.pieces);
    for (Bytes& piece : pending.pieces) pieces.push_back(std::move(piece));
  }
  if (identifiers->has_unwritten_essential()) CO_RETURN_IF_ERROR(co_await identifiers->Write());
  auto wrote = co_await WriteFile(*file, segment->bytes(), std::move(pieces), NextHint());
  if (!wrote) {
    co_return std::unexpected(wrote.error().While("writing " + log_.RecordsPath(segment->base())));
  }
  for (const Pending& pending : group) {
    SegmentFold& fold = segment->file.fold;
    fold.Add(pending.header, log_.options.index_interval_bytes, segment->indexes.get());
    if (pending.marks) recovery_point_.Move({fold, pending.marks});
  }
  identifiers->BatchesWritten();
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
  const std::optional<Checkpoint>& checkpoint = recovery_point_.checkpoint();
  if (done && checkpoint && checkpoint->end > base) {
    done = co_await recovery_point_.Write(recovery_point_.CheckpointOf(base),
                                          RecoveryPoint::Names::kSynced);
  }
  // Otherwise recovery would take a gap between two segments for a lost file.
  if (done && checkpoint && log_.may_have_gaps &&
      !(checkpoint->facts && checkpoint->facts->may_have_gaps)) {
    done = co_await recovery_point_.Write(*checkpoint, RecoveryPoint::Names::kSynced);
  }
  if (!done) co_return done;
  host::Disk& disk = log_.host.disk;
  auto file = co_await OpenFile(disk, log_.Path(IdentifiersName(base)), host::OpenMode::kCreate);
  if (file) file = co_await OpenFile(disk, log_.RecordsPath(base), host::OpenMode::kCreate);
  if (file && !PLANTED_BUG("log: the name of a segment is not synced")) {
    done = co_await SyncFolderNames(disk, log_.folder);
  }
  if (!file) done = std::unexpected(file.error());
  if (!done) co_return done;
  auto segment = std::make_shared<Segment>(base);
  segment->created = segment->file.written_at = log_.host.clock.WallNow();
  segment->identifiers = NewIdentifierWriter(disk, log_.folder, base, 0);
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

host::Task<Result<void>> Appender::CloseSoon() {
  co_await log_.turns.BeforeArranging();
  if (log_.turns.IsOver()) co_return log_.Over();
  if (!Rests() || log_.turns.HasChanges()) {
    wants_roll_ = true;
    co_return Result<void>();
  }
  Turns::Busy busy(log_.turns, Work::kArrange);
  auto closed = co_await CloseActive();
  busy.End();
  recovery_point_.Start();
  co_return closed;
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
