// SPDX-License-Identifier: Apache-2.0
// Up to which time a copy has everything that its source had. A deposed leader that is cut off from
// its cluster still responds, so its high watermark counts only for as long as it is known to have
// led. Pure.
#pragma once

#include <algorithm>
#include <optional>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace weir::mirror {

class RecoveryPoint {
 public:
  // As the source's leader has told it.
  WallTime time() const { return time_; }
  // The same, but no later than that leader is known to have led. This is what users are told.
  WallTime confirmed_time() const { return confirmed_time_; }
  bool is_behind() const { return awaited_.has_value(); }
  // The latest that the source has told.
  std::optional<Offset> source_end() const {
    return latest_ ? std::optional(latest_->end) : std::nullopt;
  }
  // When the source had that end.
  WallTime observed_at() const { return latest_ ? latest_->time : WallTime(); }

  // An earlier leader had come this far.
  void RaiseTo(WallTime time) {
    time_ = std::max(time_, time);
    confirmed_time_ = std::max(confirmed_time_, time);
  }

  // At `time` or later, the high watermark of the source's leader in `epoch` was `end`.
  void ObserveSource(Offset end, LeaderEpoch epoch, WallTime time) {
    // Only a leader that still has its followers can raise it.
    if (latest_ && latest_->epoch == epoch && latest_->end < end) {
      ConfirmLeader(epoch, latest_->time);
    }
    latest_ = {end, epoch, time};
    if (!awaited_) awaited_ = latest_;
  }

  // At `time`, the source was still in this leader epoch.
  void ConfirmLeader(LeaderEpoch epoch, WallTime time) {
    led_until_ = epoch == led_in_ ? std::max(led_until_, time) : time;
    led_in_ = epoch;
    RaiseConfirmedTime();
  }

  void ObserveCommit(Offset high_watermark) {
    if (!awaited_ || !latest_) return;
    if (high_watermark >= latest_->end) {
      Reach(*latest_);
      awaited_.reset();
    } else if (high_watermark >= awaited_->end) {
      Reach(*awaited_);
      awaited_ = latest_;
    }
  }

 private:
  struct Sample {
    Offset end;
    LeaderEpoch epoch;
    WallTime time;
  };

  void Reach(const Sample& sample) {
    reached_ = sample;
    time_ = std::max(time_, sample.time);
    RaiseConfirmedTime();
  }

  void RaiseConfirmedTime() {
    if (!reached_ || reached_->epoch != led_in_) return;
    confirmed_time_ = std::max(confirmed_time_, std::min(reached_->time, led_until_));
  }

  WallTime time_;
  WallTime confirmed_time_;
  LeaderEpoch led_in_ = kNoLeaderEpoch;
  WallTime led_until_;
  std::optional<Sample> reached_;
  // The oldest that the copy has not reached. Under steady writes it never reaches the latest.
  std::optional<Sample> awaited_;
  std::optional<Sample> latest_;
};

}  // namespace weir::mirror
