// SPDX-License-Identifier: Apache-2.0
// What is in a partition's log and not yet in its file: the batches that its followers are sent
// from memory meanwhile, and what a leader's stream is charged with. Pure.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/collections/compact_queue.h"
#include "storage/log/recent_batches.h"

namespace weir::partition {

class Unwritten {
 public:
  // Whole batches [begin, end).
  struct Appended {
    Offset begin;
    Offset end;
    // As a follower: what the leader's stream is charged with.
    int64_t charge = 0;
    // As a leader: the batch, and what its appender is charged with.
    Pieces stamped = {};
    std::shared_ptr<const void> hold = {};
  };

  void Add(Appended appended) { all_.push_back(std::move(appended)); }
  // Forgets what is written; says what a stream was charged with for it.
  int64_t Release(Offset written);
  // What a stream is charged with for all that is left, which is nothing from now on.
  int64_t Discharge();

  // What was appended here as leader from `offset` on: up to `max_bytes`, at least one batch.
  // Nothing where that does not begin a batch, or is not here.
  std::optional<log::Batches> From(Offset offset, size_t max_bytes) const;
  bool Has(Offset offset) const { return Find(offset) != all_.end(); }

 private:
  CompactQueue<Appended>::const_iterator Find(Offset offset) const;

  // Invariant: ascending.
  CompactQueue<Appended> all_;
};

}  // namespace weir::partition
