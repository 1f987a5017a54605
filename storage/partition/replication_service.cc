// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/replication_service.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "common/codec/message.h"
#include "common/host/relay.h"
#include "proto/node/replication.pb.h"
#include "storage/partition/frames/ack_frame.h"
#include "storage/partition/healer.h"
#include "storage/partition/leader_feeds.h"
#include "storage/partition/proto_ids.h"
#include "storage/partition/stream_credit.h"

namespace weir::partition {
namespace {

struct Shards {
  host::Strand& here;
  const std::vector<ReplicationShard> all;
  const ShardOfPartition shard_of;
};

using node::v1::FromFollower;

std::optional<PartitionId> PartitionOf(const FromFollower& message) {
  switch (message.body_case()) {
    case FromFollower::kFollow:
      return IdOf(message.follow());
    case FromFollower::kAck:
      return IdOf(message.ack());
    case FromFollower::kUnfollow:
      return IdOf(message.unfollow());
    case FromFollower::kFrame:
    case FromFollower::BODY_NOT_SET:
      return std::nullopt;
  }
  return std::nullopt;
}

Bytes Serialized(const FromFollower& message) {
  return Bytes::FromString(message.SerializeAsString());
}

// One shard's use of a follower's stream. It records whether that shard may be waiting for the
// stream to drain, so that one shard's messages do not wake all the others.
class SubStream final : public host::Stream {
 public:
  explicit SubStream(std::shared_ptr<host::Stream> stream) : stream_(std::move(stream)) {}

  bool TakeAwaitsDrain() { return std::exchange(awaits_drain_, false); }

  void Send(Pieces message) override {
    awaits_drain_ = true;
    stream_->Send(std::move(message));
  }
  size_t queued_bytes() const override {
    const size_t queued = stream_->queued_bytes();
    if (queued > 0) awaits_drain_ = true;
    return queued;
  }
  void Finish(host::CallStatus status) override { stream_->Finish(std::move(status)); }
  void Abort(host::CallStatus status) override { stream_->Abort(std::move(status)); }
  void PauseReading() override { stream_->PauseReading(); }
  void ResumeReading() override { stream_->ResumeReading(); }

 private:
  const std::shared_ptr<host::Stream> stream_;
  mutable bool awaits_drain_ = false;
};

// Routes each message of a follower's stream to the shard that owns its partition. Each of those
// shards sees a stream of its own, with the follower's introduction and a part of its credit.
class FollowerArrival : public host::StreamEvents {
 public:
  FollowerArrival(std::shared_ptr<const Shards> shards, host::Caller caller,
                  std::shared_ptr<host::Stream> stream)
      : shards_(std::move(shards)), caller_(std::move(caller)), stream_(std::move(stream)) {}

  void OnMessage(Bytes bytes) override {
    if (!stream_) return;
    FromFollower message;
    if (!codec::ParseMessage(bytes.view(), &message)) {
      return stream_->Finish({host::StatusCode::kInvalidArgument, "not a FromFollower", ""});
    }
    if (routes_.empty()) {
      introduction_.set_cluster_id(message.cluster_id());
      introduction_.set_node_id(message.node_id());
    }
    const size_t shard = ShardFor(message);
    const bool has_credit = message.credit_bytes() > 0;
    if (has_credit) {
      credit_bytes_ = message.credit_bytes();
      message.clear_credit_bytes();
      bytes = Serialized(message);
    }
    const bool is_new = !routes_.contains(shard);
    if (is_new) routes_.emplace(shard, Open(shards_->all[shard]));
    if (is_new || has_credit) Introduce();
    if (message.has_frame()) return RouteAcks(message);
    routes_.at(shard).events->OnMessage(std::move(bytes));
  }

  // The shard of this strand is last. It would fill the stream again before the others had seen it
  // empty, and could starve them.
  void OnDrained() override {
    for (const bool is_local : {false, true}) {
      for (auto& [shard, route] : routes_) {
        if (route.is_local == is_local && route.stream->TakeAwaitsDrain())
          route.events->OnDrained();
      }
    }
  }
  void OnPeerFinished() override {
    if (stream_) stream_->Finish(host::CallStatus::Ok());
  }
  void OnEnd(host::CallStatus status) override {
    stream_.reset();
    for (auto& [shard, route] : std::exchange(routes_, {})) route.events->OnEnd(status);
  }

