// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/replication_service.h"

#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <memory>
#include <utility>
#include <vector>

#include "common/codec/message.h"
#include "proto/node/replication.pb.h"
#include "storage/partition/frames/ack_frame.h"
#include "storage/partition/leader_feeds.h"
#include "storage/partition/proto_ids.h"
#include "tests/sim/world.h"

namespace weir::partition {
namespace {

using node::v1::FromFollower;

// Either end of a stream.
struct RecordedStream : host::StreamEvents {
  void OnMessage(Bytes bytes) override {
    FromFollower message;
    ASSERT_TRUE(codec::ParseMessage(bytes.view(), &message));
    if (received++ == 0) follower = message.node_id();
    if (message.credit_bytes() > 0) credit_bytes = message.credit_bytes();
    if (message.has_follow()) partitions.push_back(message.follow().partition());
    if (!message.has_frame()) return;
    std::vector<int>& acked = frames.emplace_back();
    const auto acks = DecodeAckFrame(message);
    for (const Ack& ack : acks.value()) acked.push_back(ack.partition.index.value());
  }
  void OnDrained() override { ++drains; }
  void OnEnd(host::CallStatus /*status*/) override { has_ended = true; }

  std::shared_ptr<host::Stream> stream;
  int received = 0;
  int follower = 0;
  int64_t credit_bytes = 0;
  std::vector<int> partitions;
  // The partitions of each frame.
  std::vector<std::vector<int>> frames;
  int drains = 0;
  bool has_ended = false;
};

// A leader with three shards, of which the first has the connection. A partition's shard is its
// index modulo three.
class FollowerRouting : public testing::Test {
 protected:
  static constexpr size_t kShards = 3;

  void SetUp() override {
    const host::Host host = leader_.host();
    std::vector<ReplicationShard> shards;
    for (size_t i = 0; i < kShards; ++i) {
      methods_.at(i) = [this, i](const host::Caller&, std::shared_ptr<host::Stream> stream) {
        EXPECT_EQ(served_.at(i), nullptr) << "a shard gets one stream";
        served_.at(i) = std::make_shared<RecordedStream>();
        served_.at(i)->stream = std::move(stream);
        return served_.at(i);
      };
      shards.push_back(
          {i == 0 ? &host.strand : &leader_.AddStrand().strand, &methods_.at(i), &copy_});
    }
    ASSERT_TRUE(host.network.Listen(
        "leader:1", ReplicationMethods(host.strand, std::move(shards), [](const PartitionId& id) {
          return id.index.value() % kShards;
        })));
    follower_->stream =
        world_.AddProcess("follower")
            .host()
            .network.Open("leader:1", node::v1::Replication::kFollow.name, follower_);
  }

  void Follow(int partition, FromFollower message = {}) {
    PutId({TopicId(Uuid::FromRandom(1, 2)), PartitionIndex(partition)}, message.mutable_follow());
    Send(*follower_, message);
  }
  void FollowFirst(int partition, int64_t credit_bytes) {
    FromFollower message;
    message.set_node_id(7);
    message.set_credit_bytes(credit_bytes);
    Follow(partition, std::move(message));
  }
  void Send(RecordedStream& from, const FromFollower& message) {
    from.stream->Send({Bytes::FromString(message.SerializeAsString())});
    world_.RunFor(std::chrono::milliseconds(100));
  }

  sim::World world_{1};
  sim::Process& leader_ = world_.AddProcess("leader");
  std::array<host::StreamMethod, kShards> methods_;
  host::UnaryMethod copy_;
  std::array<std::shared_ptr<RecordedStream>, kShards> served_;
  std::shared_ptr<RecordedStream> follower_ = std::make_shared<RecordedStream>();
};

TEST_F(FollowerRouting, IntroducesTheFollowerToTheShardOfEachPartition) {
  FollowFirst(1, 600);
  for (const int partition : {0, 4, 3}) Follow(partition);
  ASSERT_TRUE(served_[0] && served_[1]);
  EXPECT_EQ(served_[0]->partitions, std::vector({0, 3}));
  EXPECT_EQ(served_[1]->partitions, std::vector({1, 4}));
  EXPECT_EQ(served_[0]->follower, 7);
  EXPECT_EQ(served_[1]->follower, 7);
  EXPECT_EQ(served_[2], nullptr);
}

TEST_F(FollowerRouting, DividesTheCreditAmongTheShardsInUse) {
  FollowFirst(1, 600);
  EXPECT_EQ(served_[1]->credit_bytes, 600);
  Follow(2);
  EXPECT_EQ(served_[1]->credit_bytes, 300);
  EXPECT_EQ(served_[2]->credit_bytes, 300);
  FromFollower more;
  more.set_credit_bytes(900);
  Follow(0, more);
  for (const auto& served : served_) EXPECT_EQ(served->credit_bytes, 300);
}

TEST_F(FollowerRouting, GivesEachShardItsAcksInOneFrame) {
  FollowFirst(0, 600);
  Follow(1);
  AckFrame frame;
  for (const int partition : {0, 1, 2, 3, 4}) {
    frame.Add({.partition = {TopicId(Uuid::FromRandom(1, 2)), PartitionIndex(partition)}});
  }
  Send(*follower_, frame.Take());
  using Frames = std::vector<std::vector<int>>;
  EXPECT_EQ(served_[0]->frames, (Frames{{0, 3}}));
  EXPECT_EQ(served_[1]->frames, (Frames{{1, 4}}));
  EXPECT_EQ(served_[2], nullptr);
}

TEST_F(FollowerRouting, ReportsADrainOnlyToTheShardThatSent) {
  FollowFirst(1, 600);
  Follow(2);
  FromFollower message;
  message.set_node_id(1);
  Send(*served_[2], message);
  EXPECT_EQ(follower_->received, 1);
  EXPECT_EQ(served_[1]->drains, 0);
  EXPECT_EQ(served_[2]->drains, 1);
}

TEST_F(FollowerRouting, EndsTheStreamOfEveryShardWhenOneFinishes) {
  FollowFirst(0, 600);
  Follow(1);
  Follow(2);
  served_[1]->stream->Finish(host::CallStatus::Ok());
  world_.RunFor(std::chrono::milliseconds(100));
  EXPECT_TRUE(follower_->has_ended);
  for (const auto& served : served_) EXPECT_TRUE(served->has_ended);
}

}  // namespace
}  // namespace weir::partition
