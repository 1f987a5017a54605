// SPDX-License-Identifier: Apache-2.0
// Files of segments that are gone from the log, under names by which no recovery finds them, until
// nobody reads them any more.
#pragma once

#include <string>

#include "common/collections/compact_queue.h"
#include "storage/log/store/log_state.h"

namespace weir::log {

class RetiredFiles {
 public:
  explicit RetiredFiles(LogState& log) : log_(log) {}

  // The files of the segment that begins at `base`.
  host::Task<Result<void>> Retire(Offset base);
  // Those that were retired long enough ago.
  host::Task<Result<void>> RemoveDue();

 private:
  struct Retired {
    Instant due;
    std::string path;
  };

  LogState& log_;
  CompactQueue<Retired> retired_;
};

}  // namespace weir::log
