// SPDX-License-Identifier: Apache-2.0
// A summary, in constant memory, of the producers that a log has evicted before their expiry. It
// recognizes every batch that could be a retry of theirs: a retry has the producer id and the
// timestamps of its original. A producer's later batches, and later producers, exceed one of the
// two. A value.
#pragma once

#include <cstddef>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace weir::log {

class EvictedProducers {
 public:
  // Producers that were evicted at about the same time. Each group expires by itself, so a
  // timestamp from the future does not count for ever.
  struct Group {
    ProducerId id_max;
    WallTime timestamp_max;
    // The log end offset at the last of these evictions.
    Offset end;
  };
  static constexpr size_t kGroupsMax = 128;

  // It joins the last group, unless that ends at or below `closed_to`.
  void Add(const Group& evicted, Offset closed_to);
  // Drops the groups that end at or below `end`.
  void ExpireTo(Offset end);

  bool MayHaveWritten(ProducerId id, WallTime created_at) const;
  bool empty() const { return groups_.empty(); }
  const std::vector<Group>& groups() const { return groups_; }

 private:
  // Invariant: at most kGroupsMax, oldest first.
  std::vector<Group> groups_;
};

}  // namespace weir::log
