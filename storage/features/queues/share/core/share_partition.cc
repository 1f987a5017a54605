// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/core/share_partition.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <utility>

#include "common/base/planted_bug.h"

namespace weir::share {
namespace {

// Each step handles one run, in about a microsecond.
constexpr int kStepsPerTick = 2048;
// With this many dirty pages a write is due although nobody waits for it, and with the larger
// number no more of the log is read until the coordinator has caught up.
constexpr size_t kDirtyPagesToWrite = 8;
constexpr size_t kDirtyPagesMax = 1024;
// The caller's timer is set again when it fires, and a Duration overflows after 292 years.
constexpr int64_t kTickAheadMsMax = 3'600'000;

WallTime DueAfterBackoff(const metadata::RetryBackoff& backoff, int attempts, WallTime now) {
  if (backoff.first <= Duration::zero()) return kNoDue;
  using Milliseconds = std::chrono::duration<double, std::milli>;
  const double grown = Milliseconds(backoff.first).count() * std::pow(backoff.factor, attempts - 1);
  const double delay = std::min(grown, Milliseconds(backoff.max).count());
  // The clock rounds down, so one more millisecond keeps the wait from being short.
  return std::min(kDueMax, WallTime{now.ms + static_cast<int64_t>(std::ceil(delay)) + 1});
}

std::string TextOf(Offset offset) { return std::to_string(offset.value()); }

}  // namespace

SharePartition::SharePartition(metadata::ShareGroupConfig config, const Summary& stored)
    : config_(std::move(config)),
      frontier_(stored.frontier),
      dirty_(stored.frontier),
      dead_letter_count_(stored.dead_letter_count),
      expired_count_(stored.expired_count),
      plan_(stored.dead_letter_plan),
      written_plan_(plan_) {
  CHECK_GE(frontier_, Offset(0));
}

SharePartition SharePartition::StartingAt(metadata::ShareGroupConfig config, Offset start) {
  SharePartition state(std::move(config), {.start = start, .frontier = start});
  state.RequestWriteOf(PageOf(start));
  return state;
}

Answer<void> SharePartition::Restore(const Page& page) {
  const auto runs = DecodePage(page);
  if (!runs) return std::unexpected(runs.error());
  if (runs_.Find(BeginOf(page.index)) || runs->back().end > frontier_) {
    return Refuse(ErrorCode::kCorruptMessage,
                  "page " + std::to_string(page.index.value()) +
                      " of its stored progress is out of order, or beyond the frontier " +
                      TextOf(frontier_));
  }
  if (PLANTED_BUG("share: forgets unfinished records on load")) return {};
  dirty_.CountStored(*runs);
  for (const Run& run : *runs) {
    const bool is_early = PLANTED_BUG("share: delivers early") && !run.awaits_dead_letter();
    Add(is_early ? run.PendingUntil(kNoDue) : run);
  }
  return {};
}

void SharePartition::TruncateTowards(Offset log_end) {
  CHECK(!is_dirty());
  CHECK_LT(log_end, frontier_);
  frontier_ = log_end;
  int steps = 0;
  for (auto last = runs_.FindLast(); last && last->end > log_end; last = runs_.FindLast()) {
    if (++steps > kStepsPerTick || dirty_.size() + 2 >= DirtyPages::kWritePages) {
      frontier_ = last->end;
      break;
    }
    const Run lost = last->Within(log_end, last->end);
    RequestWriteOf(PageOf(lost.first));
    runs_.Remove(lost);
    keys_.Remove({lost.key, lost.first});
  }
  RequestWriteOf(PageOf(frontier_));
}

void SharePartition::SetLogStart(Offset log_start) {
  log_start_ = std::max(log_start_, log_start);
  expired_count_ += std::max<int64_t>(log_start_ - frontier_, 0);
  SkipTo(log_start_);
}

int64_t SharePartition::Purge(Offset end) {
  int64_t unfinished = runs_.count() + std::max<int64_t>(0, end - frontier_);
  for (auto later = runs_.Find(end); later; later = runs_.Find(later->end)) {
    unfinished -= later->size();
  }
  purged_to_ = std::max(purged_to_, end);
  swept_to_ = Offset(0);
  SkipTo(end);
  // Even a purge of nothing must find out whether this leader is still the writer.
  RequestWriteOf(PageOf(frontier_));
  return unfinished;
}

void SharePartition::SkipTo(Offset frontier) {
  if (frontier <= frontier_) return;
  RequestWriteOf(PageOf(frontier_));
  frontier_ = frontier;
  RequestWriteOf(PageOf(frontier_));
}

void SharePartition::Tick(Now now) {
  while (const auto lock = locks_.FindExpired(now.monotonic)) ReleaseLock(*lock, now.wall);
  for (int steps = 0; steps < kStepsPerTick && Step(now.wall);) ++steps;
}

Instant SharePartition::NextTick(Now now) const {
  if (HasPendingStep(now.wall)) return now.monotonic;
  const std::optional<Run> delayed = runs_.FindFirstDue();
  if (!delayed) return locks_.next_expiry();
  const std::chrono::milliseconds wait(std::min(delayed->due.ms - now.wall.ms, kTickAheadMsMax));
  return std::min(locks_.next_expiry(), now.monotonic + wait);
}

bool SharePartition::HasPendingStep(WallTime now) const {
  return is_sweeping() || keys_.HasFinished(durable_) || FindDue(now) ||
         (!config_.orders_by_key && !keys_.empty()) ||
         (config_.dead_letter_topic.empty() && awaiting_dead_letter() > 0);
}

bool SharePartition::Step(WallTime now) {
  if (!HasPendingStep(now)) return false;
  if (is_sweeping()) {
    Sweep();
  } else if (keys_.HasFinished(durable_)) {
    UnblockFirstOf(keys_.RemoveFinished());
  } else if (const std::optional<Run> due = FindDue(now)) {
    Replace(*due, due->PendingUntil(kNoDue));
  } else if (!config_.orders_by_key && !keys_.empty()) {
    ForgetLastKey();
  } else {
    Finish(runs_.FindAwaitingDeadLetter(Offset(0)).value());
  }
  return true;
}

std::optional<Run> SharePartition::FindDue(WallTime now) const {
  if (PLANTED_BUG("share: delivers early")) now.ms += 1000;
  const std::optional<Run> first = runs_.FindFirstDue();
  return first && first->due <= now ? first : std::nullopt;
}

void SharePartition::Sweep() {
  const Offset floor = std::max(log_start_, purged_to_);
  const std::optional<Run> next = runs_.Find(swept_to_);
  if (!next || next->first >= floor) {
    swept_to_ = floor;
    return;
  }
  const bool is_purged = next->first < purged_to_;
  const Run run = next->Within(next->first, is_purged ? purged_to_ : floor);
  swept_to_ = run.end;
  // A member may still accept what it holds, and a dead letter can say that its record is gone.
  if (!is_purged && (run.state == RecordState::kAcquired || run.awaits_dead_letter())) return;
  if (!is_purged) expired_count_ += run.size();
  Finish(run);
}

void SharePartition::UnblockFirstOf(KeyHash key) {
  const std::optional<Offset> first = keys_.FirstOf(key);
  const std::optional<Run> run = first ? runs_.Find(*first) : std::nullopt;
  if (!run || run->first != *first || run->state != RecordState::kBlocked) return;
  Replace(*run, run->PendingUntil(run->due));
}

// It goes from the back, so what remains is in order if the setting is turned on again.
void SharePartition::ForgetLastKey() {
  const KeyOrder::Place place = keys_.back();
  keys_.Remove(place);
  const std::optional<Run> run = runs_.Find(place.second);
  if (!run || run->first != place.second) return;
  Run unordered = run->state == RecordState::kBlocked ? run->PendingUntil(run->due) : *run;
  unordered.key = kNoKey;
  Replace(*run, unordered);
}

bool SharePartition::UsesMemory(int64_t eighths) const {
  if (PLANTED_BUG("share: waiting records have no memory budget")) return false;
  const int64_t blocked_bytes = runs_.count(RecordState::kBlocked) * kBlockedRecordBytes;
  return estimated_bytes() >= memory_limits_.bytes_max / 8 * eighths ||
         blocked_bytes >= memory_limits_.blocked_bytes_max / 8 * eighths;
}

bool SharePartition::CanAdmit() const {
  return !is_at_waiting_limit() && !is_at_memory_limit() && dirty_.size() < kDirtyPagesMax;
}

std::optional<Offset> SharePartition::NextRead(Offset cursor, Offset readable_end) const {
  const auto available_from = [&](Offset from) -> std::optional<Offset> {
    const std::optional<Run> run = runs_.FindAvailable(from);
    return run && run->first < readable_end ? std::optional(run->first) : std::nullopt;
  };
  if (const auto next = available_from(cursor)) return next;
  if (frontier_ < readable_end && CanAdmit()) return frontier_;
  return available_from(Offset(0));
}

void SharePartition::Offer(const LogSlice& slice, WallTime now) {
  CHECK_LE(slice.from, frontier_);
  Offset position = slice.from;
  std::optional<size_t> admitted_batch;
  for (const LogSlice::Span& span : slice.spans) {
    FinishAvailable(std::exchange(position, span.end), span.first);
    if (span.end <= frontier_) continue;
    if (admitted_batch == span.batch ? UsesMemory(/*eighths=*/8) : !CanAdmit()) return;
    admitted_batch = span.batch;
    SkipTo(span.first);
    Admit(span, now);
  }
  FinishAvailable(position, slice.end);
  SkipTo(slice.end);
}

void SharePartition::Admit(const LogSlice::Span& span, WallTime now) {
  const Run run{.first = frontier_, .end = span.end, .key = span.key};
  for (PageIndex page = PageOf(run.first); page <= PageOf(run.end); ++page) {
    dirty_.Mark(page, runs_);
  }
  frontier_ = run.end;
  const bool is_delayed = span.due > std::max(now, kNoDue);
  Add(run.PendingUntil(is_delayed ? std::min(span.due, kDueMax) : kNoDue));
  if (is_delayed) RequestWrite();
}

void SharePartition::FinishAvailable(Offset first, Offset end) {
  while (first < end) {
    const std::optional<Run> run = runs_.FindAvailable(first);
    if (!run || run->first >= end) return;
    Finish(run->Within(first, end));
    first = run->end;
  }
}

std::optional<Offset> SharePartition::FirstAvailableIn(const LogSlice& slice) const {
  return share::FirstAvailableIn(slice, runs_);
}

template <class Change>
void SharePartition::ForEachIn(Offset first, Offset end, Change change) {
  while (first < end) {
    const std::optional<Run> run = runs_.Find(first);
    if (!run || run->first >= end) return;
    change(run->Within(first, end));
    first = run->end;
  }
}

Acquisition SharePartition::Acquire(const std::string& member, AcquireLimits limits, bool must_fit,
                                    const LogSlice& slice, Instant now) {
  CHECK(CanAcquire());
  const auto locks_left = static_cast<int32_t>(config_.locks_max - in_flight());
  limits.records_max = std::clamp(limits.records_max, 1, locks_left);
  Acquisition chosen = ChooseRecords(slice, runs_, {limits, must_fit, config_.delivery_limit});
  if (chosen.ranges.empty()) return chosen;
  const LockId lock = locks_.Create(member, now + config_.lock_duration);
  for (const AcquiredRange& range : chosen.ranges) {
    ForEachIn(range.first, range.last + 1, [&](const Run& run) { Lock(run, lock); });
  }
  if (PLANTED_BUG("share: two members get one record") && lock.value() % 4 == 0) {
    Return(member, chosen.ranges);
  }
  return chosen;
}

void SharePartition::Lock(const Run& run, LockId lock) {
  Run locked = run.In(RecordState::kAcquired);
  locked.lock = lock;
  Replace(run, locked);
}

// Consecutive offsets that are acknowledged in the same way.
struct SharePartition::Verdict {
  Offset first;
  Offset end;
  AckType type;
};

Answer<std::vector<SharePartition::Verdict>> SharePartition::VerdictsOf(
    std::span<const AckRange> ranges) {
  std::vector<Verdict> verdicts;
  for (const AckRange& range : ranges) {
    const auto invalid = [&range](const std::string& why) {
      return Refuse(ErrorCode::kInvalidRequest, "the acknowledgement of offsets " +
                                                    TextOf(range.first) + " to " +
                                                    TextOf(range.last) + " must " + why);
    };
    const Offset earliest = verdicts.empty() ? Offset(0) : verdicts.back().end;
    if (range.first < earliest || range.last < range.first || range.last == Offset::Max()) {
      return invalid("ascend, and begin at " + TextOf(earliest) + " or later");
    }
    const int64_t size = range.last - range.first + 1;
    if (range.types.size() != 1 && std::ssize(range.types) != size) {
      return invalid("have one type, or one for each offset");
    }
    const int64_t step = range.types.size() == 1 ? size : 1;
    Offset first = range.first;
    for (const AckType type : range.types) {
      if (type < AckType::kGap || type > AckType::kRenew) {
        return invalid("be 0 (gap), 1 (accept), 2 (release), 3 (reject) or 4 (renew)");
      }
      if (verdicts.empty() || verdicts.back().end != first || verdicts.back().type != type) {
        verdicts.push_back({first, first, type});
      }
      verdicts.back().end = first += step;
    }
  }
  return verdicts;
}

Answer<void> SharePartition::CheckHeld(const std::string& member, const Verdict& verdict) const {
  if (verdict.type == AckType::kRenew && !config_.allows_renewal) {
    return Refuse(
        ErrorCode::kInvalidRecordState,
        "locks cannot be renewed while the group's share.renew.acknowledge.enable is false");
  }
  for (Offset offset = verdict.first; offset < verdict.end;) {
    const std::optional<Run> run = runs_.Find(offset);
    if (run && run->first == offset && locks_.IsHeldBy(*run, member)) {
      offset = run->end;
      continue;
    }
    // A client may report a gap where it was given no record.
    const Offset finished_to = run ? run->first : frontier_;
    if (verdict.type != AckType::kGap || finished_to <= offset) {
      return Refuse(ErrorCode::kInvalidRecordState,
                    "the member does not hold offset " + TextOf(offset) +
                        ": its lock has expired, or the record was acknowledged before");
    }
    offset = finished_to;
  }
  return {};
}

Answer<Version> SharePartition::Acknowledge(const std::string& member,
                                            std::span<const AckRange> ranges, Now now) {
  const auto verdicts = VerdictsOf(ranges);
  if (!verdicts) return std::unexpected(verdicts.error());
  for (const Verdict& verdict : *verdicts) {
    RETURN_IF_ERROR(CheckHeld(member, verdict));
  }
  const Version before = version();
  std::optional<LockId> renewed;
  for (const Verdict& verdict : *verdicts) {
    ForEachIn(verdict.first, verdict.end, [&](const Run& run) {
      switch (verdict.type) {
        case AckType::kGap:
        case AckType::kAccept:
          return Finish(run);
        case AckType::kRelease:
          return Release(run, now.wall);
        case AckType::kReject:
          return GiveUp(run, RecordState::kRejected);
        case AckType::kRenew:
          if (!renewed) renewed = locks_.Create(member, now.monotonic + config_.lock_duration);
          return Lock(run, *renewed);
      }
    });
  }
  return version() == before ? Version() : version();
}

void SharePartition::Return(const std::string& member, std::span<const AcquiredRange> ranges) {
  for (const AcquiredRange& range : ranges) {
    ForEachIn(range.first, range.last + 1, [&](const Run& run) {
      if (!locks_.IsHeldBy(run, member) || run.attempts + 1 != range.delivery_count) return;
      Replace(run, run.PendingUntil(kNoDue));
    });
  }
}

void SharePartition::ReleaseAll(const std::string& member, Now now) {
  for (const LockId lock : locks_.LocksOf(member)) ReleaseLock(lock, now.wall);
}

void SharePartition::ReleaseLock(LockId lock, WallTime now) {
  for (const auto& [first, end] : locks_.RangesOf(lock)) {
    ForEachIn(first, end, [&](const Run& run) {
      if (run.lock == lock) Release(run, now);
    });
  }
}

void SharePartition::Release(const Run& run, WallTime now) {
  const int attempts = run.attempts + 1;
  if (attempts >= std::min(config_.delivery_limit, kAttemptsMax)) {
    return GiveUp(run, RecordState::kExhausted);
  }
  Run released = run.PendingUntil(DueAfterBackoff(config_.backoff, attempts, now));
  ++released.attempts;
  Replace(run, released);
}

void SharePartition::GiveUp(const Run& run, RecordState reason) {
  if (config_.dead_letter_topic.empty()) return Finish(run);
  Run dead = run.In(reason);
  dead.attempts = static_cast<int16_t>(std::min<int>(run.attempts + 1, kAttemptsMax));
  Replace(run, dead);
}

std::vector<Run> SharePartition::DeadLetters(size_t runs_max, Offset from) const {
  std::vector<Run> dead;
  auto next = runs_.FindAwaitingDeadLetter(from);
  for (; next && dead.size() < runs_max; next = runs_.FindAwaitingDeadLetter(next->end)) {
    dead.push_back(*next);
  }
  return dead;
}

void SharePartition::Archive(const Run& run) {
  // A purge may have finished some of them meanwhile.
  ForEachIn(run.first, run.end, [this](const Run& left) {
    CHECK(left.awaits_dead_letter());
    Finish(left);
  });
  dead_letter_count_ += run.size();
}

void SharePartition::SetDeadLetterPlan(std::string plan) {
  if (plan == plan_) return;
  plan_ = std::move(plan);
  RequestWriteOf(PageOf(frontier_));
  plan_version_ = version();
}

bool SharePartition::needs_write() const {
  return dirty_.taken() < requested_ || dirty_.size() >= kDirtyPagesToWrite;
}

StateWrite SharePartition::TakeWrite() {
  StateWrite write = dirty_.TakeWrite(runs_, frontier_);
  write.summary.dead_letter_count = dead_letter_count_;
  write.summary.expired_count = expired_count_;
  if (write.version >= plan_version_) written_plan_ = plan_;
  write.summary.dead_letter_plan = written_plan_;
  return write;
}

void SharePartition::Committed(Version version) {
  CHECK_GE(version, durable_);
  CHECK_LE(version, dirty_.taken());
  durable_ = version;
}

void SharePartition::Add(Run run) {
  if (run.key != kNoKey) {
    const bool is_behind = keys_.FirstOf(run.key) && !PLANTED_BUG("share: ignores key order");
    if (is_behind && !run.awaits_dead_letter()) run.state = RecordState::kBlocked;
    keys_.Add({run.key, run.first});
  }
  runs_.Add(run);
}

void SharePartition::Replace(const Run& run, const Run& next) {
  if (run.Stored() != next.Stored()) RequestWriteOf(PageOf(run.first));
  runs_.Remove(run);
  runs_.Add(next);
  if (next.state == RecordState::kAcquired) locks_.Add(next);
  if (run.state != RecordState::kAcquired) return;
  locks_.Remove(run);
  // The sweep has passed over it while it was in flight.
  swept_to_ = std::min(swept_to_, run.first);
}

void SharePartition::Finish(const Run& run) {
  RequestWriteOf(PageOf(run.first));
  runs_.Remove(run);
  if (run.state == RecordState::kAcquired) locks_.Remove(run);
  if (run.key != kNoKey) keys_.Finish({run.key, run.first}, version());
}

void SharePartition::RequestWriteOf(PageIndex page) {
  dirty_.Mark(page, runs_);
  RequestWrite();
}

}  // namespace weir::share
