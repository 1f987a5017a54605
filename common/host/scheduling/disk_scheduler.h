// SPDX-License-Identifier: Apache-2.0
// Decides when the operations on one device may start (docs/design/disk-scheduling.md). Background
// work runs in slices, so that a sync finds only a short queue, and a probe runs alone. Pure: the
// real disk and the simulated one both drive it.
#pragma once

#include <chrono>
#include <cstdint>
#include <list>
#include <optional>

#include "common/base/time.h"
#include "common/host/disk.h"
#include "common/host/scheduling/disk_meter.h"
#include "common/host/scheduling/disk_operation.h"

namespace weir::host {

class DiskScheduler {
 public:
  static constexpr Duration kDefaultBackgroundDelay = std::chrono::milliseconds(2);
  // Every slice but the last of an operation is a multiple of it.
  static constexpr uint64_t kSliceBytes = 128 << 10;
  // Background work yields for this long after an operation that producers waited for.
  static constexpr Duration kForegroundLasts = std::chrono::seconds(2);
  // The device's own latency is measured anew after this time, behind a single slice.
  static constexpr Duration kOwnLatencyLasts = std::chrono::seconds(10);
  // The background then pauses, because that slice has made the latency look higher than it is.
  static constexpr Duration kMeasuringPause = std::chrono::milliseconds(50);
  // How long one operation that hangs can hold up the background work behind it.
  static constexpr Duration kBackgroundWaitMax = std::chrono::seconds(1);
  // How long a probe holds other operations back while it waits, and again while it runs.
  static constexpr Duration kProbeHoldMax = std::chrono::seconds(2);
  // With more recent lazy writes, the disk may not be idle when Weir's own operations have ended.
  static constexpr uint64_t kProbeWritebackBytesMax = 64 << 20;
  // An operation that waits must be tried again after each End, and at least this often.
  static constexpr Duration kRetryEvery = std::chrono::milliseconds(100);

 private:
  struct Entry {
    DiskOperation operation;
    std::optional<DiskMeter::Ticket> running = {};
    // What the background had in flight when this started, including this.
    uint64_t background_bytes = 0;
  };

 public:
  using Ticket = std::list<Entry>::iterator;

  // Background work may queue about `background_delay` of the device's time. 0: any amount.
  explicit DiskScheduler(Duration background_delay = kDefaultBackgroundDelay)
      : background_delay_(background_delay) {}

  Ticket Add(DiskOperation operation, Instant now);
  // Returns how many of its bytes may be done now, or nothing if it must wait. Only a background
  // operation can get a part, and the caller adds the rest again. A probe that gets 0 must not run.
  std::optional<uint64_t> TryStart(Ticket ticket, Instant now);
  // Every ticket ends once, after TryStart has returned a number.
  void End(Ticket ticket, Instant now);

  bool IsPacing(Instant now) const;
  bool MayBeWritingBack(Instant now) {
    return meter_.WritebackBytes(now) > kProbeWritebackBytesMax;
  }
  DiskActivity Activity(Instant now, bool counts_writeback = true) {
    return meter_.Read(now, counts_writeback);
  }

 private:
  std::optional<uint64_t> BytesAllowed(Ticket ticket, Instant now);
  std::optional<uint64_t> SliceAllowed(uint64_t bytes, Instant now) const;
  void NoteSync(uint64_t in_flight, Duration took, Instant now);
  void AdjustWindow(uint64_t in_flight, Duration took, Instant now);

  Duration background_delay_;
  DiskMeter meter_;
  // Background operations that have not started, oldest first, and all others.
  std::list<Entry> line_;
  std::list<Entry> entries_;
  // Of the operations that are running.
  size_t device_operations_ = 0;
  uint64_t foreground_bytes_ = 0;
  uint64_t background_bytes_ = 0;
  // Of the fastest recent sync.
  Duration own_latency_{};
  Instant own_latency_until_;
  // How many bytes in flight add `background_delay_` to that, or double it.
  uint64_t window_ = 4 * kSliceBytes;
  Instant window_grows_at_;
  Instant foreground_until_;
  Instant background_started_;
  Instant background_paused_until_;
  std::optional<Ticket> probe_;
  Instant probe_holds_until_;
};

}  // namespace weir::host
