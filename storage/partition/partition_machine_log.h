// SPDX-License-Identifier: Apache-2.0
// A partition as the log behind a machine: each entry is a whole batch, committed when the high
// watermark has passed it, and its index is where it ends. The machine follows the log on every
// replica, so that whoever is elected lacks little. It is told that it leads when it has been told
// all that the log has; and that it does not, while what it writes is not committed in time.
//
// One strand. The partition outlives it, and is never cut below what was told.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "common/base/callback.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "common/machine/machine_log.h"
#include "storage/partition/partition.h"

namespace weir::partition {

class PartitionMachineLog final : public machine::MachineLog {
 public:
  PartitionMachineLog(host::Host host, Partition* partition);

  // From here on `events`, which outlives this, is told of what is committed, and of leadership.
  // Never within the call.
  void Start(machine::LogEvents* events);

  // The partition's leadership or its high watermark may have changed.
  void Review();

  // The partition is led here, and all that the machine has not been told is uncommitted.
  bool awaits_commit() const {
    return partition_->leads() && next_ >= partition_->high_watermark() &&
           next_ < partition_->log()->end();
  }
  bool is_under_min_isr() const { return partition_->state().assignment.IsUnderMinIsr(); }

  // Takes nothing below the minimum ISR, where it could not be committed.
  std::optional<int64_t> Append(int64_t epoch, Bytes entry) override;

 private:
  struct Uncommitted {
    Offset end;
    size_t bytes;
    Instant due;
  };

  // Where the log ends, if nobody else has written there.
  Offset own_end() const { return uncommitted_.empty() ? next_ : uncommitted_.back().end; }
  bool StillLeads() const;
  void ReviewLeadership();
  void ReadOn();
  void HasRead(Result<Bytes> read, Offset limit);
  void Tell(const Bytes& batches);

  host::Host host_;
  Partition* const partition_;
  machine::LogEvents* events_ = nullptr;
  // As events_ was told.
  std::optional<LeaderEpoch> leads_;
  // Invariant: all below was told.
  Offset next_;
  bool is_reading_ = false;
  // Appended since it was told that it leads, and not yet told as committed.
  std::deque<Uncommitted> uncommitted_;
  size_t uncommitted_bytes_ = 0;
  host::DeadlineTimer review_;
  Lifetime lifetime_;
};

}  // namespace weir::partition
