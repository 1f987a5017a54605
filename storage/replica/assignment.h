// SPDX-License-Identifier: Apache-2.0
// What the cluster's image says of a partition, as far as its replicas' rules care.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "common/base/ids.h"
#include "common/base/planted_bug.h"
#include "storage/replica/remote_end.h"

namespace weir::replica {

// What the image says of a replica's node.
struct Member {
  // Of its present registration.
  NodeEpoch epoch = kNoNodeEpoch;
  // Registered, unfenced, not stopping, and with the replica's directory: it may join an ISR.
  bool active = false;
  // It is slow or cut off, so it joins the ISR only if that is below its minimum.
  bool is_degraded = false;
  bool operator==(const Member&) const = default;
};

struct Assignment {
  NodeId leader = kNoNode;
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
  PartitionEpoch partition_epoch{-1};
  // This node among them, or it neither leads nor follows.
  std::map<NodeId, Member> replicas;
  std::set<NodeId> isr;
  // min.insync.replicas as configured; never more than there are replicas counts.
  int32_t min_isr = 1;
  // `flush`: only what is on stable storage counts; `cache`: what is written counts.
  bool flush = true;
  // Of a partition with an active remote log.
  std::optional<RemoteEnd> remote = {};
  // Replicas outside the ISR get records at a limited rate.
  bool is_throttled = false;
  // They are not in the ISR, but have every committed record (KIP-966).
  std::set<NodeId> eligible_leaders = {};
  // The leader of this epoch was elected without being in sync or eligible.
  bool is_unclean = false;
  bool operator==(const Assignment&) const = default;

  // Of the two ends of a log, the one that counts.
  Offset Counted(Offset appended, Offset flushed) const {
    if (PLANTED_BUG("replica: the page cache counts as the disk")) return appended;
    return flush ? flushed : appended;
  }
  // It has every committed record, unless its disk has lost some.
  bool IsElectable(NodeId node) const {
    return isr.contains(node) || eligible_leaders.contains(node);
  }
  bool IsUnderMinIsr() const {
    const int64_t least = std::min<int64_t>(min_isr, static_cast<int64_t>(replicas.size()));
    return static_cast<int64_t>(isr.size()) < least;
  }
};

}  // namespace weir::replica
