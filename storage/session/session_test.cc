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
  }
  void OnEnd(host::CallStatus) override {}

  std::vector<int64_t> applied;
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

TEST(Session, ReportsTheLastOfManyEntriesSoonAndWithFewHeartbeats) {
  sim::World world(1);
  const auto heartbeats = std::make_shared<Heartbeats>();
  std::shared_ptr<host::Stream> to_node;
  host::Methods methods;
  methods[node::v1::Sessions::kOpen] = host::StreamMethod([&](const host::Caller&, auto stream) {
    node::v1::FromController message;
    message.mutable_registered()->set_cluster_id(std::string(16, 'c'));
    to_node = std::move(stream);
    to_node->Send(edge::Encode(message));
    return heartbeats;
  });
  ASSERT_TRUE(world.AddProcess("controller").host().network.Listen("controller:9190", methods));
  ApplyingNode events;
  Session session(world.AddProcess("node").host(), {.controllers = {"controller:9190"}}, &events);
  session.Start({});
  world.RunFor(std::chrono::milliseconds(100));
  for (int index = 1; index <= 1000; ++index) {
    events.applied = LogIndex(index);
    session.TellApplied();
  }
  world.RunFor(std::chrono::milliseconds(30));
  ASSERT_FALSE(heartbeats->applied.empty());
  EXPECT_EQ(heartbeats->applied.back(), 1000);
  EXPECT_LT(heartbeats->applied.size(), 40U);
}

}  // namespace
}  // namespace weir::session
