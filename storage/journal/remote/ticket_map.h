// SPDX-License-Identifier: Apache-2.0
// Translates between the tickets that a remote shard gave its records and those that the journal
// gave them later, between other shards' records. Both ascend in the same order. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>

#include "storage/journal/ring.h"

namespace weir::journal {

class TicketMap {
 public:
  // Both numberings begin at `newest`, which covers the records that were found at startup.
  explicit TicketMap(Ticket newest) : runs_({{newest, newest, 1}}) {}

  // The journal gave `ticket` to the remote shard's next record.
  void Add(Ticket ticket);
  // The journal no longer needs the records up to its ticket `released`.
  void Release(Ticket released);

  // Each returns the other ticket of the shard's last record at or before the given one. Where that
  // record is released, the result may be 0.
  Ticket ToJournal(Ticket remote) const { return Translate(remote, &Run::remote, &Run::journal); }
  Ticket ToRemote(Ticket journal) const { return Translate(journal, &Run::journal, &Run::remote); }

  size_t runs() const { return runs_.size(); }

 private:
  // Records that are consecutive in both numberings.
  struct Run {
    Ticket remote;
    Ticket journal;
    uint64_t length = 0;
  };

  Ticket Translate(Ticket ticket, Ticket Run::* from, Ticket Run::* to) const;

  // Never empty.
  std::deque<Run> runs_;
};

}  // namespace weir::journal
