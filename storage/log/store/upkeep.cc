// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/upkeep.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/host/sleep.h"

namespace weir::log {

void Upkeep::Start(Offset limit, std::optional<WallTime> now) {
  log_.folds.transactions.Forget(log_.ends.start, limit);
  if (log_.turns.MayKeep()) log_.Spawn(Run(limit, now));
}

host::Task<void> Upkeep::Run(Offset limit, std::optional<WallTime> now) {
  Turns::Busy keeping(log_.turns, Work::kUpkeep);
  co_await host::Yield(log_.host.strand);
  co_await log_.turns.BeforeArranging();
  if (!log_.turns.IsOver() && !log_.turns.HasChanges()) {
    Turns::Busy busy(log_.turns, Work::kArrange);
    if (!recovery_point_.has_mark()) files_.FitActiveIndexes();
    auto kept = co_await Retain(limit, now);
    if (kept) kept = co_await retired_.RemoveDue();
    if (kept) kept = co_await ClearDoubt();
    if (kept) kept = co_await recovery_point_.CompleteFolds();
    // No journal names the batches of a `cache` log, so a kill must not lose many identifiers.
    if (kept && !log_.options.flush && log_.segments.has_active()) {
      const auto identifiers = log_.segments.back()->identifiers;
      if (identifiers && !identifiers->buffer().empty()) kept = co_await identifiers->Write();
    }
    if (!kept) deleter_.Failed(kept.error());
    busy.End();
    recovery_point_.RenewIfCurrent();
    if (IsCheckpointDue()) RequestCheckpoint();
    ForgetIdle();
    recovery_point_.Start();
  }
  keeping.End();
}

bool Upkeep::IsCheckpointDue() const {
  return !recovery_point_.has_mark() && !recovery_point_.IsYoung();
}

// Thousands of logs can be due at once, and producers' syncs would queue behind all of theirs.
void Upkeep::RequestCheckpoint() {
  if (directory_turns_ == nullptr) return appender_.Mark();
  if (std::exchange(awaits_turn_, true)) return;
  host::Spawn<std::shared_ptr<const void>>(
      directory_turns_->Take(), [this, owner = log_.owner](std::shared_ptr<const void> turn) {
        if (const auto held = owner.lock()) log_.Spawn(CheckpointIn(std::move(turn)));
      });
}

host::Task<void> Upkeep::CheckpointIn([[maybe_unused]] std::shared_ptr<const void> turn) {
  awaits_turn_ = false;
  // The next upkeep asks again for a log that is busy.
  if (log_.turns.IsOver() || !log_.turns.MayArrange() || !IsCheckpointDue()) co_return;
  appender_.Mark();
  recovery_point_.Start();
  co_await log_.turns.BeforeArranging();
}

host::Task<Result<void>> Upkeep::Retain(Offset limit, std::optional<WallTime> now) {
  const RetentionRules& rules = log_.options.retention;
  limit = std::min(limit, log_.ends.written);
  // What is written is not compacted: the last records of a log at rest would wait for ever.
  const bool is_overdue = log_.options.compacted && appender_.IsOverdue();
  if (is_overdue && appender_.Rests()) {
    if (auto closed = co_await appender_.CloseActive(); !closed) co_return closed;
  }
  RetentionPlan plan = deleter_.PlanOf(rules, log_.ends.start, limit, now);
  if (plan.takes_active) {
    // First what is closed: on a full disk that is the room which closing another takes.
    RetentionPlan closed =
        deleter_.PlanOf(rules, log_.ends.start, log_.segments.back()->base(), now);
    if (closed.segments > 0) {
      if (auto deleted = co_await deleter_.CarryOut(closed); !deleted) co_return deleted;
    }
    // Only a log at rest: where something comes, the active segment is not too old for long.
    const bool goes_on =
        appender_.Rests() && deleter_.PlanOf(rules, log_.ends.start, limit, now).takes_active;
    if (!goes_on) co_return Result<void>();
    if (auto sealed = co_await appender_.CloseActive(); !sealed) co_return sealed;
    plan = deleter_.PlanOf(rules, log_.ends.start, limit, now);
  }
  if (plan.segments == 0) co_return Result<void>();
  co_return co_await deleter_.CarryOut(plan);
}

// Only recovery folds a log. So the log ends as a crash would end it, and is opened anew.
host::Task<Result<void>> Upkeep::ClearDoubt() {
  if (!log_.folds.transactions.has_missed()) co_return Result<void>();
  // The remaining ranges may never be repaired, but a repair that makes progress goes on first.
  constexpr Duration kRepairPauseMax = std::chrono::seconds(5);
  const Instant now = log_.host.clock.Now();
  const bool has_paused = now - recovery_point_.repaired_at().value_or(now) >= kRepairPauseMax;
  if (!log_.damages.empty() && !has_paused) co_return Result<void>();
  CO_RETURN_IF_ERROR(co_await recovery_point_.DropIncompleteSnapshots());
  if (const auto& saved = recovery_point_.checkpoint(); saved && !saved->damages.empty()) {
    CO_RETURN_IF_ERROR(co_await recovery_point_.Write(*saved, RecoveryPoint::Names::kSynced));
  }
  co_return weir::Fail(Error::Kind::kUnavailable,
                       log_.folder + " is reopened to rebuild its producer state");
}

// What is all in its files need not be held in memory.
void Upkeep::ForgetIdle() {
  files_.ForgetIndexes();
  const bool rests = log_.segments.has_active() && log_.turns.IsQuiet() &&
                     !log_.turns.IsArranging() && appender_.is_empty();
  const std::optional<Checkpoint>& checkpoint = recovery_point_.checkpoint();
  if (!rests || !checkpoint || checkpoint->files.empty()) return;
  if (checkpoint->files.back() == log_.segments.back()->file) files_.ForgetActive();
}

}  // namespace weir::log
