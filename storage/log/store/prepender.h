// SPDX-License-Identifier: Apache-2.0
// Lowers a log's start, by putting a segment of earlier records before the first one. The first
// segment may begin below the start, with records that count for nothing. The new one then takes
// over the rest of it, and its place. One checkpoint makes the change, as for a Replacer.
#pragma once

#include <string>
#include <vector>

#include "storage/log/store/appender.h"
#include "storage/log/store/deleter.h"
#include "storage/log/store/log_reader.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/recovery_point.h"
#include "storage/log/store/retired_files.h"
#include "storage/log/store/segment_files.h"

namespace weir::log {

class Prepender {
 public:
  // They all outlive it.
  struct Parts {
    LogState& log;
    SegmentFiles& files;
    RecoveryPoint& recovery_point;
    Appender& appender;
    Deleter& deleter;
    LogReader& reader;
    RetiredFiles& retired;
  };
  explicit Prepender(Parts parts) : parts_(parts), log_(parts.log) {}

  // As in Log.
  host::Task<Result<void>> Prepend(Prefix prefix, std::string path);

 private:
  // The new first segment, while it is put together.
  struct Front {
    Prefix prefix;
    std::string path;
    FilePointer file = {};
    // The prefix's batches end here, in offsets and in the file.
    Offset join = {};
    uint64_t prefix_bytes = 0;
    // The first segment, if it begins below `join`.
    SegmentPointer replaced = {};
    // Null if there is no batch.
    SegmentPointer segment = {};
    LeaderEpochs epochs = {};
    bool has_gaps = false;
  };

  host::Task<Result<void>> Build(Front& front);
  host::Task<Result<void>> FindJoin(Front& front);
  host::Task<Result<void>> AwaitRecoveryPoint(const Front& front);
  host::Task<Result<void>> CopyRest(Front& front);
  host::Task<Result<void>> Fold(Front& front);
  Result<void> CheckUnchanged(const Front& front) const;
  Offset IndexedEnd() const;

  host::Task<Result<void>> Install(Front& front);
  host::Task<Result<void>> IndexAborted(const Front& front);
  host::Task<Result<void>> SwapFiles(const Front& front);

  const Parts parts_;
  LogState& log_;
};

}  // namespace weir::log
