// SPDX-License-Identifier: Apache-2.0
// Up to which time a copy has everything that its source had. Pure.
#pragma once

#include <algorithm>
#include <optional>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace weir::mirror {

class RecoveryPoint {
 public:
  WallTime time() const { return time_; }
  bool is_behind() const { return awaited_.has_value(); }
  // The latest that the source has told.
  std::optional<Offset> source_end() const {
    return latest_ ? std::optional(latest_->end) : std::nullopt;
  }
  // When the source had that end.
  WallTime observed_at() const { return latest_ ? latest_->time : WallTime(); }

  // An earlier leader had come this far.
  void RaiseTo(WallTime time) { time_ = std::max(time_, time); }

  // At `time` or later, the source's high watermark was `end`.
  void ObserveSource(Offset end, WallTime time) {
    latest_ = {end, time};
    if (!awaited_) awaited_ = latest_;
  }

  void ObserveCommit(Offset high_watermark) {
    if (!awaited_ || !latest_) return;
    if (high_watermark >= latest_->end) {
      RaiseTo(latest_->time);
      awaited_.reset();
    } else if (high_watermark >= awaited_->end) {
      RaiseTo(awaited_->time);
      awaited_ = latest_;
    }
  }

 private:
  struct Sample {
    Offset end;
    WallTime time;
  };

  WallTime time_;
  // The oldest that the copy has not reached. Under steady writes it never reaches the latest.
  std::optional<Sample> awaited_;
  std::optional<Sample> latest_;
};

}  // namespace weir::mirror
