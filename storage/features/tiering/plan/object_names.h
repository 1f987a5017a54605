// SPDX-License-Identifier: Apache-2.0
// Gives a leader's objects their ids, and derives the floor from those that may still be committed.
// It also remembers whether the sweep has yet to hear of garbage. Pure.
#pragma once

#include <cstdint>
#include <set>

#include "common/base/ids.h"
#include "storage/features/tiering/core/keys.h"

namespace weir::tier {

class ObjectNames {
 public:
  explicit ObjectNames(LeaderEpoch epoch) : epoch_(epoch) {}

  ObjectId Next(uint64_t nonce);
  // No later id is below a floor that was committed.
  void SkipTo(Serial committed_floor);

  // The floor stays at or below every later id until the returned hold is released.
  Serial Hold();
  void Release(Serial hold);
  // For a commit that references everything of the holds in `committed`.
  Serial Floor(const std::multiset<Serial>& committed = {}) const;

  // Some object that has an id will never be referenced, or is not any more.
  void AddGarbage();
  bool has_garbage() const { return garbage_count_ > reported_count_; }
  // What to pass to Reported once a commit with `floor` has succeeded. The sweep can only delete
  // what is below the floor, so later garbage needs another commit.
  int64_t ReportOf(Serial floor) const;
  bool CanReportGarbage() const { return ReportOf(Floor()) > reported_count_; }
  void Reported(int64_t report);

 private:
  Serial next() const { return {epoch_, next_sequence_}; }

  LeaderEpoch epoch_;
  int64_t next_sequence_ = 0;
  std::multiset<Serial> holds_;
  // All garbage is below this.
  Serial garbage_end_;
  int64_t garbage_count_ = 0;
  int64_t reported_count_ = 0;
};

}  // namespace weir::tier
