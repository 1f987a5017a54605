// SPDX-License-Identifier: Apache-2.0
// What is damaged here and whole elsewhere. Two logs that both share the leader's in one epoch are
// the same as far as both go, whatever the roles: so a follower is mended from its leader, and a
// leader from a follower, and neither has to say that it has less than it had.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "storage/partition/local_replica.h"

namespace weir::partition {

class SharedLog {
 public:
  explicit SharedLog(LocalReplica& replica) : replica_(replica) {}

  // In which it is shared; nothing where that is not known.
  std::optional<LeaderEpoch> epoch() const { return replica_.shared_epoch(); }
  // The nodes whose logs hold `offset` as this one does, or did.
  std::vector<NodeId> HoldersOf(Offset offset) const;
  // It leads, and every other replica has said that its log begins later or ends earlier.
  bool IsOnlyHolderOf(Offset offset) const;
  // Up to where the bucket has the corrupt records, if the log can do without its own copy of any.
  std::optional<Offset> UploadedEndOf(const log::Damage& damage) const;
  // For such another node. NOT_LEADER_OR_FOLLOWER or FENCED_LEADER_EPOCH where this log is not, or
  // not in `epoch`, known to be the leader's; OFFSET_OUT_OF_RANGE, KAFKA_STORAGE_ERROR.
  void CopyFor(LeaderEpoch epoch, Offset from, Offset to, size_t max_bytes,
               Callback<void(Answer<Bytes>)> done);

 private:
  std::optional<Refusal> WhyNotCopied(LeaderEpoch epoch, Offset from, Offset to) const;

  LocalReplica& replica_;
  Lifetime lifetime_;
};

}  // namespace weir::partition
