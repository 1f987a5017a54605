// SPDX-License-Identifier: Apache-2.0
// What this leader has appended and is not committed yet: so much and no more. A value.
#pragma once

#include <algorithm>
#include <deque>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace weir::quorum {

class Uncommitted {
 public:
  Uncommitted(size_t entries_max, size_t bytes_max)
      : entries_max_(entries_max), bytes_max_(bytes_max) {}

  // An entry that is larger than the bound by itself still passes, alone.
  bool HasRoomFor(size_t bytes) const {
    if (entries_.size() >= entries_max_) return false;
    return entries_.empty() || bytes_ + bytes <= bytes_max_;
  }
  void Add(LogIndex index, size_t bytes, Instant now) {
    entries_.push_back({index, bytes, now});
    bytes_ += bytes;
  }
  void CommittedTo(LogIndex index, Instant now) {
    while (!entries_.empty() && entries_.front().index <= index) {
      bytes_ -= entries_.front().bytes;
      entries_.pop_front();
      committed_at_ = now;
    }
  }
  // For how long the oldest entry has waited.
  Duration Age(Instant now) const {
    return entries_.empty() ? Duration() : now - entries_.front().appended_at;
  }
  // For how long entries have waited while none committed. A long queue does not raise it.
  Duration Stall(Instant now) const { return std::min(Age(now), now - committed_at_); }
  void Clear() {
    entries_.clear();
    bytes_ = 0;
  }

 private:
  struct Entry {
    LogIndex index;
    size_t bytes;
    Instant appended_at;
  };
  const size_t entries_max_;
  const size_t bytes_max_;
  // Ascending.
  std::deque<Entry> entries_;
  // Of them all.
  size_t bytes_ = 0;
  Instant committed_at_;
};

}  // namespace weir::quorum
