// SPDX-License-Identifier: Apache-2.0
// A partition as the log behind a machine: each entry is a batch, committed when the high
// watermark has passed it, and its index is where it ends. The machine follows the log on every
// replica, so that whoever is elected lacks little. It is told that it leads when it has been told
// all that the log has; and that it does not, while what it writes is not committed in time.
//
// Plain entries that arrive in one turn, or while earlier ones are being replicated, are written as
// one batch. The leader's machine hears of each entry, and the others' of the batch, so applying
// the batch must have the same effect as applying its entries.
//
// One strand. The partition outlives it, and is never cut below what was told.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "common/base/callback.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "common/host/once_per_turn.h"
#include "common/machine/machine_log.h"
#include "storage/partition/partition.h"
#include "storage/partition/pending_batch.h"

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

  // Takes nothing below the minimum ISR, where it could not be committed. An entry that is not
  // plain, such as a transactional one or a marker, is in the partition when this returns.
  std::optional<int64_t> Append(int64_t epoch, Bytes entry) override;

 private:
  struct Uncommitted {
    Offset end;
    Bytes entry;
    Instant due;
  };

  // Where the log will end with the pending batch, if nobody else writes there.
  Offset own_end() const { return uncommitted_.empty() ? next_ : uncommitted_.back().end; }
  bool StillLeads() const;
  void ReviewLeadership();
  size_t BatchBytesMax() const;
  // Each returns false if the partition took nothing.
  bool Accept(const records::BatchHeader& header, const Bytes& entry);
  bool Write(Bytes batch);
  bool WritePending();
  void WritePendingIfIdle();
  void TellOwn();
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
  // While it leads: where the log ends, if nobody else has written there.
  Offset written_end_;
  // Invariant: has the records from written_end_ to own_end(), unless has_lost_entries_.
  PendingBatch pending_;
  // The partition refused the pending batch, whose entries the machine has applied to its tip.
  bool has_lost_entries_ = false;
  // Until the partition takes a batch again, each entry is written within Append, where a refusal
  // does not cost the machine its leadership.
  bool was_refused_ = false;
  host::OncePerTurn write_soon_;
  host::DeadlineTimer review_;
  Lifetime lifetime_;
};

}  // namespace weir::partition
