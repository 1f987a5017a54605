// SPDX-License-Identifier: Apache-2.0
// The followers of a partition that leads: whom it tells of what moves, what each has, and what
// there is to send.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "common/host/once_per_turn.h"
#include "storage/partition/frames/ack_frame.h"
#include "storage/partition/local_replica.h"

namespace weir::partition {

// Hears what a follower's feed at the leader must know.
class FeedEvents {
 public:
  virtual ~FeedEvents() = default;
  // More is written, or the high watermark is higher.
  virtual void OnMoved() = 0;
  virtual void OnAckWanted() = 0;
  // This partition leads no longer, or in another epoch. The feed is forgotten by then.
  virtual void OnStopped() = 0;
  // Grows while the follower acknowledges what is ahead of this partition on its stream.
  virtual int64_t QueueProgress() const { return 0; }
};

class Feeds {
 public:
  explicit Feeds(LocalReplica& replica)
      : replica_(replica), tell_soon_(replica.host.strand, [this] { Tell(); }) {}

  // The next Follow must have the fingerprints of the batches in these offsets.
  struct Wanted {
    Offset from;
    Offset to;
  };

  // Adds to `request` how the follower's last batches compare with the leader's. If that is not
  // possible yet, it returns a value, and the follower has to ask again. It precedes the next two.
  std::optional<Wanted> CompareTail(replica::FollowRequest& request);
  // As in replica::Replica. It is also asked while an elected replica does not serve yet.
  bool YieldsTo(const replica::FollowRequest& request);
  // A feed that was accepted hears of what moves until Unfollow or OnStopped; a newer one of the
  // same node stops the older.
  replica::FollowAnswer Follow(const replica::FollowRequest& request,
                               const std::shared_ptr<FeedEvents>& feed);
  void Acked(NodeId node, const FeedEvents* feed, const Ack& ack);
  void Unfollow(NodeId node, const FeedEvents* feed, replica::UnfollowReason reason = {});

  // A follower that has all before `offset` lacks something.
  bool HasFrom(Offset offset) const;
  // Whole batches from `offset` that need no disk: just appended here as leader, or not long ago.
  std::optional<log::Batches> InMemory(Offset offset, size_t max_bytes) const;
  // Whole batches from `offset` up to what is written, whatever the role.
  void Read(Offset offset, size_t max_bytes, Callback<void(Result<Bytes>)> done);

  // As in replica::Replica.
  Offset CommittedEnd() const { return replica_.rules->CommittedEnd(); }
  // When any follower last acknowledged something.
  Instant heard_at() const { return heard_at_; }
  // The sum over the feeds of these nodes.
  int64_t QueueProgress(const std::set<NodeId>& nodes) const;
  void AskForAcks() { TellAll(&FeedEvents::OnAckWanted); }

  void Tell() { TellAll(&FeedEvents::OnMoved); }
  // Once for all that is appended in this turn.
  void TellSoon() {
    if (!feeds_.empty()) tell_soon_.Ask();
  }
  void Stop();

 private:
  void TellAll(void (FeedEvents::*event)());

  LocalReplica& replica_;
  std::map<NodeId, std::weak_ptr<FeedEvents>> feeds_;
  Instant heard_at_;
  host::OncePerTurn tell_soon_;
};

}  // namespace weir::partition
