// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/leader_feeds.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <unordered_map>
#include <utility>
#include <variant>
#include <vector>

#include "common/base/planted_bug.h"
#include "common/codec/message.h"
#include "common/host/deadline_timer.h"
#include "proto/node/replication.pb.h"
#include "storage/log/producer_snapshot.h"
#include "storage/partition/byte_rate.h"
#include "storage/partition/feed.h"
#include "storage/partition/feed_messages.h"
#include "storage/partition/feed_pump.h"
#include "storage/partition/feed_sender.h"
#include "storage/partition/frames/ack_frame.h"
#include "storage/partition/legacy_messages.h"
#include "storage/partition/partition.h"
#include "storage/partition/proto_ids.h"

namespace weir::partition {
namespace {

class FeedStream;

}  // namespace

struct LeaderFeeds::Shared {
  host::Host host;
  std::function<ClusterId()> cluster;
  std::function<Partition*(const PartitionId&)> find;
  size_t shards;
  // That are open on the node, as far as is known here: every shard has as many.
  size_t streams = 0;
  ByteRate throttle;
  MayLead may_lead = [](const PartitionId&, LeaderEpoch) { return false; };
  RecordsSent sent = [](const PartitionId&, NodeId, size_t) {};
  std::vector<FeedStream*> open_streams = {};
};

namespace {

using node::v1::FromFollower;
using node::v1::FromLeader;

constexpr Duration kDeferredReviewedEvery = std::chrono::milliseconds(250);

struct DeferredFollow {
  FollowName name;
  replica::FollowRequest request;
};

std::vector<std::pair<LeaderEpoch, Offset>> EarlierEpochsOf(const node::v1::Follow& follow) {
  if (follow.previous_epoch_end() == 0) return {};
  std::vector epochs{
      std::pair(LeaderEpoch(follow.previous_epoch()), Offset(follow.previous_epoch_end()))};
  for (const auto& each : follow.earlier_epochs()) {
    epochs.emplace_back(LeaderEpoch(each.epoch()), Offset(each.end()));
  }
  return epochs;
}

std::vector<replica::Fingerprint> FingerprintsOf(const node::v1::Follow& follow) {
  std::vector<replica::Fingerprint> fingerprints;
  for (const auto& each : follow.fingerprints()) {
    fingerprints.push_back(
        {Offset(each.base()), Offset(each.end()), LeaderEpoch(each.epoch()), each.checksum()});
  }
  return fingerprints;
}

// A follower that has to restart its log learns where, and the producer state there.
FromLeader RefusalOf(const Partition& leader, const FollowName& name, ErrorCode code) {
  const log::Log& log = *leader.log();
  Offset start = log.start();
  log::Producers producers;
  if (code == ErrorCode::kOffsetMovedToTieredStorage) {
    start = std::max(start, leader.remote_log()->end);
    producers = log.producers().Before(start);
    if (PLANTED_BUG("tier: a restarted follower forgets producers")) producers = {};
  } else if (code == ErrorCode::kOffsetOutOfRange) {
    producers = log.producers().RoutesBefore(start);
  }
  FromLeader message = RefusedMessage(name, code, start);
  if (!producers.empty()) {
    message.mutable_refused()->set_route_producers(log::EncodeProducerSnapshot(producers, {}));
  }
  return message;
}

// Passes on to its stream what the partition tells.
class StreamFeed : public Feed {
 public:
  StreamFeed(std::weak_ptr<FeedStream> stream, NodeId follower, const FollowName& name, Offset from)
      : Feed(follower, name, from), stream_(std::move(stream)) {}
  void OnMoved() override;
  void OnAckWanted() override;
  void OnStopped() override;
  int64_t QueueProgress() const override;

