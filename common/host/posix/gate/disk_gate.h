// SPDX-License-Identifier: Apache-2.0
// Runs a DiskScheduler for the I/O threads of all shards and directories that share one device. A
// thread blocks until its operation may start. Safe from several threads at once.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <mutex>

#include "common/base/error.h"
#include "common/base/time.h"
#include "common/host/posix/gate/writeback.h"
#include "common/host/scheduling/disk_scheduler.h"

namespace weir::host {

class DiskGate {
 public:
  // The operation runs for as long as this exists. A thread has one at a time.
  class Turn {
   public:
    Turn(DiskGate& gate, DiskOperation operation);
    ~Turn();
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;

    // As DiskScheduler::TryStart.
    uint64_t bytes() const { return bytes_; }

   private:
    DiskGate& gate_;
    DiskScheduler::Ticket ticket_;
    uint64_t bytes_ = 0;
  };

  explicit DiskGate(Duration background_delay = DiskScheduler::kDefaultBackgroundDelay,
                    bool (*is_writing_back)() = KernelIsWritingBack)
      : is_writing_back_(is_writing_back), scheduler_(background_delay) {}

  // Calls `slice(from, count)` for consecutive parts of `bytes`, until it returns false.
  template <class Slice>
  void RunInBackground(size_t bytes, Slice slice) {
    for (size_t from = 0; from < bytes;) {
      const Turn turn(*this, {DiskOperation::Kind::kBackground, bytes - from});
      if (!slice(from, turn.bytes())) return;
      from += turn.bytes();
    }
  }

  // Runs `probe`, unless another directory's has just ended or is under way: then that one counts.
  Result<Duration> ShareProbe(const std::function<Result<Duration>()>& probe);

  // These three do not wait for the disk.
  bool IsPacing();
  bool MayBeWritingBack();
  DiskActivity Activity();

 private:
  bool (*const is_writing_back_)();
  std::mutex mutex_;
  std::condition_variable changed_;
  // Guarded by mutex_.
  DiskScheduler scheduler_;
  Instant writeback_seen_at_;
  std::mutex probe_mutex_;
  // Guarded by probe_mutex_.
  Result<Duration> last_probe_;
  Instant last_probe_counts_until_;
};

}  // namespace weir::host
