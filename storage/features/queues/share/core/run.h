// SPDX-License-Identifier: Apache-2.0
// Consecutive unfinished records of a share partition that are all in the same state. Values.
#pragma once

#include <algorithm>
#include <cstdint>

#include "common/base/ids.h"
#include "common/base/strong.h"
#include "common/base/time.h"

namespace weir::share {

// Keys with the same hash are ordered as if they were one key.
using KeyHash = Strong<struct KeyHashTag, uint64_t>;
inline constexpr KeyHash kNoKey{0};

using LockId = Strong<struct LockIdTag, int64_t>;

// Progress is stored in pages of this many offsets.
using PageIndex = Strong<struct PageIndexTag, int64_t>;
inline constexpr int64_t kPageOffsets = 1024;

inline PageIndex PageOf(Offset offset) { return PageIndex(offset.value() / kPageOffsets); }
inline Offset BeginOf(PageIndex page) { return Offset(page.value() * kPageOffsets); }

// In the year 2527. Later due times are treated as this one.
inline constexpr WallTime kDueMax{(int64_t{1} << 44) - 1};
inline constexpr WallTime kNoDue{0};
// Above the highest delivery limit.
inline constexpr int16_t kAttemptsMax = 31;

enum class RecordState : uint8_t {
  kAvailable,
  kAcquired,
  // Waits for its due time.
  kDelayed,
  // Waits for an earlier record of its key, and then for its due time, if it has one.
  kBlocked,
  // These two wait for their dead letter.
  kRejected,
  kExhausted,
};

struct Run {
  Offset first;
  Offset end;
  RecordState state = RecordState::kAvailable;
  // Deliveries that have ended, so acquiring a record does not change what is stored.
  int16_t attempts = 0;
  // Only if delayed or blocked.
  WallTime due = kNoDue;
  // Only if acquired.
  LockId lock;
  // Invariant: a run with a key has one record.
  KeyHash key = kNoKey;

  bool operator==(const Run&) const = default;

  int64_t size() const { return end - first; }
  bool awaits_dead_letter() const {
    return state == RecordState::kRejected || state == RecordState::kExhausted;
  }

  // The part of it in [from, to).
  Run Within(Offset from, Offset to) const {
    Run part = *this;
    part.first = std::max(first, from);
    part.end = std::min(end, to);
    return part;
  }

  // The same records with nothing to wait for but `time`.
  Run PendingUntil(WallTime time) const {
    Run next = In(time == kNoDue ? RecordState::kAvailable : RecordState::kDelayed);
    next.due = time;
    return next;
  }

  Run In(RecordState next) const {
    return {.first = first, .end = end, .state = next, .attempts = attempts, .key = key};
  }

  // What a page keeps of it. Locks end with the leader, and a load works out what is blocked.
  Run Stored() const { return awaits_dead_letter() ? *this : PendingUntil(due); }

  bool IsContinuedBy(const Run& next) const {
    return end == next.first && state == next.state && attempts == next.attempts &&
           due == next.due && lock == next.lock && key == kNoKey && next.key == kNoKey;
  }
};

}  // namespace weir::share
