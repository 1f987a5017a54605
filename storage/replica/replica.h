// SPDX-License-Identifier: Apache-2.0
// One replica of one partition, as a pure state machine: what it may show, whom it counts, where it
// cuts. It holds positions, never records; time arrives as an argument; what is to be done leaves
// as effects (TakeEffects). Kafka's Partition.scala and AbstractFetcherThread are the model.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "storage/replica/assignment.h"
#include "storage/replica/effects.h"
#include "storage/replica/follow_request.h"
#include "storage/replica/following.h"
#include "storage/replica/leading.h"
#include "storage/replica/replica_state.h"

namespace weir::replica {

class Replica {
 public:
  // At `now`, later than that of any earlier Replica of this partition in this process: what
  // answers a Follow of theirs is then known as such. `known_high_watermark` is what an earlier
  // process had: a lower bound, as far as the log still goes. `is_end_unverified` is the log's.
  Replica(NodeId self, ReplicaConfig config, Positions positions, Instant now,
          Offset known_high_watermark = Offset(0), bool is_end_unverified = false);

  // The partition's record, or the registration of one of its nodes, has changed. A record older
  // than the present one is ignored.
  void Apply(const Assignment& assignment, Instant now);

  // The local log has moved: appended, written, synced.
  void LocalMoved(const Positions& positions, Instant now);
  // Asks for an empty log that starts at the remote end. The replica has no role.
  void RestartAtRemoteEnd();
  // Asks for a log that ends at `end` or before, because the metadata says so. It has no role.
  void Truncate(Offset end);
  // The cut that was asked for is done.
  void Cut(const Positions& positions, Instant now);

  // As leader, before FollowerFollows. True if the follower may lead instead, and must not be told
  // to truncate.
  bool YieldsTo(const FollowRequest& request, Instant now);
  // After any other input. A leader reports the replicas' logs if that is due.
  void ReviewLogs(const LogFaults& faults);
  void HearVerdict(int64_t report_id, bool is_confirmed, Instant now);
  // As leader. `epochs` are the local log's.
  FollowAnswer FollowerFollows(const FollowRequest& request, const LeaderEpochs& epochs,
                               Instant now);
  void FollowerAcked(NodeId node, Offset appended, Offset flushed, Instant now);
  void FollowerStartsAt(NodeId node, Offset start);
  void FollowerIsCleanTo(NodeId node, Offset clean_end);
  void FollowerIsCorruptTo(NodeId node, Offset corrupt_end);
  void FollowerGone(NodeId node, Instant now, UnfollowReason reason = {});
  void IsrRefused(PartitionEpoch partition_epoch, ErrorCode code, Instant now);
  // There is a new session with the controller: an ask that waits for its answer is lost or
  // decided, and is sent again. (Never twice on one session: a refusal then would not be the last
  // word on the set that was asked for.)
  void SessionRenewed();

  // As follower. What belongs to another leader epoch or an earlier Follow is ignored.
  void StreamOpened(Instant now);
  void StreamEnded(Instant now);
  // Whether records that begin at `offset` are to be appended. If not, the answer to a next Follow
  // will bring what is right.
  bool TakesData(LeaderEpoch epoch, int64_t follow_id, Offset offset, Instant now);
  // What TakesData let in could not be appended.
  void DataRefused(Instant now);
  void LeaderHighWatermark(LeaderEpoch epoch, int64_t follow_id, Offset high_watermark);
  void LeaderCommittedEnd(LeaderEpoch epoch, int64_t follow_id, Offset end);
  // `own` are the local log's epochs.
  void LeaderDiverges(LeaderEpoch epoch, int64_t follow_id, Diverging where,
                      const LeaderEpochs& own, Instant now);
  void LeaderRefuses(LeaderEpoch epoch, int64_t follow_id, ErrorCode code, Offset leader_start,
                     Instant now);

  void Tick(Instant now);
  Instant NextDeadline() const;

  bool has_effects() const { return !state_.effects.empty(); }
  std::vector<Effect> TakeEffects() { return std::exchange(state_.effects, {}); }

  bool leads() const { return leading() != nullptr; }
  // It leads, and does not wait for the controller to confirm it.
  bool serves() const;
  // It has waited for that for seconds.
  bool IsWaitLong() const { return leads() && leading()->reporter().IsWaitLong(state_); }
  // As in Leading. It must be the leader.
  Offset CommittedEnd() const { return leading()->CommittedEnd(state_); }
  // False while its log may lack committed records that another replica has.
  bool is_sure() const { return state_.is_sure(); }
  // While it is unsure, the next process must find the same evidence.
  Offset high_watermark_to_save() const;
  // The role waits for a cut of the local log.
  bool is_cutting() const;
  const Assignment& assignment() const { return state_.assignment; }
  // As a follower: what is below its high watermark may be shown. Not before its log is known to be
  // a prefix of the leader's, and only while it is in sync: others may be far behind.
  bool MayShow() const;
  // As leader: who else is in sync and holds `offset`, and how far its log goes.
  std::map<NodeId, Offset> InSyncWith(Offset offset) const;
  // As leader: the in-sync replicas, itself included, that lack the record at the high watermark.
  std::set<NodeId> AwaitedReplicas() const;
  // It must be the leader.
  Received ReceivedByFollowers(Instant now);
  // As in Followers.
  void Promised(Offset end);
  // The leader is about to stop, and `isr` stays in sync. Until when this replica should keep its
  // role, so that they get what was acknowledged with acks=1. That may be in the past.
  Instant HandsOverUntil(const std::set<NodeId>& isr) const;
  // Of a leader. It rises while they are getting it.
  int64_t HandoverProgress(const std::set<NodeId>& isr) const;
  // As in Following.
  void AcksWanted(Instant now);
  // As leader: the followers whose logs hold all of [from, to), as it stands here.
  std::vector<NodeId> HoldersOf(Offset from, Offset to) const;
  // As leader: all other replicas follow it now.
  bool IsFollowedByAll() const;
  // As leader: no log of a replica in sync begins before it, its own included.
  Offset LowWatermark() const;
  // As leader: the logs of all replicas are compacted up to there, its own up to `own`. One that
  // was not heard of in this leader epoch may not be at all.
  Offset CleanEverywhere(Offset own) const;
  // The local log is that of a leader that is sure, or is known to be the front of it.
  bool SharesLeadersLog() const;
  Offset high_watermark() const { return state_.high_watermark; }
  // As leader: its high watermark has reached all that an earlier leader may have shown. Until then
  // it may be lower than clients were told before (KIP-207).
  bool KnowsHighWatermark() const;
  // Grants in force: |ISR| as granted, and what it must not fall below.
  bool IsUnderMinIsr() const { return state_.assignment.IsUnderMinIsr(); }
  // One past what is safe on this replica alone, as the topic's durability counts.
  Offset counted() const { return state_.counted(); }
  // As leader: granted and asked together. The high watermark satisfies both.
  std::set<NodeId> MaximalIsr() const;

 private:
  struct Offline {
    bool is_cutting;
  };

  void BecomeLeader();
  void BecomeFollower(const Assignment& before);

  // Null in any other role.
  Leading* leading() { return std::get_if<Leading>(&role_); }
  Following* following() { return std::get_if<Following>(&role_); }
  const Leading* leading() const { return std::get_if<Leading>(&role_); }
  const Following* following() const { return std::get_if<Following>(&role_); }
  // If what arrives answers its last Follow in the present leader epoch.
  Following* Hears(LeaderEpoch epoch, int64_t follow_id);

  ReplicaState state_;
  std::variant<Offline, Following, Leading> role_;
};

}  // namespace weir::replica
