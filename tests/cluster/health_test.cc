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
#include "tests/cluster/cluster.h"

namespace weir::cluster {
namespace {

using std::chrono::seconds;

constexpr uint64_t kMinFree = 8 << 20;

class Health : public testing::Test {
 protected:
  Health() : cluster_(/*seed=*/3, {.room = {.min_free = kMinFree}}) {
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
  EXPECT_EQ(Reasons(), "controller_behind");
  cluster_.quorum_disk(full).write_error.reset();
  cluster_.world().RunFor(seconds(5));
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
