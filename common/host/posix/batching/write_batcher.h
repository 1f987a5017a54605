// SPDX-License-Identifier: Apache-2.0
// Runs the journaled writes of one disk in batches. A batch goes to an I/O thread together with the
// next synced write, so that a commit for many partitions costs one wake-up in each direction.
//
// One strand only. Writes that no synced write takes along start by themselves, without a timer.
#pragma once

#include <cstddef>
#include <vector>

#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/host/posix/io_threads.h"
#include "common/host/strand.h"

namespace weir::host {

class WriteBatcher {
 public:
  struct Write {
    // Blocks, on an I/O thread.
    Callback<Result<void>()> run;
    Callback<void(Result<void>)> done;
  };

  // Both outlive it, and `threads` are ended before it is destroyed.
  WriteBatcher(Strand& strand, IoThreads& threads) : strand_(strand), threads_(threads) {}

  // It waits for the batches that are under way.
  void AddJournaled(Write write);
  // It starts at once, behind the journaled writes that are waiting.
  void AddSynced(Write write);
  // Starts what is waiting.
  void Flush();

 private:
  void FlushAfter(int turns);

  Strand& strand_;
  IoThreads& threads_;
  std::vector<Write> waiting_;
  size_t batches_under_way_ = 0;
  bool is_flush_posted_ = false;
  Lifetime lifetime_;
};

}  // namespace weir::host
