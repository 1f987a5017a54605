// SPDX-License-Identifier: Apache-2.0
// What a follower owes its leader's stream, beside a leader that only listens.
#include "storage/partition/following.h"

#include <gtest/gtest.h>

#include <memory>
#include <vector>

#include "common/codec/payload.h"
#include "proto/node/replication.pb.h"
#include "storage/partition/frames/ack_frame.h"
#include "storage/partition/leader_feeds.h"
#include "storage/partition/lone_replica_fixture.h"
#include "storage/partition/proto_ids.h"

namespace weir::partition {
namespace {

class FollowingTest : public LoneReplica, private host::StreamEvents {
 protected:
  FollowingTest() {
    host::Methods methods;
    methods[node::v1::Replication::kFollow.name] =
        host::StreamMethod([this](const host::Caller&, std::shared_ptr<host::Stream> stream) {
          leaders_end = std::move(stream);
          opened.push_back(leaders_end);
          // The test outlives the world's events.
          return std::shared_ptr<host::StreamEvents>(static_cast<host::StreamEvents*>(this),
                                                     [](host::StreamEvents*) {});
        });
    EXPECT_TRUE(leader.host().network.Listen("leader:9000", std::move(methods)));
    Resign();
    following.CarryOut(replica::Connect{kLeader});
    Rest();
  }

  void Acknowledge(int64_t appended) {
    following.CarryOut(replica::Acknowledge{kLeader, kEpoch, Offset(appended), Offset(0)});
    Rest();
  }
  std::vector<int64_t> acknowledged() const {
    std::vector<int64_t> ends;
    for (const auto& message : heard) {
      if (message.has_ack()) ends.push_back(message.ack().appended());
    }
    return ends;
  }

  static constexpr NodeId kLeader{2};
  sim::Process& leader = world.AddProcess("leader");
  std::shared_ptr<host::Stream> leaders_end;
  // Kept, for a stream that is dropped is opened again.
  std::vector<std::shared_ptr<host::Stream>> opened;
  std::vector<node::v1::FromFollower> heard;
  FollowerStreams streams{process.host(), [] { return ClusterId(Uuid::FromRandom(3, 4)); }, kSelf,
                          [](NodeId) { return std::optional<host::Endpoint>("leader:9000"); }};
  Following following{replica, &streams};

