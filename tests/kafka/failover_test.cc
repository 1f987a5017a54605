// SPDX-License-Identifier: Apache-2.0
// What Kafka clients see between the crash of a leader and its fencing.
#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "controller/decide/liveness.h"
#include "storage/failover/peer_monitor.h"
#include "storage/kafka/schema/describe_cluster.h"
#include "storage/kafka/schema/fetch.h"
#include "storage/kafka/schema/find_coordinator.h"
#include "storage/kafka/schema/metadata.h"
#include "storage/kafka/schema/produce.h"
#include "tests/kafka/kafka_fixture.h"

namespace weir::kafka {
namespace {

using failover::PeerMonitor;
using failover::PeerWatch;
using std::chrono::milliseconds;
using std::chrono::seconds;

const decide::Liveness::Config kLiveness;

std::string NameOfNode(int32_t node) { return "node-" + std::to_string(node); }

MetadataRequest MetadataOf(std::string_view topic) {
  MetadataRequest request;
  request.topics.emplace().push_back({.name = topic});
  return request;
}

// With several threads, a client's connection is not on the thread that watches the other nodes.
class FailoverTest : public KafkaTest, public testing::WithParamInterface<uint64_t> {
 protected:
  FailoverTest() : KafkaTest({.nodes = 4, .threads = 2, .racks = true}, GetParam()) {}

  void SetUp() override {
    KafkaTest::SetUp();
    ASSERT_TRUE(cluster_.CreateTopic("single", 1, 3, {}));
    world().RunFor(seconds(1));
    const metadata::Partition& partition =
        *image().partitions.Find({TopicNamed("single"), PartitionIndex(0)});
    leader_ = partition.leader.value();
    for (const auto& [id, node] : image().nodes) {
      if (partition.ReplicaOn(id) == nullptr) outsider_ = NameOfNode(id.value());
    }
    // The client is connected before the failure.
    ASSERT_EQ(AskForLeader(), leader_);
    world().RunFor(PeerWatch::kPingIntervalMin);
  }
  // Nodes stay down.
  void TearDown() override { EXPECT_EQ(cluster_.failures(), std::vector<std::string>()); }

  sim::World& world() { return cluster_.world(); }
  int32_t AskForLeader() {
    const auto answer = Ask<MetadataApi>(outsider_, MetadataOf("single"));
    return answer.response.topics.at(0).partitions.at(0).leader_id;
  }
  bool ListsOldLeader(const MetadataRequest& request) {
    const auto answer = Ask<MetadataApi>(outsider_, request);
    return std::ranges::count(answer.response.brokers, leader_,
                              &MetadataResponse::Broker::node_id) > 0;
  }
  void ExpectNewLeaderWithin(Duration time) {
    const Instant start = world().now();
    const int32_t leader = AskForLeader();
    EXPECT_LT(world().now() - start, time);
    EXPECT_NE(leader, leader_);
    EXPECT_EQ(NameOfNode(leader), LeaderOf("single", 0));
  }

  // Of the topic "single".
  int32_t leader_ = 0;
  // It has no replica of that topic.
  std::string outsider_;
};

TEST_P(FailoverTest, MetadataNamesTheNewLeaderBeforeTheGracePeriodEnds) {
  cluster_.Kill(NameOfNode(leader_));
  ExpectNewLeaderWithin(kLiveness.grace);
}

TEST_P(FailoverTest, MetadataNamesTheNewLeaderIfTheClientNoticesTheCrashFirst) {
  world().network().SetDelay(NameOfNode(leader_), outsider_, milliseconds(10), milliseconds(10));
  cluster_.Kill(NameOfNode(leader_));
  ExpectNewLeaderWithin(kLiveness.grace);
}

TEST_P(FailoverTest, MetadataNamesTheNewLeaderIfTheActiveControllerCrashesToo) {
  cluster_.Kill(cluster_.Resolve("active controller").value());
  cluster_.Kill(NameOfNode(leader_));
  ExpectNewLeaderWithin(PeerWatch::kSuspicionMax);
}

TEST_P(FailoverTest, FindCoordinatorNamesTheNewCoordinator) {
  const auto find = [&](const std::string& node) {
    const auto answer = Ask<FindCoordinatorApi>(node, {.coordinator_keys = {"billing"}});
    return answer.response.coordinators.at(0).node_id;
  };
  const int32_t coordinator = find(outsider_);
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(10)));
  // As in SetUp, the failure does not follow another request at once. Nor does it meet a probe,
  // whose response would still arrive from the crashed node.
  world().RunFor(seconds(1) + PeerWatch::kProbeInterval / 2);
  cluster_.Kill(NameOfNode(coordinator));
  const int32_t successor = find(NameOfNode(coordinator % 4 + 1));
  EXPECT_NE(successor, coordinator);
  EXPECT_GT(successor, 0);
}

