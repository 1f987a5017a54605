// SPDX-License-Identifier: Apache-2.0
// What a partition has that follows: its part in the stream from the leader's node, and what it
// owes that stream. An acknowledgement, or a wish to follow, is held back where the disk has no
// room for more, or the throttle no time.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "storage/partition/follower.h"
#include "storage/partition/follower_streams.h"
#include "storage/partition/local_replica.h"

namespace weir::partition {

class Following final : private Follower {
 public:
  // `streams` outlives it.
  Following(LocalReplica& replica, FollowerStreams* streams)
      : replica_(replica), streams_(streams) {}
  Following(const Following&) = delete;
  Following& operator=(const Following&) = delete;
  ~Following() override { Leave(); }

  void CarryOut(const replica::Connect& effect);
  void CarryOut(const replica::Disconnect& effect);
  void CarryOut(const replica::FollowFrom& effect);
  void CarryOut(const replica::Acknowledge& effect);

  // As FollowerStreams::ReceivedCount.
  int64_t ReceivedCount() const { return connected_ ? streams_->ReceivedCount(*connected_) : 0; }

  // Leaves the stream.
  void Leave();
  // Changes streams if the leader's replica is in another directory now, or if the throttle has
  // begun or ceased to apply.
  void FollowPlace();
  // So much is written: the stream is charged with it no more.
  void Release(Offset written);
  // Something else is to be told than what was appended.
  void AckAnew();
  // Tells the leader if corruption was found or repaired since. The log must be open.
  void ReportCorruption();
  // The leader has yet to hear of that clean end.
  bool OwesCleanEnd() const { return clean_end_told_ != replica_.clean_end; }
  // What was held back may be sent now.
  void SendHeld();
  // Deletes what the leader has deleted, as far as the partition's state allows now.
  void FollowStart();
  // What follows in the log there is other records.
  void WasCut() { start_followed_ = Offset(0); }
  // What the leader sent of the routes that wrote below `start`, for a log that restarts there.
  log::Producers TakeInherited(Offset start);

 private:
  void OnStreamOpened() override;
  void OnStreamEnded() override;
  void OnEntry(const FeedEntry& entry, Bytes records) override;
  void OnLeaderMessage(const node::v1::FromLeader& message) override;
  // Returns false if the records do not continue the log.
  bool Append(const FeedEntry& entry, Bytes records);
  void HearNews(const FollowName& follow, const LeaderNews& news);

  StreamKey KeyFor(NodeId leader) const;
  void SendAck();
  void DeleteBefore(Offset leaders);
  void SendFollow();
  // Returns false while they are being read.
  bool AddFingerprints(const replica::FollowRequest& request, node::v1::Follow* follow);
  // In sync or not: who has no room leaves the ISR, and then producers wait for it no longer.
  bool HasNoRoom() const { return replica_.home.room && replica_.home.room->is_scarce(); }
  // As long as it is not in sync.
  bool IsThrottled() const;

  LocalReplica& replica_;
  FollowerStreams* const streams_;
  // Whose stream is subscribed.
  std::optional<StreamKey> connected_;
  // Without it the leader sends no more than the credit.
  std::optional<replica::Acknowledge> held_ack_;
  // Without it the leader sends nothing.
  std::optional<replica::FollowFrom> held_follow_;
  // The leader of this epoch wants the fingerprints of these offsets, until it accepts a Follow.
  struct {
    LeaderEpoch epoch = kNoLeaderEpoch;
    Offset from;
    Offset to;
  } asked_;
  Offset clean_end_told_;
  Offset corrupt_end_told_;
  // To which start the log is being brought, as the leader told it.
  Offset start_followed_;
  // From the leader's latest refusal: its log start offset, and FollowRefused.route_producers.
  std::pair<Offset, std::string> inherited_;
  Lifetime lifetime_;
};

}  // namespace weir::partition