 private:
  const std::weak_ptr<FeedStream> stream_;
};

// All that one follower's node follows here.
class FeedStream : public host::StreamEvents, public std::enable_shared_from_this<FeedStream> {
 public:
  FeedStream(std::shared_ptr<LeaderFeeds::Shared> shared, std::shared_ptr<host::Stream> stream)
      : shared_(std::move(shared)), sender_(shared_->host.strand, std::move(stream)) {
    shared_->streams += shared_->shards;
    shared_->open_streams.push_back(this);
  }
  ~FeedStream() override {
    shared_->streams -= shared_->shards;
    std::erase(shared_->open_streams, this);
  }

  void OnMessage(Bytes message) override;
  void OnDrained() override { pump_.ServeLine(); }
  void OnPeerFinished() override { End(host::CallStatus::Ok()); }
  void OnEnd(host::CallStatus status) override;

  void Moved(Feed& feed) { pump_.Moved(feed); }
  void AskForAck(Feed& feed) { pump_.AskForAck(feed); }
  int64_t QueueProgress(const Feed& feed) const { return pump_.QueueProgress(feed); }
  void Stopped(const Feed& feed);
  void Resume(const PartitionId& id);

 private:
  bool Introduce(const FromFollower& message);
  void Follow(const node::v1::Follow& follow);
  void AnswerFollow(const FollowName& name, replica::FollowRequest request);
  void ResumeAll();
  void HearAcks(const FromFollower& frame);
  void HearAck(const Ack& ack);
  void Unfollow(const PartitionId& id, replica::UnfollowReason reason);
  void End(host::CallStatus status) { sender_.Finish(std::move(status)); }

  Partition* FindLeading(const PartitionId& id) const;

