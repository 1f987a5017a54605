// SPDX-License-Identifier: Apache-2.0
// A partition's log as the cleaner sees it. While the log is being opened, cut or closed it has
// nothing to clean, and what was asked of it is refused. One strand; outlived by its partition.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/host/agreed_clock.h"
#include "common/host/strand.h"
#include "storage/broker/directories/high_watermarks.h"
#include "storage/compaction/driver/cleanable_log.h"
#include "storage/partition/partition.h"

namespace weir::broker {

class CompactedLog final : public compaction::CleanableLog {
 public:
  CompactedLog(host::Strand& strand, const host::AgreedClock& clock,
               partition::Partition* partition, HighWatermarks& high_watermarks)
      : strand_(strand), clock_(clock), partition_(partition), high_watermarks_(high_watermarks) {}

  Offset start() const override;
  Offset end() const override;
  Offset stable_end() const override;
  bool awaits_repair() const override;
  void SaveStableEnd(Callback<void()> done) override { high_watermarks_.WriteOwn(std::move(done)); }
  Offset clean_everywhere() const override { return partition_->clean_everywhere(); }
  bool has_earlier_records() const override {
    return partition_->settled_log() != nullptr && partition_->log_start() < start();
  }
  std::optional<WallTime> now() const override { return clock_.AgreedNow(); }
  std::vector<compaction::ClosedSegment> Closed() const override;
  compaction::ProducerBatches Producers() const override;
  void FindAborted(Offset from, Offset to,
                   Callback<void(Result<compaction::AbortedRanges>)> done) override;
  void Read(Offset from, Offset limit, size_t max_bytes,
            Callback<void(Result<Bytes>)> done) override;
  std::string CleanedPath(Offset base) const override;
  void Replace(std::vector<Offset> bases, Callback<void(Result<void>)> done) override;

 private:
  host::Strand& strand_;
  const host::AgreedClock& clock_;
  partition::Partition* const partition_;
  HighWatermarks& high_watermarks_;
};

}  // namespace weir::broker
