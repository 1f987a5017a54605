// SPDX-License-Identifier: Apache-2.0
// Whoever asks how the cluster is hears what needs a hand; and whose records were not taken hears
// why, and from whom.
#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "client/driver/admin.h"
#include "client/driver/producer.h"
#include "controller/controller.h"
#include "proto/admin/admin.pb.h"
#include "storage/kafka/connection/probe.h"
#include "storage/storage_node.h"
#include "tests/cluster/cluster.h"
#include "tests/workload/producing.h"

namespace weir::cluster {
namespace {

using std::chrono::seconds;

constexpr uint64_t kMinFree = 8 << 20;

class Health : public testing::Test {
 protected:
  explicit Health(ClusterShape shape = {.room = {.min_free = kMinFree}})
      : cluster_(/*seed=*/3, std::move(shape)) {
    EXPECT_TRUE(cluster_.Boot()) << cluster_.Ailments();
  }

  // The reasons, the worst first: "nodes_down under_replicated_partitions".
  std::string Reasons() {
    std::optional<client::Outcome<admin::v1::GetHealthResponse>> told;
    cluster_.admin().Call<admin::v1::GetHealthResponse>(
        "Cluster/GetHealth", admin::v1::GetHealthRequest(),
        [&](auto answer) { told = std::move(answer); });
    EXPECT_TRUE(cluster_.world().RunUntil([&] { return told.has_value(); }, seconds(60)));
    if (!told || !*told) return "no answer";
    health_ = **told;
    std::string reasons;
    for (const auto& finding : health_.findings()) {
      reasons += (reasons.empty() ? "" : " ") + finding.reason();
    }
    return reasons;
  }
  admin::v1::DescribeQuorumResponse Quorum() {
    std::optional<admin::v1::DescribeQuorumResponse> told;
    cluster_.admin().Call<admin::v1::DescribeQuorumResponse>(
        "Cluster/DescribeQuorum", admin::v1::DescribeQuorumRequest(),
        [&](auto answer) { told = answer.value(); });
    cluster_.world().RunUntil([&] { return told.has_value(); }, seconds(60));
    return told.value();
  }
  sim::SimDisk& DiskOf(const std::string& name) { return cluster_.world().process(name).disk(); }

