// SPDX-License-Identifier: Apache-2.0
// The followers as their leader sees them: what each has, since when it has lacked something, and
// who may be in sync for it. There is one for each other replica in the partition's record.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/metadata/log_report.h"
#include "storage/replica/follow_request.h"
#include "storage/replica/replica_state.h"
#include "storage/replica/write_times.h"

namespace weir::replica {

// How far the in-sync followers have received the log. Offset::Max() if there are none.
struct Received {
  Offset by_all = Offset::Max();
  Offset by_any = Offset::Max();
  // By all that may be elected before the leader hears of it, and until when the furthest behind
  // counts as such.
  Offset by_successors = Offset::Max();
  Instant successor_until = Instant::Never();
};

class Followers {
 public:
  // The partition's record has changed.
  void Apply(const ReplicaState& state);
  // The local log was written on from `before`.
  void Wrote(const ReplicaState& state, Offset before);

  // What the leader took of a follower that it knows.
  // An unsure follower becomes sure at `committed_end`.
  void Follows(const ReplicaState& state, const FollowRequest& request, Offset committed_end = {});
  // False, and nothing else, where the node does not follow.
  bool Acked(const ReplicaState& state, NodeId node, Offset appended, Offset flushed);
  bool StartsAt(NodeId node, Offset start);
  bool IsCleanTo(NodeId node, Offset clean_end);
  void IsCorruptTo(NodeId node, Offset corrupt_end);
  // False where it is no replica.
  bool Gone(const ReplicaState& state, NodeId node, UnfollowReason reason);

  bool contains(NodeId node) const { return followers_.contains(node); }
  // With which it follows, if it does.
  std::optional<NodeEpoch> EpochOf(NodeId node) const;

  // Up to where all of `isr` have the log, its own up to `own`, and so does who is about to join:
  // if it were not waited for, it could never reach the high watermark.
  Offset HeldBy(const ReplicaState& state, const std::set<NodeId>& isr, Offset own) const;
  // The members of `isr` for which the high watermark waits before it can rise.
  std::set<NodeId> AwaitedAmong(const ReplicaState& state, const std::set<NodeId>& isr) const;
  Received ReceivedBy(const ReplicaState& state) const;
  // The leader has acknowledged the records below `end` with acks=1.
  void Promised(Offset end) { promised_ = std::max(promised_, end); }
  Offset promised() const { return promised_; }
  Offset AppendedBy(NodeId node) const;
  // Until when it can be expected to get the records below `end` that it lacks.
  Instant AwaitedUntil(NodeId node, Offset end) const;
  // This replica, and who of the others keeps up with it. Who is not in the ISR yet must have all
  // up to `committed` as well, and all that was promised, because it may be elected at once.
  std::set<NodeId> InSync(const ReplicaState& state, Offset committed) const;
  // Whether InSync would return the present ISR. It is asked for every batch, and builds no set.
  bool AgreeWithIsr(const ReplicaState& state, Offset committed) const;
  // The marked members of the ISR that have lagged for a second.
  std::set<NodeId> Stalled(const ReplicaState& state) const;
  // When the next of them will have lagged for too long, unless it catches up.
  Instant NextLag(const ReplicaState& state) const;

  // Who of `isr` holds `offset`, and how far its log goes.
  std::map<NodeId, Offset> InSyncWith(const std::set<NodeId>& isr, Offset offset) const;
  // Whose logs hold all of [from, to).
  std::vector<NodeId> HoldersOf(Offset from, Offset to) const;
  // Of those that have followed in this leader epoch, as they said last.
  std::vector<metadata::ReplicaLog> Logs() const;
  // No log of `isr` begins before it, nor before `own`.
  Offset LowWatermark(const std::set<NodeId>& isr, Offset own) const;
  // All logs are compacted up to there. One that was not heard of may not be at all.
  Offset CleanEverywhere(Offset own) const;

 private:
  struct Progress {
    bool is_following = false;
    bool has_left = false;
    // While it does not follow: until when it is likely to.
    Instant expected_until;
    // With which it follows.
    NodeEpoch epoch = kNoNodeEpoch;
    // Where its log began when it followed, and up to where it is compacted.
    Offset start;
    Offset clean_end;
    Offset corrupt_end;
    // As in FollowRequest, until it has appended up to `unsure_end`.
    Offset unsure_end;
    bool may_lack_end = false;
    // What it said it has. Nothing until it was heard in this leader epoch: that holds the high
    // watermark back.
    Offset appended;
    Offset flushed;
    // The latest time at which it is known to have had all that the leader had.
    std::optional<Instant> caught_up;
  };

  static Offset Counted(const ReplicaState& state, const Progress& progress) {
    return state.assignment.Counted(progress.appended, progress.flushed);
  }
  static Instant StallsAt(const ReplicaState& state, NodeId node, const Progress& progress);
  static bool IsCaughtUp(const ReplicaState& state, const Progress& progress);
  static bool IsEligible(const ReplicaState& state, NodeId node, const Progress& progress);
  static bool IsJoining(const ReplicaState& state, NodeId node, const Progress& progress);

  bool KeepsUp(const ReplicaState& state, NodeId node, const Progress& progress,
               Offset committed) const;
  // Nothing unless acks=1 must wait for it, however far it is behind the others.
  std::optional<Instant> SuccessorUntil(const ReplicaState& state, NodeId node,
                                        const Progress& progress) const;
  Progress* WhoFollows(NodeId node);
  void NoteCaughtUp(const ReplicaState& state, Progress& progress) const;

  std::map<NodeId, Progress> followers_;
  WriteTimes write_times_;
  Offset promised_;
};

}  // namespace weir::replica
