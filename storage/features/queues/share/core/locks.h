// SPDX-License-Identifier: Apache-2.0
// The acquisition locks of a share partition. A lock covers the records of one fetch or renewal,
// and ends when the last of them has left it. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "storage/features/queues/share/core/run.h"

namespace weir::share {

class Locks {
 public:
  using Ranges = std::vector<std::pair<Offset, Offset>>;

  // The caller adds at least one run to it.
  LockId Create(const std::string& member, Instant expiry);
  // `run.lock` says which lock.
  void Add(const Run& run);
  void Remove(const Run& run);

  bool IsHeldBy(const Run& run, const std::string& member) const;
  std::vector<LockId> LocksOf(const std::string& member) const;
  // The first and end offsets of all that was added to it. Some records may have left since.
  Ranges RangesOf(LockId lock) const { return locks_.at(lock).ranges; }

  Instant next_expiry() const;
  std::optional<LockId> FindExpired(Instant now) const;

 private:
  struct Lock {
    std::string member;
    Instant expiry;
    Ranges ranges;
    int64_t records = 0;
  };

  std::map<LockId, Lock> locks_;
  std::set<std::pair<Instant, LockId>> expiries_;
  LockId last_;
};

}  // namespace weir::share
