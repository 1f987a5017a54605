// SPDX-License-Identifier: Apache-2.0
// Measures a disk from the operations that run on it. An operation counts from the moment that it
// is handed to the kernel, so a backlog in Weir's own queues is not the disk's latency. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <list>

#include "common/base/time.h"
#include "common/host/disk.h"
#include "common/host/scheduling/disk_operation.h"

namespace weir::host {

class DiskMeter {
 public:
  // How long a completed sync counts as the disk's latency.
  static constexpr Duration kSampleLife = std::chrono::seconds(2);

  struct Running {
    DiskOperation operation;
    Instant started;
    // When an operation that was ahead of it last ended, and the bytes that have passed it since.
    Instant advanced;
    uint64_t overtaken_bytes = 0;
  };
  using Ticket = std::list<Running>::const_iterator;

  Ticket Start(DiskOperation operation, Instant now);
  void End(Ticket ticket, Instant now);

  // Lazy writes count as pending only if the kernel may be writing them back.
  DiskActivity Read(Instant now, bool counts_writeback = true);
  // An estimate of the lazy writes that the kernel may still be writing back.
  uint64_t WritebackBytes(Instant now);
  // Whether an operation is running that may take long on a healthy disk.
  bool HasLargeOperation() const;

 private:
  struct Sample {
    Instant ended;
    Duration took;
  };

  void NoteEnd(Ticket ticket, Instant now);
  void AdvanceTo(Instant now);

  // Invariant: in the order of their starts.
  std::list<Running> running_;
  std::deque<Sample> samples_;
  Instant write_ended_;
  Instant sync_ended_;
  Instant second_began_;
  uint64_t bytes_this_second_ = 0;
  uint64_t bytes_last_second_ = 0;
  uint64_t writeback_bytes_ = 0;
};

}  // namespace weir::host
