// SPDX-License-Identifier: Apache-2.0
// Reads one partition on both sides of a mirror, and compares it slice by slice. It holds one slice
// of each side. One strand; its tasks borrow it.
#pragma once

#include <cstddef>
#include <optional>

#include "common/host/task.h"
#include "common/host/work.h"
#include "storage/features/mirroring/compare/core/batch_comparison.h"
#include "storage/features/mirroring/compare/core/removal.h"

namespace weir::mirror {

struct EpochEnd {
  LeaderEpoch epoch;
  Offset end;
};

class LogReader {
 public:
  virtual ~LogReader() = default;

  // `offset` is below the high watermark. A larger first batch is read whole.
  virtual host::Task<Answer<LogSlice>> Read(Offset offset, size_t max_bytes) = 0;
  // As Kafka's OffsetForLeaderEpoch: the last epoch up to this one, and where it ends. For one that
  // is older than all records, that is the log's start. Nothing if the log cannot tell.
  virtual host::Task<Answer<std::optional<EpochEnd>>> EndOf(LeaderEpoch epoch) = 0;
};

class LogComparison {
 public:
  // The readers and `work` outlive it.
  LogComparison(LogReader& local, LogReader& source, host::Work& work, ComparisonRules rules,
                size_t slice_bytes)
      : local_{&local}, source_{&source}, work_(work), rules_(rules), slice_bytes_(slice_bytes) {}

  LogReader& local() const { return *local_.reader; }
  LogReader& source() const { return *source_.reader; }

  // Compares from `from` towards `to`, as far as one slice of each side reaches. Returns where it
  // has stopped, which is above `from`.
  host::Task<Answer<Offset>> CompareNext(Offset from, Offset to, ComparisonTally& tally);
  // Lowers `end`, which is above 0, if it would split a batch of either side.
  host::Task<Answer<Offset>> RoundDown(Offset end);

 private:
  struct Side {
    LogReader* reader = nullptr;
    Offset from = {};
    LogSlice slice = {};
  };

  host::Task<Answer<void>> Load(Offset offset);

  Side local_;
  Side source_;
  host::Work& work_;
  const ComparisonRules rules_;
  const size_t slice_bytes_;
};

}  // namespace weir::mirror