  const std::shared_ptr<LeaderFeeds::Shared> shared_;
  FeedSender sender_;
  // Who follows; none until the first message.
  NodeId node_ = kNoNode;
  std::unordered_map<PartitionId, std::shared_ptr<Feed>> feeds_;
  std::map<PartitionId, DeferredFollow> deferred_;
  host::DeadlineTimer deferred_timer_{shared_->host.strand, [this] { ResumeAll(); }};
  FeedPump pump_{shared_->host,     &sender_,           shared_->find,
                 &shared_->streams, &shared_->throttle, shared_->sent};
};

void StreamFeed::OnAckWanted() {
  if (auto stream = stream_.lock()) stream->AskForAck(*this);
}

void StreamFeed::OnMoved() {
  if (auto stream = stream_.lock()) stream->Moved(*this);
}

void StreamFeed::OnStopped() {
  if (auto stream = stream_.lock()) stream->Stopped(*this);
}

int64_t StreamFeed::QueueProgress() const {
  const auto stream = stream_.lock();
  return stream ? stream->QueueProgress(*this) : 0;
}

void FeedStream::OnEnd(host::CallStatus) {
  sender_.Close();
  deferred_.clear();
  for (auto& [id, feed] : std::exchange(feeds_, {})) {
    Partition* partition = shared_->find(id);
    if (partition) partition->feeds().Unfollow(node_, feed.get());
  }
}

bool FeedStream::Introduce(const FromFollower& message) {
  if (node_ != kNoNode) return true;
  const ClusterId ours = shared_->cluster();
  if (ours == ClusterId()) {
    End({host::StatusCode::kUnavailable, "this node has not joined its cluster yet", ""});
    return false;
  }
  auto theirs = ClusterId::FromBytes(message.cluster_id());
  if (!theirs || *theirs != ours) {
    const std::string other = theirs ? theirs->ToString() : "no cluster";
    End({host::StatusCode::kFailedPrecondition,
         "this node belongs to cluster " + ours.ToString() + ", not to " + other, ""});
    return false;
  }
  if (message.node_id() < 0) {
    End({host::StatusCode::kInvalidArgument, "a follower's node id is 0 or more", ""});
    return false;
  }
  node_ = NodeId(message.node_id());
  return true;
}

void FeedStream::OnMessage(Bytes bytes) {
  if (!sender_.is_open()) return;
  FromFollower message;
  if (!codec::ParseMessage(bytes.view(), &message)) {
    return End({host::StatusCode::kInvalidArgument, "not a FromFollower", ""});
  }
  if (!Introduce(message)) return;
  if (message.credit_bytes() > 0) pump_.SetCredit(static_cast<size_t>(message.credit_bytes()));
  switch (message.body_case()) {
    case FromFollower::kFollow:
      return Follow(message.follow());
    case FromFollower::kFrame:
      return HearAcks(message);
    case FromFollower::kAck:
      if (const auto ack = EntryOf(message.ack())) HearAck(*ack);
      return;
    case FromFollower::kUnfollow:
      if (auto id = IdOf(message.unfollow())) {
        Unfollow(*id, {.has_left = !message.unfollow().is_closing(),
                       .will_return = message.unfollow().will_return()});
      }
      return;
    case FromFollower::BODY_NOT_SET:
      return pump_.ServeLine();
  }
}

Partition* FeedStream::FindLeading(const PartitionId& id) const {
  Partition* partition = shared_->find(id);
  return partition && partition->leads() ? partition : nullptr;
}

void FeedStream::Follow(const node::v1::Follow& follow) {
  auto id = IdOf(follow);
  if (!id) return End({host::StatusCode::kInvalidArgument, "a topic id has 16 bytes", ""});
  if (follow.takes_frames()) sender_.UseFrames();
  const FollowName name{*id, LeaderEpoch(follow.leader_epoch()), follow.follow_id()};
  if (auto earlier = feeds_.extract(*id); !earlier.empty()) pump_.End(*earlier.mapped());
  deferred_.erase(*id);
  AnswerFollow(
      name, {.node = node_,
             .node_epoch = NodeEpoch(follow.node_epoch()),
             .leader_epoch = name.epoch,
             .offset = Offset(follow.offset()),
             .last_epoch = LeaderEpoch(follow.last_epoch()),
             .flushed = Offset(follow.flushed()),
             .start = Offset(follow.log_start()),
             .clean_end = Offset(follow.clean_end()),
             .corrupt_end = Offset(follow.corrupt_end()),
             .earlier_epochs = EarlierEpochsOf(follow),
             .is_unsure = follow.is_loss_in_doubt(),
             .may_lack_end = follow.may_lack_end(),
             .unconfirmed_from =
                 follow.has_unconfirmed_from() ? Offset(follow.unconfirmed_from()) : Offset::Max(),
             .described_from = Offset(follow.described_from()),
             .fingerprints = FingerprintsOf(follow)});
}

void FeedStream::Resume(const PartitionId& id) {
  const auto deferred = deferred_.extract(id);
  if (!deferred.empty()) AnswerFollow(deferred.mapped().name, deferred.mapped().request);
}

// A follower whose leader changes again waits for the response, also if this node never leads.
void FeedStream::ResumeAll() {
  for (const auto& [id, deferred] : std::exchange(deferred_, {})) {
    AnswerFollow(deferred.name, deferred.request);
  }
  // Reviewing thousands must leave the loop time for the metadata that they wait for.
  const Duration for_work = std::min<Duration>(
      std::chrono::microseconds(50) * std::ssize(deferred_), std::chrono::seconds(2));
  if (for_work > kDeferredReviewedEvery) deferred_timer_.Set(shared_->host.clock.Now() + for_work);
}

void FeedStream::AnswerFollow(const FollowName& name, replica::FollowRequest request) {
  const PartitionId& id = name.partition;
  Partition* local = shared_->find(id);
  if (const auto wanted = local ? local->feeds().CompareTail(request) : std::nullopt) {
    FromLeader refusal = RefusedMessage(name, ErrorCode::kUnknownLeaderEpoch, Offset(0));
    refusal.mutable_refused()->set_describe_from(wanted->from.value());
    refusal.mutable_refused()->set_describe_to(wanted->to.value());
    return sender_.Send(std::move(refusal));
  }
  if (local && local->feeds().YieldsTo(request)) {
    return sender_.Send(
        RefusedMessage(name, ErrorCode::kLeaderNotAvailable, local->log()->start()));
  }
  Partition* partition = FindLeading(id);
  if ((!partition || partition->leading() < name.epoch) && shared_->may_lead(id, name.epoch)) {
    if (deferred_.empty()) deferred_timer_.Set(shared_->host.clock.Now() + kDeferredReviewedEvery);
    deferred_.emplace(id, DeferredFollow{name, request});
    return;
  }
  if (!partition)
    return sender_.Send(RefusedMessage(name, ErrorCode::kNotLeaderOrFollower, Offset(0)));

  auto feed = std::make_shared<StreamFeed>(weak_from_this(), node_, name, request.offset);
  const replica::FollowAnswer answer = partition->feeds().Follow(request, feed);
  if (auto* refused = std::get_if<replica::Refused>(&answer)) {
    return sender_.Send(RefusalOf(*partition, name, refused->code));
  }
  if (auto* diverging = std::get_if<replica::Diverging>(&answer)) {
    return sender_.Send(DivergingMessage(name, diverging->epoch, diverging->end));
  }
  feeds_[id] = feed;
  pump_.Begin(*feed, *partition);
}

void FeedStream::HearAcks(const FromFollower& frame) {
  const auto acks = DecodeAckFrame(frame);
  if (!acks) return End({host::StatusCode::kInvalidArgument, "not a frame of acks", ""});
  for (const Ack& ack : *acks) HearAck(ack);
}

void FeedStream::HearAck(const Ack& ack) {
  const auto found = feeds_.find(ack.partition);
  if (found == feeds_.end() || found->second->name.epoch != ack.epoch) return;
  const std::shared_ptr<Feed> feed = found->second;
  if (Partition* partition = FindLeading(ack.partition)) {
    partition->feeds().Acked(node_, feed.get(), ack);
  }
  pump_.Acknowledged(*feed, ack.appended);
}

void FeedStream::Unfollow(const PartitionId& id, replica::UnfollowReason reason) {
  deferred_.erase(id);
  auto found = feeds_.extract(id);
  if (found.empty()) return;
  pump_.End(*found.mapped());
  Partition* partition = shared_->find(id);
  if (partition) partition->feeds().Unfollow(node_, found.mapped().get(), reason);
}

void FeedStream::Stopped(const Feed& feed) {
  auto found = feeds_.find(feed.name.partition);
  if (found == feeds_.end() || found->second.get() != &feed) return;
  const auto held = std::move(found->second);
  feeds_.erase(found);
  pump_.End(*held);
  sender_.Send(RefusedMessage(held->name, ErrorCode::kNotLeaderOrFollower, Offset(0)));
}

}  // namespace

LeaderFeeds::LeaderFeeds(host::Host host, std::function<ClusterId()> cluster,
                         std::function<Partition*(const PartitionId&)> find, size_t shards)
    : shared_(std::make_shared<Shared>(
          Shared{host, std::move(cluster), std::move(find), shards, 0, {}})) {}

void LeaderFeeds::SetThrottle(int64_t bytes_per_second) {
  shared_->throttle.Set(bytes_per_second, shared_->host.clock.Now());
}

void LeaderFeeds::DeferFollowsIf(MayLead may_lead) { shared_->may_lead = std::move(may_lead); }

void LeaderFeeds::OnRecordsSent(RecordsSent sent) { shared_->sent = std::move(sent); }

void LeaderFeeds::ResumeFollows(const PartitionId& id) {
  for (FeedStream* stream : shared_->open_streams) stream->Resume(id);
}

host::StreamMethod LeaderFeeds::Method() {
  return [shared = shared_](
             const host::Caller&,
             std::shared_ptr<host::Stream> stream) -> std::shared_ptr<host::StreamEvents> {
    return std::make_shared<FeedStream>(shared, std::move(stream));
  };
}

}  // namespace weir::partition
