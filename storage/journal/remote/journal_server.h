// SPDX-License-Identifier: Apache-2.0
// Lets other shards write to a journal. It lives on the journal's strand, and gives each of them a
// Journal of its own that forwards calls here.
#pragma once

#include <memory>
#include <vector>

#include "storage/journal/journal.h"
#include "storage/sharding/shard_slot.h"

namespace weir::journal {

class JournalSession;

class JournalServer {
 public:
  // Both outlive it.
  JournalServer(host::Strand& strand, Journal& journal) : strand_(strand), journal_(journal) {}

  // Called on the strand of `shard`, `remote`, where `done` runs too. That shard's partitions must
  // reach the journal only through the result, which knows the tails that were found for them at
  // startup. Closing it waits until the journal has received all of its calls.
  void Connect(host::Strand& remote, sharding::ShardSlot shard,
               Callback<void(std::unique_ptr<Journal>)> done);

 private:
  host::Strand& strand_;
  Journal& journal_;
  std::vector<std::shared_ptr<JournalSession>> sessions_;
};

}  // namespace weir::journal
