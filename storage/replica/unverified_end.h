// SPDX-License-Identifier: Apache-2.0
// A log that has just been opened may have lost committed batches from its end. If its replica is
// elected before it has caught up, it compares that end with its followers', and gives way to a
// longer log instead of truncating it. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "storage/replica/assignment.h"
#include "storage/replica/follow_request.h"
#include "storage/replica/positions.h"

namespace weir::replica {

// What the replica itself knows of records that its log lacks.
enum class LossEvidence : uint8_t {
  kNone,
  // An ordinary crash leaves the same traces.
  kWeak,
  kStrong,
};

struct LostTail {
  LossEvidence evidence = LossEvidence::kNone;
  // Of the first truncated batch, if that is known.
  LeaderEpoch epoch = kNoLeaderEpoch;
};

// Acknowledged records may be missing from this offset on.
struct SuspectedLoss {
  Offset from;
  // When the partition went on without them. Until then, a replica that has them can take over.
  std::optional<Instant> given_up_at = {};
};

class UnverifiedEnd {
 public:
  enum class Comparison : uint8_t {
    // The follower has all committed records, and the leader lacks none of the follower's.
    kConfirmed,
    // The follower can replace the leader, and must keep its records.
    kLonger,
    kInconclusive,
  };

  UnverifiedEnd(LostTail tail, Offset saved_high_watermark)
      : tail_(tail), saved_high_watermark_(saved_high_watermark) {}

  bool has_strong_evidence() const { return tail_.evidence == LossEvidence::kStrong; }
  Offset saved_high_watermark() const { return saved_high_watermark_; }

  // The rest is for a leader, which passes each new record of its partition here first.
  void Lead(const Assignment& record, Instant now);
  Comparison Compare(const Assignment& record, const Positions& log, const FollowRequest& follower,
                     Instant now);
  // The follower counts again once it has repeated its request.
  void Forget(NodeId node) { compared_.erase(node); }

  // The follower that is to lead instead, or kNoNode.
  NodeId Successor(const Assignment& record) const;
  // A successor first adopts the leader's log start offset, so that deleted records stay deleted.
  bool IsReady(NodeId successor, Instant now) const {
    return now >= compared_.at(successor).start_awaited_until;
  }
  // If a successor fails while the leader waits for it, its records are evidence of a loss.
  void TrackSuccessor(const Assignment& record);
  // It serves nothing meanwhile, because an append would make the logs diverge.
  bool IsSuspended(const Assignment& record) const {
    return has_strong_evidence() || Successor(record) != kNoNode;
  }
  // Ends the wait, and returns true, if no better replica is to be expected.
  bool GiveUpIfDue(const Assignment& record, Instant now);
  Instant NextDeadline(Instant now) const;

 private:
  // A later epoch has replaced the records of an earlier one, however many those are.
  using LogEnd = std::pair<LeaderEpoch, Offset>;

  struct Compared {
    NodeEpoch node_epoch;
    // Only of a longer log.
    std::optional<LogEnd> end;
    bool has_all_committed = false;
    Instant start_awaited_until = {};
  };

  bool CanReplace(const Assignment& record, const Positions& log,
                  const FollowRequest& follower) const;

  LostTail tail_;
  Offset saved_high_watermark_;
  LeaderEpoch leader_epoch_ = kNoLeaderEpoch;
  Instant online_awaited_until_;
  NodeId unready_successor_ = kNoNode;
  std::map<NodeId, Compared> compared_;
};

}  // namespace weir::replica
