// SPDX-License-Identifier: Apache-2.0
// A partition that nobody leads, or not yet: appends and reads are told to look for its leader
// again, in the one way that every client of Kafka's understands.
#include <set>

#include "tests/edges/caller.h"

namespace weir::edges {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class Leaderless : public CallerTest {
 protected:
  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(CallerTest::SetUp());
    ASSERT_TRUE(cluster_.CreateTopic("alone", 12, 1, {}));
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(10)));
    const auto located = Locate();
    for (const auto& each : located.partitions()) {
      if ("node-" + std::to_string(each.leader()) != leader()) alone_ = each;
    }
    topic_ = located.topic_id();
    ASSERT_GE(alone_.leader(), 0);
  }

  // As a node says it that lives.
  log::v1::LocateResponse::Topic Locate() {
    log::v1::LocateRequest request;
    request.add_topics("alone");
    log::v1::LocateResponse response;
    const Answered answered =
        Call(LeaderEndpoint(), "/weir.log.v1.Log/Locate", request.SerializeAsString());
    EXPECT_TRUE(response.ParseFromString(answered.bytes));
    return response.topics(0);
  }
  int LeaderNow() { return Locate().partitions(alone_.partition()).leader(); }

  Answered Append(const std::string& node) {
    records::BatchBuilder builder;
    builder.Add(Now(), "key", "value");
    auto request = AppendOf(builder.Build().ToString());
    request.set_topic_id(topic_);
    request.set_partition(alone_.partition());
    return Call(node + ":9292", "/weir.log.v1.Log/Append", request.SerializeAsString());
  }
  Answered Fetch(const std::string& node) {
    log::v1::FetchRequest request;
    request.set_topic_id(topic_);
    request.set_partition(alone_.partition());
    return Call(node + ":9292", "/weir.log.v1.Log/Fetch", request.SerializeAsString());
  }

  std::string topic_;
  log::v1::LocateResponse::Partition alone_;
};

TEST_F(Leaderless, AppendsAndFetchesAreToldToLookForALeader) {
  const std::string home = "node-" + std::to_string(alone_.leader());
  cluster_.Kill(home);
  ASSERT_TRUE(cluster_.world().RunUntil([&] { return cluster_.active() != nullptr; }, seconds(5)));
  for (int i = 0; i < 100 && LeaderNow() != -1; ++i) cluster_.world().RunFor(milliseconds(200));
  ASSERT_EQ(LeaderNow(), -1);
  ExpectRefused(Append(leader()), "NOT_LEADER_OR_FOLLOWER", "has no leader");
  ExpectRefused(Fetch(leader()), "NOT_LEADER_OR_FOLLOWER", "has no leader");

  // And by who is to lead it, as long as it is being opened.
  cluster_.Restart(home);
  std::set<std::string> reasons;
  Answered answered;
  for (int i = 0; i < 10'000 && (i == 0 || !answered.status.ok()); ++i) {
    answered = i % 2 == 0 ? Append(home) : Fetch(home);
    reasons.insert(edge::ReasonOf(answered.status).reason);
  }
  EXPECT_TRUE(answered.status.ok()) << answered.status.message;
  EXPECT_FALSE(reasons.contains("LEADER_NOT_AVAILABLE"));
  EXPECT_TRUE(reasons.contains("NOT_LEADER_OR_FOLLOWER"));
  EXPECT_TRUE(cluster_.RunUntilHealthy(seconds(20)));
}

}  // namespace
}  // namespace weir::edges
