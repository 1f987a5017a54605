// SPDX-License-Identifier: Apache-2.0
// Three nodes, one of whose clocks is ten days off: nothing goes for its age there, the others go
// on, and whoever asks is told.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <memory>
#include <string>

#include "client/driver/admin.h"
#include "client/driver/producer.h"
#include "proto/admin/admin.pb.h"
#include "storage/storage_node.h"
#include "tests/cluster/cluster.h"

namespace weir::cluster {
namespace {

using std::chrono::hours;
using std::chrono::seconds;

constexpr Duration kTenDays = hours(240);

class Clocks : public testing::TestWithParam<uint64_t> {
 protected:
  Clocks() : cluster_(GetParam(), {}) {
    EXPECT_TRUE(cluster_.Boot()) << cluster_.Ailments();
    producer_ = std::make_unique<client::Producer>(
        cluster_.client_process().host(), cluster_.routing(), client::ProducerConfig{},
        [](const client::effect::Settled& settled) {
          EXPECT_TRUE(settled.answer) << settled.answer.error();
        });
  }

  // Three partitions on all nodes; `configs` beside small segments.
  void Create(std::map<std::string, std::string> configs) {
    configs["internal.segment.bytes"] = "4096";
    ASSERT_TRUE(cluster_.CreateTopic("events", 3, 3, configs));
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(10))) << cluster_.Ailments();
  }

  void Write(int records) {
    for (int i = 0; i < records; ++i) {
      client::Record record{.key = Bytes::FromString(std::to_string(i)),
                            .value = Bytes::FromString(std::string(200, 'x')),
                            .timestamp = cluster_.client_process().host().clock.WallNow()};
      ASSERT_TRUE(cluster_.world().RunUntil([&] { return producer_->has_room(); }, seconds(60)));
      ASSERT_TRUE(producer_->Send("events", std::move(record)));
    }
    producer_->Flush();
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return producer_->idle(); }, seconds(60)));
  }

  // Where each partition begins on that node.
  std::map<PartitionId, Offset> Starts(const std::string& node) {
    std::map<PartitionId, Offset> starts;
    for (const auto& [id, record] : cluster_.node(node)->image().partitions) {
      starts[id] = cluster_.node(node)->Find(id)->log()->start();
    }
    return starts;
  }
  bool Forgets(const std::string& node) {
    for (const auto& [id, start] : Starts(node)) {
      if (start == Offset(0)) return false;
    }
    return true;
  }
  bool KeepsAll(const std::string& node) {
    for (const auto& [id, start] : Starts(node)) {
      if (start > Offset(0)) return false;
    }
    return true;
  }

  template <class Response, class Request>
  Response Ask(const std::string& method, const Request& request) {
    std::optional<client::Outcome<Response>> told;
    cluster_.admin().Call<Response>(
        method, request, [&](client::Outcome<Response> answer) { told = std::move(answer); });
    EXPECT_TRUE(cluster_.world().RunUntil([&] { return told.has_value(); }, seconds(30)));
    EXPECT_TRUE(told && *told);
    return told && *told ? **told : Response();
  }
  bool Differ() {
    const auto health =
        Ask<admin::v1::GetHealthResponse>("Cluster/GetHealth", admin::v1::GetHealthRequest());
    return std::ranges::any_of(
        health.findings(), [](const auto& finding) { return finding.reason() == "clocks_differ"; });
  }

  Cluster cluster_;
  std::unique_ptr<client::Producer> producer_;
};