 private:
  void OnMessage(Bytes message) override {
    EXPECT_TRUE(heard.emplace_back().ParseFromString(message.ToString()));
  }
  void OnEnd(host::CallStatus) override { leaders_end.reset(); }
};

TEST_F(FollowingTest, RetriesADeadLeaderLessOftenForManyPartitions) {
  struct Counting : Follower {
    void OnStreamOpened() override {}
    void OnStreamEnded() override { ++failures; }
    void OnEntry(const FeedEntry&, Bytes) override {}
    void OnLeaderMessage(const node::v1::FromLeader&) override {}
    int failures = 0;
  } follower;
  constexpr int kPartitions = 10'000;
  world.AddProcess("dead");
  FollowerStreams many{process.host(), [] { return ClusterId(Uuid::FromRandom(3, 4)); }, kSelf,
                       [](NodeId) { return std::optional<host::Endpoint>("dead:9000"); }};
  for (int i = 0; i < kPartitions; ++i)
    many.Subscribe({kLeader}, {TopicId(), PartitionIndex(i)}, &follower);
  world.RunFor(std::chrono::milliseconds(1900));
  EXPECT_EQ(follower.failures / kPartitions, 3);
}

TEST_F(FollowingTest, TellsItsLeaderWhatItHas) {
  Acknowledge(3);
  Acknowledge(5);
  EXPECT_EQ(acknowledged(), (std::vector<int64_t>{3, 5}));
}

TEST_F(FollowingTest, SendsTheAcksOfOneTurnAsOneFrameBeforeALaterMessage) {
  node::v1::FromLeader accepted;
  PutId(replica.id, accepted.mutable_high_watermark());
  accepted.mutable_high_watermark()->set_takes_frames(true);
  leaders_end->Send({Bytes::FromString(accepted.SerializeAsString())});
  Rest();
  const StreamKey key{kLeader};
  std::vector<Ack> acks;
  for (int i = 0; i < 20; ++i) acks.push_back({.partition = {replica.id.topic, PartitionIndex(i)}});
  for (const Ack& ack : acks) streams.Acknowledge(key, ack);
  Rest();
  ASSERT_EQ(heard.size(), 1u);
  EXPECT_EQ(DecodeAckFrame(heard[0]), std::optional(acks));

  streams.Acknowledge(key, acks[0]);
  following.Leave();
  Rest();
  ASSERT_EQ(heard.size(), 3u);
  EXPECT_TRUE(heard[1].has_frame());
  EXPECT_TRUE(heard[2].has_unfollow());
}

TEST_F(FollowingTest, TakesTheDataOfTheLastReleaseAsAnEntry) {
  struct Recording : Follower {
    void OnStreamOpened() override {}
    void OnStreamEnded() override {}
    void OnEntry(const FeedEntry& entry, Bytes records) override { got = {entry, records}; }
    void OnLeaderMessage(const node::v1::FromLeader&) override {}
    ReceivedEntry got;
  } follower;
  const PartitionId id{replica.id.topic, PartitionIndex(1)};
  streams.Subscribe({kLeader}, id, &follower);
  node::v1::FromLeader message;
  node::v1::Data& data = *message.mutable_data();
  PutId(id, &data);
  data.set_leader_epoch(2);
  data.set_follow_id(3);
  data.set_offset(7);
  data.set_high_watermark(6);
  data.set_log_start(4);
  data.set_clean_everywhere(5);
  leaders_end->Send(codec::WithPayload(message, node::v1::FromLeader::kRecordsFieldNumber,
                                       Bytes::FromString("batches")));
  Rest();
  EXPECT_EQ(follower.got.entry,
            (FeedEntry{{id, LeaderEpoch(2), 3}, Offset(7), {Offset(6), Offset(4), Offset(5)}}));
  EXPECT_EQ(follower.got.records.view(), "batches");
  streams.Unsubscribe({kLeader}, id, {});
}

TEST_F(FollowingTest, HoldsAnAcknowledgementBackWhileThrottled) {
  replica.wanted.throttled_as_follower = true;
  replica.wanted.assignment.isr = {kLeader};
  streams.SetThrottle(1000);
  streams.throttle().Take(10'000, replica.Now());
  Acknowledge(3);
  EXPECT_TRUE(acknowledged().empty());
  EXPECT_GT(looks_at, replica.Now()) << "somebody must look again";
  // In sync, it is throttled no more; of what was held back, only the last counts.
  Acknowledge(4);
  replica.wanted.assignment.isr.insert(kSelf);
  following.SendHeld();
  Rest();
  EXPECT_EQ(acknowledged(), std::vector<int64_t>{4});
}

TEST_F(FollowingTest, SharesNoStreamWithAnotherDiskOrWithThrottledReplicas) {
  LocalReplica other{.host = process.host(),
                     .id = {replica.id.topic, PartitionIndex(1)},
                     .self = kSelf,
                     .home = {}};
  other.rules.emplace(kSelf, replica::ReplicaConfig{}, replica::Positions{}, other.Now(),
                      Offset(0));
  Following neighbour{other, &streams};
  const auto opens_a_stream = [&] {
    const size_t before = opened.size();
    neighbour.FollowPlace();
    Rest();
    return opened.size() > before;
  };
  neighbour.CarryOut(replica::Connect{kLeader});
  EXPECT_FALSE(opens_a_stream());

  other.wanted.throttled_as_follower = true;
  EXPECT_TRUE(opens_a_stream());
  other.wanted.assignment.isr = {kLeader, kSelf};
  EXPECT_FALSE(opens_a_stream()) << "in sync, it is back on the first stream";

  other.wanted.local_directory = DirectoryId(Uuid::FromRandom(5, 6));
  EXPECT_TRUE(opens_a_stream());
}

TEST_F(FollowingTest, SaysNothingMoreOnceItHasLeft) {
  following.CarryOut(replica::Disconnect{NodeId(7)});
  Acknowledge(3);
  following.CarryOut(replica::Disconnect{kLeader});
  Acknowledge(4);
  EXPECT_EQ(acknowledged(), std::vector<int64_t>{3});
  EXPECT_TRUE(heard.back().has_unfollow());
  world.RunFor(std::chrono::seconds(1));
  EXPECT_EQ(leaders_end, nullptr) << "the last to leave closes the stream";
}

}  // namespace
}  // namespace weir::partition
