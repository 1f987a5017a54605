// SPDX-License-Identifier: Apache-2.0
// Reads a led partition within the shard's read budget.
#pragma once

#include <cstddef>

#include "storage/features/queues/share/batch/batch_list.h"
#include "storage/features/queues/share/tenure.h"

namespace weir::share {

struct LogRead {
  // Below the end of what `isolation` shows.
  Offset from;
  size_t bytes_max = 0;
  partition::Isolation isolation = partition::Isolation::kUncommitted;
};

// Aborted records are left out if `isolation` says so. The list ends at `from` if no memory was
// free for a second, or a download took longer. `done` never comes within the call, and `let_go` is
// as in KeptRecords::Fetch.
void ReadBatches(Environment& environment, partition::Partition& partition, LogRead read,
                 Callback<void(Answer<BatchList>)> done, Callback<void()> let_go);

}  // namespace weir::share