TEST_P(Clocks, OneThatIsAheadDeletesNothingThatIsYoung) {
  Create({{"retention.ms", "86400000"}});
  ASSERT_NO_FATAL_FAILURE(Write(300));
  EXPECT_FALSE(Differ());
  cluster_.world().process("node-2").JumpWallClock(kTenDays);
  cluster_.world().RunFor(seconds(30));
  for (const std::string& node : cluster_.node_names()) EXPECT_TRUE(KeepsAll(node)) << node;
  EXPECT_TRUE(Differ());
  auto listed = Ask<admin::v1::ListNodesResponse>("Nodes/ListNodes", admin::v1::ListNodesRequest());
  ASSERT_EQ(listed.nodes_size(), 3);
  for (const auto& node : listed.nodes()) {
    const double expected = node.node_id() == 2 ? 864'000'000 : 0;
    EXPECT_NEAR(static_cast<double>(node.clock_ahead_ms()), expected, 1000) << node.node_id();
  }
  // Started again with that clock, it knows no better.
  cluster_.Kill("node-2");
  cluster_.Restart("node-2");
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(60))) << cluster_.Ailments();
  cluster_.world().RunFor(seconds(30));
  for (const std::string& node : cluster_.node_names()) EXPECT_TRUE(KeepsAll(node)) << node;
  cluster_.world().process("node-2").JumpWallClock(-kTenDays);
  cluster_.world().RunFor(seconds(5));
  EXPECT_FALSE(Differ());
}

TEST_P(Clocks, AnHourOffIsFoundAndCostsNoLeadership) {
  Create({{"retention.ms", "1800000"}});
  ASSERT_NO_FATAL_FAILURE(Write(300));
  const LogIndex before = cluster_.metadata().index;
  cluster_.world().process("node-2").JumpWallClock(hours(1));
  cluster_.world().process(*cluster_.Resolve("active controller")).JumpWallClock(-hours(1));
  cluster_.world().RunFor(seconds(30));
  EXPECT_TRUE(Differ());
  EXPECT_TRUE(KeepsAll("node-2"));
  EXPECT_EQ(cluster_.metadata().index, before);
}

TEST_P(Clocks, TheOthersGoOnDeletingWhatIsOld) {
  Create({{"retention.ms", "20000"}});
  cluster_.world().process("node-2").JumpWallClock(-kTenDays);
  cluster_.world().RunFor(seconds(3));
  ASSERT_NO_FATAL_FAILURE(Write(300));
  cluster_.world().RunFor(seconds(60));
  EXPECT_TRUE(Forgets("node-1"));
  EXPECT_TRUE(Forgets("node-3"));
  cluster_.world().process("node-2").JumpWallClock(kTenDays);
  cluster_.world().RunFor(seconds(30));
  EXPECT_TRUE(Forgets("node-2"));
}

TEST_P(Clocks, AControllerThatIsWrongMisleadsNobody) {
  Create({{"retention.ms", "60000"}});
  for (const std::string& name : cluster_.controller_names()) {
    cluster_.world().process(name).JumpWallClock(name == "controller-1" ? -kTenDays : kTenDays);
  }
  const std::string active = *cluster_.Resolve("active controller");
  cluster_.Kill(active);
  cluster_.world().RunFor(seconds(5));
  cluster_.Restart(active);
  ASSERT_NO_FATAL_FAILURE(Write(300));
  cluster_.world().RunFor(seconds(30));
  for (const std::string& node : cluster_.node_names()) EXPECT_TRUE(KeepsAll(node)) << node;
  EXPECT_TRUE(Differ());
  cluster_.world().RunFor(seconds(60));
  for (const std::string& node : cluster_.node_names()) EXPECT_TRUE(Forgets(node)) << node;
}

// What it stamps would be deleted at once, or never, where another node leads later.
TEST_P(Clocks, OneThatIsBehindStampsAsTheOthersWould) {
  Create({{"retention.ms", "3600000"}, {"message.timestamp.type", "LogAppendTime"}});
  cluster_.world().process("node-2").JumpWallClock(-kTenDays);
  cluster_.world().RunFor(seconds(3));
  ASSERT_NO_FATAL_FAILURE(Write(300));
  cluster_.world().RunFor(seconds(30));
  for (const std::string& node : cluster_.node_names()) EXPECT_TRUE(KeepsAll(node)) << node;
}

INSTANTIATE_TEST_SUITE_P(Seeds, Clocks, testing::Values(1, 2));

}  // namespace
}  // namespace weir::cluster
