// SPDX-License-Identifier: Apache-2.0
// One share group's progress in one partition (KIP-932), as the partition's leader holds it. Every
// record below the frontier is finished, unless it is in the table of runs. Pure: the caller reads
// the log, passes the time, and stores what TakeWrite returns. See docs/design/share-groups.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/base/error_code.h"
#include "common/metadata/share_config.h"
#include "storage/broker/share/delivery.h"
#include "storage/features/queues/share/core/acquisition.h"
#include "storage/features/queues/share/core/dirty_pages.h"
#include "storage/features/queues/share/core/key_order.h"
#include "storage/features/queues/share/core/locks.h"
#include "storage/features/queues/share/core/memory_limits.h"
#include "storage/features/queues/share/core/page.h"
#include "storage/features/queues/share/core/run_table.h"

namespace weir::share {

// Locks expire by the monotonic clock. Due times outlive the leader, so they use the wall clock.
struct Now {
  Instant monotonic;
  WallTime wall;
};

class SharePartition {
 public:
  // Continues from stored progress. Restore must follow for each page, in ascending order.
  SharePartition(metadata::ShareGroupConfig config, const Summary& stored);
  Answer<void> Restore(const Page& page);

  // For a group that is new to the partition. It needs a write before anything is acquired.
  static SharePartition StartingAt(metadata::ShareGroupConfig config, Offset start);

  // After a load, if the log now ends below the frontier. Lowers the frontier towards `log_end` by
  // as much as fits one write, which must be taken before any other call.
  void TruncateTowards(Offset log_end);

  // Applies to what happens from now on. Existing locks and due times stay.
  void Configure(metadata::ShareGroupConfig config) { config_ = std::move(config); }
  // The frontier stops at these limits. What is in memory already stays.
  void LimitMemory(MemoryLimits limits) { memory_limits_ = limits; }
  // Either stops the frontier. It needs an eighth of the memory to be free to move again, so that a
  // batch is not read once for each of its records.
  bool is_at_waiting_limit() const { return waiting() >= config_.waiting_max; }
  bool is_at_memory_limit() const { return UsesMemory(/*eighths=*/7); }

  // Finishes the records below it, except those in flight or awaiting a dead letter.
  void SetLogStart(Offset log_start);
  // Finishes all records below `end`, and returns how many were unfinished.
  int64_t Purge(Offset end);
  // Those two take several ticks if many records wait. Nothing is acquired meanwhile.
  bool is_sweeping() const { return swept_to_ < std::max(log_start_, purged_to_); }

  // Expires locks and delays, and does a bounded amount of other pending work.
  void Tick(Now now);
  Instant NextTick(Now now) const;

  bool CanAcquire() const { return !is_sweeping() && in_flight() < config_.locks_max; }
  // Where the log has something to offer below `readable_end`. Available records from `cursor` on
  // come first, then the frontier, and then the available records before `cursor`.
  std::optional<Offset> NextRead(Offset cursor, Offset readable_end) const;
  // Learns the records from the frontier on, and finishes available ones that the log has lost.
  void Offer(const LogSlice& slice, WallTime now);
  std::optional<Offset> FirstAvailableIn(const LogSlice& slice) const;
  // `slice` was offered, and CanAcquire(). `must_fit` is as in AcquisitionRules.
  Acquisition Acquire(const std::string& member, AcquireLimits limits, bool must_fit,
                      const LogSlice& slice, Instant now);

  // These are as in SharePartitions. An acknowledgement may be confirmed once durable() has reached
  // the version that it returns.
  Answer<Version> Acknowledge(const std::string& member, std::span<const AckRange> ranges, Now now);
  void Return(const std::string& member, std::span<const AcquiredRange> ranges);
  void ReleaseAll(const std::string& member, Now now);

  // The first records from `from` on that await a dead letter. Their state is durable once
  // version() is.
  std::vector<Run> DeadLetters(size_t runs_max, Offset from = Offset(0)) const;
  // Their dead letters are durable.
  void Archive(const Run& run);
  // An encoded DeadLetterPlan, or empty. It replaces the stored one only after all earlier changes,
  // so no record leaves the stored plan before it is durably archived.
  void SetDeadLetterPlan(std::string plan);
  const std::string& dead_letter_plan() const { return plan_; }
  bool is_dead_letter_plan_durable() const { return plan_version_ <= durable_; }

  // Changes that nobody waits for, such as a frontier that acquisitions have moved, are only dirty.
  bool needs_write() const;
  bool is_dirty() const { return dirty_.size() > 0; }
  // Makes all changes so far need a write.
  void RequestWrite() { requested_ = version(); }
  StateWrite TakeWrite();
  void Committed(Version version);
  Version version() const { return dirty_.version(); }
  Version durable() const { return durable_; }

  Offset frontier() const { return frontier_; }
  int64_t available() const { return runs_.count(RecordState::kAvailable); }
  int64_t in_flight() const { return runs_.count(RecordState::kAcquired); }
  int64_t delayed() const { return runs_.count(RecordState::kDelayed); }
  int64_t awaiting_dead_letter() const {
    return runs_.count(RecordState::kRejected) + runs_.count(RecordState::kExhausted);
  }
  int64_t waiting() const { return runs_.count() - available() - in_flight(); }
  // Of all that grows with the number of waiting records. The estimate takes constant time.
  int64_t estimated_bytes() const {
    return static_cast<int64_t>(runs_.estimated_bytes() + keys_.estimated_bytes());
  }
  size_t allocated_bytes() const { return runs_.allocated_bytes() + keys_.allocated_bytes(); }

 private:
  struct Verdict;

  static Answer<std::vector<Verdict>> VerdictsOf(std::span<const AckRange> ranges);
  Answer<void> CheckHeld(const std::string& member, const Verdict& verdict) const;
  // Calls `change` with each run's part in [first, end). It may change that part.
  template <class Change>
  void ForEachIn(Offset first, Offset end, Change change);

  bool UsesMemory(int64_t eighths) const;
  bool CanAdmit() const;
  void Admit(const LogSlice::Span& span, WallTime now);
  void FinishAvailable(Offset first, Offset end);
  void SkipTo(Offset frontier);
  void Lock(const Run& run, LockId lock);
  void ReleaseLock(LockId lock, WallTime now);
  void Release(const Run& run, WallTime now);
  void GiveUp(const Run& run, RecordState reason);

  bool HasPendingStep(WallTime now) const;
  // False if there was nothing to do.
  bool Step(WallTime now);
  std::optional<Run> FindDue(WallTime now) const;
  void Sweep();
  void UnblockFirstOf(KeyHash key);
  void ForgetLastKey();

  // Every change of a record goes through one of these.
  void Add(Run run);
  void Replace(const Run& run, const Run& next);
  void Finish(const Run& run);
  void RequestWriteOf(PageIndex page);

  metadata::ShareGroupConfig config_;
  MemoryLimits memory_limits_;
  Offset frontier_;
  RunTable runs_;
  Locks locks_;
  KeyOrder keys_;
  DirtyPages dirty_;
  Version requested_;
  Version durable_;
  int64_t dead_letter_count_ = 0;
  int64_t expired_count_ = 0;
  std::string plan_;
  Version plan_version_;
  // As of the last write that was taken.
  std::string written_plan_;

  // Invariant: neither is above the frontier.
  Offset log_start_;
  Offset purged_to_;
  // The runs below it need not be finished because of those two.
  Offset swept_to_;
};

}  // namespace weir::share
