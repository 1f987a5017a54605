// SPDX-License-Identifier: Apache-2.0
// Decides whether the leader of a mirrored partition may fetch, and what it reports as its problem.
// Pure.
//
// Invariants:
// - Only a partition that is copying appends, and it stops copying once it has diverged.
// - Nothing is appended after the log is sealed.
// - What it knows of the log holds for one leader epoch.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

#include "common/base/backoff.h"
#include "common/collections/compact_queue.h"
#include "common/metadata/mirror.h"
#include "storage/features/mirroring/core/problem.h"

namespace weir::mirror {

// What the metadata says about the partition.
struct CopyAssignment {
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
  metadata::MirroredTopic topic = {};
  metadata::MirroredPartition stored = {};
  bool is_paused = false;
};

class CopyControl {
 public:
  // A leader that ran further ahead would push its followers out of the ISR.
  static constexpr size_t kUncommittedBytesMax = 16 << 20;

  explicit CopyControl(Instant now) : untroubled_at_(now) {}

  void Assign(CopyAssignment assignment);
  // The metadata no longer has the partition or its mirror.
  void Unassign() { assignment_.is_paused = true; }
  const CopyAssignment& assignment() const { return assignment_; }

  bool is_copying() const;
  bool awaits_followers() const { return term_.uncommitted_bytes > kUncommittedBytesMax; }
  // It may be fetched from then on. Never: something else must happen first.
  Instant ready_at() const;
  // When it last got a batch.
  Instant served_at() const { return served_at_; }

  void Appended(Offset end, size_t bytes, Instant now);
  void Committed(Offset high_watermark);

  void Succeed() { trouble_.Clear(); }
  void Fail(Problem problem, Instant now);
  void RetryAt(Instant time) { retry_at_ = time; }
  void Diverge() { term_.has_diverged = true; }
  // The controller has not stored it yet.
  bool must_report_divergence() const;

  // Each leader seals again, since it cannot know how far an earlier one came.
  bool must_seal() const;
  void Sealed(Offset end);
  // True once the sealing batches are committed, and then not again until EndCount.
  bool BeginCount(Offset high_watermark);
  // Without a count, or from an earlier epoch, it has to be repeated.
  void EndCount(LeaderEpoch epoch, std::optional<int32_t> aborted_count);
  // Of the transactions that sealing has aborted. With it, the partition can be promoted.
  std::optional<int32_t> aborted_count() const { return term_.aborted_count; }

  std::optional<Problem> CurrentProblem(bool is_under_min_isr) const;
  void NoteUntroubled(Instant now) { untroubled_at_ = now; }
  Instant troubled_since() const { return trouble_.error() ? trouble_.since() : untroubled_at_; }

 private:
  // What ends with a leader epoch.
  struct Term {
    bool has_diverged = false;
    // The end and the size of each append that is not committed.
    CompactQueue<std::pair<Offset, size_t>> uncommitted;
    size_t uncommitted_bytes = 0;
    std::optional<Offset> sealed_end;
    bool is_counting = false;
    std::optional<int32_t> aborted_count;
  };

  CopyAssignment assignment_{.is_paused = true};
  Term term_;
  Backoff<Problem> trouble_;
  Instant retry_at_;
  Instant served_at_;
  Instant untroubled_at_;
};

}  // namespace weir::mirror
