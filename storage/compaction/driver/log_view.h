// SPDX-License-Identifier: Apache-2.0
// An open log as the cleaner sees it.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/compaction/driver/cleanable_log.h"
#include "storage/log/log.h"

namespace weir::compaction {

class LogView final : public CleanableLog {
 public:
  using TellTime = std::function<std::optional<WallTime>()>;

  // The log outlives it. `stable_end` says below which offset nothing is ever cut.
  LogView(log::Log* log, std::function<Offset()> stable_end, TellTime now)
      : log_(*log), stable_end_(std::move(stable_end)), now_(std::move(now)) {}

  Offset start() const override { return log_.start(); }
  Offset end() const override { return log_.end(); }
  Offset stable_end() const override { return log_.transactions().StableEnd(stable_end_()); }
  // It has no other replicas that it knows of.
  Offset clean_everywhere() const override { return Offset::Max(); }
  std::optional<WallTime> now() const override { return now_(); }
  std::vector<ClosedSegment> Closed() const override;
  ProducerBatches Producers() const override { return log_.ProducerBatches(); }
  void FindAborted(Offset from, Offset to, Callback<void(Result<AbortedRanges>)> done) override;
  void Read(Offset from, Offset limit, size_t max_bytes,
            Callback<void(Result<Bytes>)> done) override {
    log_.Read(from, limit, max_bytes, std::move(done));
  }
  std::string CleanedPath(Offset base) const override { return log_.CleanedPath(base); }
  void Replace(std::vector<Offset> bases, Callback<void(Result<void>)> done) override {
    log_.Replace(std::move(bases), std::move(done));
  }

 private:
  log::Log& log_;
  const std::function<Offset()> stable_end_;
  const TellTime now_;
};

}  // namespace weir::compaction
