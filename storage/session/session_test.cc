// SPDX-License-Identifier: Apache-2.0
#include "storage/session/session.h"

#include <gtest/gtest.h>

#include <memory>
#include <vector>

#include "common/edge/methods.h"
#include "tests/sim/world.h"

namespace weir::session {
namespace {

struct Heartbeats : host::StreamEvents {
  void OnMessage(Bytes bytes) override {
    node::v1::FromNode message;
    ASSERT_TRUE(edge::Decode(bytes, &message));
    if (message.has_heartbeat()) applied.push_back(message.heartbeat().applied_index());
    if (message.has_register_()) registration = message.register_();
    node::v1::FromController response;
    response.mutable_entries();
    if (const auto stream = to_node.lock()) stream->Send(edge::Encode(response));
  }
  void OnEnd(host::CallStatus) override {}

  std::vector<int64_t> applied;
  node::v1::Register registration;
  std::weak_ptr<host::Stream> to_node;
};

struct ApplyingNode : SessionEvents {
  std::optional<LogIndex> AppliedIndex(const metadata::Image&) const override { return applied; }
  void OnRegistered(NodeEpoch) override {}
  void OnOutdated(const DirectoryId&) override {}
  void OnImage(const metadata::Image&, const metadata::Image&) override {}
  void OnIsrRefused(PartitionId, PartitionEpoch, const Refusal&) override {}
  void OnMayStop() override {}
  void OnRefused(const Refusal&) override {}

  LogIndex applied;
};

class SessionTest : public testing::Test {
 protected:
  void SetUp() override {
    host::Methods methods;
    methods[node::v1::Sessions::kOpen] =
        host::StreamMethod([this](const host::Caller&, auto stream) {
          node::v1::FromController message;
          message.mutable_registered()->set_cluster_id(std::string(16, 'c'));
          ++sessions_;
          heartbeats_->to_node = to_node_ = std::move(stream);
          to_node_->Send(edge::Encode(message));
          return heartbeats_;
        });
    ASSERT_TRUE(world_.AddProcess("controller").host().network.Listen("controller:9190", methods));
    session_.Start({});
    world_.RunFor(std::chrono::milliseconds(100));
  }

  void PauseNode() {
    world_.process("node").Pause();
    world_.RunFor(std::chrono::milliseconds(1500));
    world_.process("node").Resume();
  }

  sim::World world_{1};
  const std::shared_ptr<Heartbeats> heartbeats_ = std::make_shared<Heartbeats>();
  std::shared_ptr<host::Stream> to_node_;
  int sessions_ = 0;
  ApplyingNode events_;
  Session session_{world_.AddProcess("node").host(),
                   {.controllers = {"controller:9190"}, .marks = {LogIndex(5)}},
                   &events_};
};

TEST_F(SessionTest, ReportsTheLastOfManyEntriesSoonAndWithFewHeartbeats) {
  for (int index = 1; index <= 1000; ++index) {
    events_.applied = LogIndex(index);
    session_.TellApplied();
  }
  world_.RunFor(std::chrono::milliseconds(30));
  ASSERT_FALSE(heartbeats_->applied.empty());
  EXPECT_EQ(heartbeats_->applied.back(), 1000);
  EXPECT_LT(heartbeats_->applied.size(), 40U);
}

TEST_F(SessionTest, SurvivesAPauseOfTheNode) {
  PauseNode();
  world_.RunFor(std::chrono::seconds(5));
  EXPECT_EQ(sessions_, 1);
}

TEST_F(SessionTest, EndsIfTheControllerIsStillSilentAfterAPauseOfTheNode) {
  heartbeats_->to_node.reset();
  PauseNode();
  world_.RunFor(std::chrono::milliseconds(800));
  EXPECT_EQ(sessions_, 2);
}

TEST_F(SessionTest, RegistersAgainWithTheMarkThatItHasReported) {
  EXPECT_EQ(heartbeats_->registration.marks(0), 5);
  session_.SetMark(LogIndex(9));
  heartbeats_->to_node.reset();
  world_.RunFor(std::chrono::seconds(3));
  EXPECT_EQ(heartbeats_->registration.marks(0), 9);
}

}  // namespace
}  // namespace weir::session
