// SPDX-License-Identifier: Apache-2.0
// What the share partitions of a node use of --queue_memory_mib. One strand: each shard counts its
// own, and tells the others whenever that has changed by a thousandth of the budget.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <memory>
#include <utility>
#include <vector>

#include "common/host/strand.h"
#include "storage/features/queues/share/core/memory_limits.h"

namespace weir::share {

class QueueMemory {
 public:
  QueueMemory(host::Strand& strand, int64_t budget_bytes)
      : self_{&strand, std::make_shared<int64_t>(0)}, budget_bytes_(budget_bytes) {}

  // Before any use. `other` is another shard's, whose strand outlives this.
  void Meet(const QueueMemory& other) { peers_.push_back(other.self_); }

  // The part of one share partition.
  class Reservation {
   public:
    explicit Reservation(QueueMemory& memory) : memory_(memory) {}
    ~Reservation() { Set(0); }
    Reservation(const Reservation&) = delete;
    Reservation& operator=(const Reservation&) = delete;

    void Set(int64_t bytes) { memory_.Add(bytes - std::exchange(bytes_, bytes)); }
    // Reserves it, if a stored state of this size may be loaded now.
    bool TrySet(int64_t bytes) {
      const bool may_load = MayLoad(memory_.budget_bytes_, others_bytes(), bytes);
      Set(may_load ? bytes : 0);
      return may_load;
    }
    MemoryLimits limits() const { return MemoryLimitsOf(memory_.budget_bytes_, others_bytes()); }
    // Whether others may be short of what this one holds.
    bool is_wanted() const {
      return bytes_ > kGuaranteedBytes && memory_.used_bytes() > memory_.budget_bytes_ / 8;
    }

   private:
    int64_t others_bytes() const { return memory_.used_bytes() - bytes_; }

    QueueMemory& memory_;
    int64_t bytes_ = 0;
  };

 private:
  struct Shard {
    host::Strand* strand = nullptr;
    // Of the whole node, as far as that shard knows. Only its strand uses the number.
    std::shared_ptr<int64_t> used_bytes;
  };

  int64_t used_bytes() const { return *self_.used_bytes; }

  void Add(int64_t bytes) {
    *self_.used_bytes += bytes;
    untold_bytes_ += bytes;
    if (std::abs(untold_bytes_) <= budget_bytes_ / 1000) return;
    for (const Shard& peer : peers_) {
      peer.strand->Post([used = peer.used_bytes, change = untold_bytes_] { *used += change; });
    }
    untold_bytes_ = 0;
  }

  Shard self_;
  int64_t budget_bytes_;
  std::vector<Shard> peers_;
  int64_t untold_bytes_ = 0;
};

}  // namespace weir::share