  Cluster cluster_;
  admin::v1::GetHealthResponse health_;
};

TEST_F(Health, KnowsADeadControllerUntilItIsBack) {
  EXPECT_EQ(Reasons(), "");
  EXPECT_TRUE(health_.healthy());
  EXPECT_EQ(health_.cluster().active_node_count(), 3);
  const std::string active = *cluster_.Resolve("active controller");
  const std::string dead = active == "controller-3" ? "controller-2" : "controller-3";
  cluster_.Kill(dead);
  cluster_.world().RunFor(seconds(3));
  EXPECT_EQ(Reasons(), "controller_away");
  EXPECT_FALSE(health_.healthy());
  EXPECT_EQ(health_.findings(0).subject(), "controllers/" + dead.substr(dead.size() - 1));
  cluster_.Restart(dead);
  cluster_.world().RunFor(seconds(3));
  EXPECT_EQ(Reasons(), "");
}

TEST_F(Health, IsNotHealthyForAMomentAfterAControllerHasExited) {
  const std::string active = *cluster_.Resolve("active controller");
  cluster_.Kill(active == "controller-3" ? "controller-2" : "controller-3");
  for (int check = 0; check < 12; ++check) {
    EXPECT_EQ(Reasons(), "controller_away") << "check " << check;
    cluster_.world().RunFor(std::chrono::milliseconds(100));
  }
}

TEST_F(Health, DoesNotForgetWhoDiedWithTheActiveController) {
  const std::string active = *cluster_.Resolve("active controller");
  cluster_.Kill(active);
  cluster_.Kill("node-2");
  // Asked at once: whoever waits for a healthy cluster is not to be sent away too early.
  const std::string reasons = Reasons();
  EXPECT_TRUE(reasons.contains("controller_")) << reasons;
  EXPECT_TRUE(reasons.contains("nodes_down")) << reasons;
}

TEST_F(Health, KnowsAControllerWhoseDiskTakesNothing) {
  const std::string active = *cluster_.Resolve("active controller");
  const std::string full = active == "controller-3" ? "controller-2" : "controller-3";
  cluster_.quorum_disk(full).write_error = Error{Error::Kind::kFull, "No space left on device"};
  EXPECT_TRUE(cluster_.CreateTopic("orders", 1, 3, {}));
  cluster_.world().RunFor(seconds(15));
  EXPECT_EQ(Reasons(), "controller_disk_full");
  cluster_.quorum_disk(full).write_error.reset();
  cluster_.world().RunFor(seconds(5));
  EXPECT_EQ(Reasons(), "");
}

TEST_F(Health, KnowsThatNothingCommitsWhileMostControllersAreFull) {
  const std::string active = *cluster_.Resolve("active controller");
  for (const std::string& name : cluster_.controller_names()) {
    if (name == active) continue;
    cluster_.quorum_disk(name).write_error = Error{Error::Kind::kFull, "No space left on device"};
  }
  cluster_.Kill("node-2");
  cluster_.Restart("node-2");
  cluster_.world().RunFor(seconds(7));
  EXPECT_EQ(Reasons(), "metadata_stalled controller_disk_full controller_disk_full nodes_down");
  EXPECT_TRUE(health_.findings().rbegin()->message().starts_with("node 2 is running"));
  const auto quorum = Quorum();
  EXPECT_GE(quorum.uncommitted_age_ms(), 6000);
  for (const auto& voter : quorum.voters()) {
    EXPECT_EQ(voter.disk_full(), voter.controller_id() != quorum.leader());
  }
  for (const auto& name : cluster_.controller_names()) cluster_.quorum_disk(name).write_error = {};
  cluster_.world().RunFor(seconds(5));
  EXPECT_EQ(Reasons(), "");
  EXPECT_EQ(Quorum().uncommitted_age_ms(), 0);
}

TEST_F(Health, KnowsTheControllersFreeSpaceOrSaysThatItDoesNot) {
  DiskOf("controller-1").faults().capacity = DiskOf("controller-1").TotalSize() + 1;
  DiskOf("controller-2").Stall();
  EXPECT_EQ(Reasons(), "controller_disk_low");
  const auto quorum = Quorum();
  EXPECT_EQ(quorum.voters(0).disk_free_bytes(), 1);
  EXPECT_TRUE(quorum.voters(0).caveats().empty());
  EXPECT_FALSE(quorum.voters(1).has_disk_free_bytes());
  ASSERT_FALSE(quorum.voters(1).caveats().empty());
  EXPECT_EQ(quorum.voters(1).caveats(0).kind(), "unknown");
}

TEST_F(Health, NamesTheFollowerForWhichAPartitionWaits) {
  ASSERT_TRUE(cluster_.CreateTopic("orders", 1, 3, {}));
  checker::History history;
  workload::Producing producing(cluster_, cluster_.routing(), {.topic = "orders"}, history);
  producing.Begin();
  cluster_.world().RunFor(seconds(1));
  const int leader = cluster_.metadata().partitions.begin()->second.leader.value();
  const int follower = leader % 3 + 1;
  cluster_.world().network().Cut(cluster_.NodeName(leader), cluster_.NodeName(follower),
                                 sim::CutKind::kStalls);
  cluster_.world().RunFor(seconds(7));
  ASSERT_EQ(Reasons(), "partitions_stalled");
  EXPECT_TRUE(health_.findings(0).message().contains("by node " + std::to_string(follower) + "."))
      << health_.findings(0).message();
  cluster_.world().network().HealAll();
  cluster_.world().RunFor(seconds(2));
  EXPECT_EQ(Reasons(), "");
}

// Node 1 advertises `address` for Kafka's clients.
ClusterShape Advertising(const std::string& address) {
  return {.threads = 2,
          .place_node = [address](const std::string& name, host::Host host,
                                  storage::StorageNodeConfig& config) {
            if (name == "node-1") config.advertised.kafka[0].endpoint = address;
            return host;
          }};
}

class HealthWithASharedAddress : public Health {
 protected:
  HealthWithASharedAddress() : Health(Advertising("node-2:9092")) {}
};

TEST_F(HealthWithASharedAddress, IsBadAtOnceAndThenNamesTheNodeThatIsWrong) {
  EXPECT_EQ(Reasons(), "address_shared");
  cluster_.world().RunFor(seconds(20));
  ASSERT_EQ(Reasons(), "address_shared address_unreachable");
  EXPECT_EQ(health_.findings(1).subject(), "nodes/1");
}

class HealthWithATranslatedAddress : public Health {
 protected:
  HealthWithATranslatedAddress() : Health(Advertising("client:9092")) {}
};

TEST_F(HealthWithATranslatedAddress, WarnsUntilAClientArrivesThatKnowsTheNode) {
  cluster_.world().RunFor(seconds(25));
  EXPECT_EQ(Reasons(), "address_unverified");
  EXPECT_TRUE(health_.healthy());
  const kafka::Sought sought{cluster_.metadata().cluster_id, NodeId(1)};
  host::Spawn<Result<void>>(
      kafka::Probe(cluster_.client_process().host(), "node-1:9092", sought, seconds(1)),
      [](const Result<void>& found) { EXPECT_TRUE(found); });
  cluster_.world().RunFor(seconds(10));
  EXPECT_EQ(Reasons(), "");
}

TEST_F(Health, KnowsAFullDiskAndSoDoesTheProducer) {
  ASSERT_TRUE(cluster_.CreateTopic("orders", 1, 1, {}));
  const NodeId leader = cluster_.active()->machine().committed().partitions.begin()->second.leader;
  const std::string name = "node-" + std::to_string(leader.value());
  DiskOf(name).faults().capacity = DiskOf(name).TotalSize() + kMinFree * 9 / 16;
  cluster_.world().RunFor(seconds(3));
  EXPECT_EQ(Reasons(), "disk_full");
  EXPECT_TRUE(health_.findings(0).message().contains("4 MiB")) << health_.findings(0).message();

  std::optional<Refusal> refusal;
  client::Producer producer(cluster_.client_process().host(), cluster_.routing(),
                            {.delivery_timeout = seconds(5)},
                            [&](const client::effect::Settled& settled) {
                              if (!settled.answer) refusal = settled.answer.error();
                            });
  ASSERT_TRUE(producer.Send("orders", {.value = Bytes::FromString("one")}));
  ASSERT_TRUE(cluster_.world().RunUntil([&] { return refusal.has_value(); }, seconds(10)));
  EXPECT_EQ(refusal->code, ErrorCode::kRequestTimedOut);
  EXPECT_TRUE(refusal->message.contains("node " + std::to_string(leader.value()) +
                                        ": no space left in the data directory"))
      << refusal->message;

  DiskOf(name).faults().capacity.reset();
  cluster_.world().RunFor(seconds(3));
  EXPECT_EQ(Reasons(), "");
}

}  // namespace
}  // namespace weir::cluster