TEST_P(FailoverTest, OnlyMetadataOfItsTopicsListsACrashedNodeAndOnlyBriefly) {
  cluster_.Kill(NameOfNode(leader_));
  EXPECT_TRUE(ListsOldLeader(MetadataOf("single")));
  EXPECT_FALSE(ListsOldLeader(MetadataOf("missing")));
  EXPECT_FALSE(ListsOldLeader({.topics = std::nullopt}));
  EXPECT_FALSE(ListsOldLeader({.topics = std::vector<MetadataRequest::Topic>()}));
  EXPECT_EQ(Ask<DescribeClusterApi>(outsider_, {}).response.brokers.size(), 3u);
  world().RunFor(PeerMonitor::kRecentCrashWindow);
  EXPECT_FALSE(ListsOldLeader(MetadataOf("single")));
}

TEST_P(FailoverTest, LeaderHintsNameTheNewLeaderWithItsRack) {
  cluster_.Kill(NameOfNode(leader_));
  const int32_t successor = AskForLeader();
  const auto expect_hint = [&](const auto& partition, const auto& endpoints) {
    EXPECT_EQ(partition.current_leader.leader_id, successor);
    ASSERT_EQ(endpoints.size(), 1u);
    EXPECT_EQ(endpoints[0].host, NameOfNode(successor));
    EXPECT_EQ(endpoints[0].rack, "rack-" + std::to_string(successor));
  };
  ProduceRequest produce{.acks = -1, .timeout_ms = 1000};
  produce.topic_data.push_back({.topic_id = TopicNamed("single")});
  produce.topic_data[0].partition_data.push_back({.index = 0, .records = Pieces{BatchOf({"a"})}});
  const auto produced = Ask<ProduceApi>(outsider_, produce);
  expect_hint(produced.response.responses.at(0).partition_responses.at(0),
              produced.response.node_endpoints);
  FetchRequest fetch;
  fetch.topics.push_back({.topic_id = TopicNamed("single")});
  fetch.topics[0].partitions.push_back({.partition = 0, .partition_max_bytes = 1000});
  const auto fetched = Ask<FetchApi>(outsider_, fetch);
  expect_hint(fetched.response.responses.at(0).partitions.at(0), fetched.response.node_endpoints);
}

TEST_P(FailoverTest, QueuedRequestsShareOneBoundedHoldIfNobodyFences) {
  for (const std::string& name : cluster_.controller_names()) cluster_.Kill(name);
  cluster_.Kill(NameOfNode(leader_));
  const auto client = Connect(outsider_);
  std::vector<int> order;
  for (int i = 0; i < 3; ++i) {
    client->Send<MetadataApi>(MetadataOf("single"), 12,
                              [&order, i](const Received<MetadataApi>&) { order.push_back(i); });
  }
  world().RunFor(PeerWatch::kSuspicionMax / 2);
  EXPECT_TRUE(order.empty());
  world().RunFor(PeerWatch::kSuspicionMax);
  EXPECT_EQ(order, (std::vector{0, 1, 2}));
}

TEST_P(FailoverTest, ANetworkOutageShorterThanTheReconnectWindowFencesNobody) {
  bool was_fenced = false;
  world().Observe([&] {
    if (cluster_.active() == nullptr) return;
    was_fenced = was_fenced || !image().nodes.Find(NodeId(leader_))->is_active();
  });
  cluster_.Kill(cluster_.Resolve("active controller").value());
  for (const auto& names : {cluster_.controller_names(), cluster_.node_names()}) {
    for (const std::string& name : names) {
      if (name == NameOfNode(leader_)) continue;
      world().network().Cut(NameOfNode(leader_), name, sim::CutKind::kBreaks);
    }
  }
  world().RunFor(milliseconds(300));
  world().network().HealAll();
  world().RunFor(2 * kLiveness.reconnect_window);
  world().Observe(nullptr);
  EXPECT_FALSE(was_fenced);
}

INSTANTIATE_TEST_SUITE_P(Seeds, FailoverTest, testing::Values(1, 2, 3));

}  // namespace
}  // namespace weir::kafka