 private:
  struct Route {
    std::shared_ptr<SubStream> stream;
    std::shared_ptr<host::StreamEvents> events;
    bool is_local = false;
    // It is empty between two messages.
    AckFrame acks = {};
  };

  // Any shard can handle a message that names no partition.
  size_t ShardFor(const FromFollower& message) const {
    if (const auto partition = PartitionOf(message)) return shards_->shard_of(*partition);
    return routes_.empty() ? 0 : routes_.begin()->first;
  }

  // Each shard gets one frame. A shard without a route has no feed to acknowledge.
  void RouteAcks(const FromFollower& frame) {
    const auto acks = DecodeAckFrame(frame);
    if (!acks) {
      return stream_->Finish({host::StatusCode::kInvalidArgument, "not a frame of acks", ""});
    }
    for (const Ack& ack : *acks) {
      const auto route = routes_.find(shards_->shard_of(ack.partition));
      if (route != routes_.end()) route->second.acks.Add(ack);
    }
    for (auto& [shard, route] : routes_) {
      if (!route.acks.empty()) route.events->OnMessage(Serialized(route.acks.Take()));
    }
  }

  Route Open(const ReplicationShard& shard) {
    auto stream = std::make_shared<SubStream>(stream_);
    if (shard.strand == &shards_->here) return {stream, (*shard.follow)(caller_, stream), true};
    auto begin = [follow = shard.follow, caller = caller_](std::shared_ptr<host::Stream> relayed) {
      return (*follow)(caller, std::move(relayed));
    };
    return {stream, std::make_shared<host::StreamRelay>(shards_->here, stream, *shard.strand,
                                                        std::move(begin))};
  }

  // A shard that knows the follower already takes only the credit from this.
  void Introduce() {
    introduction_.set_credit_bytes(std::max<int64_t>(1, credit_bytes_ / std::ssize(routes_)));
    const Bytes message = Serialized(introduction_);
    for (auto& [shard, route] : routes_) route.events->OnMessage(message);
  }

  const std::shared_ptr<const Shards> shards_;
  const host::Caller caller_;
  // Null after the end.
  std::shared_ptr<host::Stream> stream_;
  FromFollower introduction_;
  int64_t credit_bytes_ = StreamCredit::kUnsaid;
  // By shard.
  std::map<size_t, Route> routes_;
};

// A replica's records for another one to mend its own with.
host::UnaryMethod CopyFrom(const std::shared_ptr<const Shards>& shards) {
  std::vector<host::UnaryMethod> ways;
  for (const ReplicationShard& shard : shards->all) {
    const bool is_here = shard.strand == &shards->here;
    ways.push_back(is_here ? *shard.copy : host::ServedOn(*shard.strand, shards->here, shard.copy));
  }
  return [shards, ways = std::move(ways)](const host::Caller& caller, Bytes bytes,
                                          host::Reply reply) {
    node::v1::CopyRequest request;
    std::optional<PartitionId> id;
    if (codec::ParseMessage(bytes.view(), &request)) id = IdOf(request);
    ways[id ? shards->shard_of(*id) : 0](caller, std::move(bytes), std::move(reply));
  };
}

}  // namespace

host::Methods ReplicationMethods(host::Strand& here, std::vector<ReplicationShard> shards,
                                 ShardOfPartition shard_of) {
  if (shards.size() == 1) {
    return {{node::v1::Replication::kFollow, *shards.front().follow},
            {node::v1::Replication::kCopy, *shards.front().copy}};
  }
  auto shared = std::make_shared<const Shards>(here, std::move(shards), std::move(shard_of));
  host::StreamMethod follow = [shared](const host::Caller& caller,
                                       std::shared_ptr<host::Stream> stream) {
    return std::make_shared<FollowerArrival>(shared, caller, std::move(stream));
  };
  return {{node::v1::Replication::kFollow, std::move(follow)},
          {node::v1::Replication::kCopy, CopyFrom(shared)}};
}

}  // namespace weir::partition
