// SPDX-License-Identifier: Apache-2.0
// What a running route does when its topics, its owner and its records are not as they should be.
// The scenarios in tests/scenario cover failures of processes, disks and networks.
#include "common/records/marker.h"
#include "storage/coordinator/coordinators.h"
#include "tests/routing/routing_fixture.h"

namespace weir::route {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::IsEmpty;

TEST_F(RoutingTest, APausedRouteKeepsItsPositionThroughARestart) {
  CreateRoute();
  Produce({"1"});
  AwaitCaughtUp();
  Change("Routes/PauseRoute", Named<admin::v1::PauseRouteRequest>("routes/copies"));
  Produce({"2", "3"});
  RestartAllNodes();
  AwaitRoute("copies", [](const auto& route) { return route.lag() >= 2; });
  EXPECT_THAT(Read(), ElementsAre("1"));
  Change("Routes/ResumeRoute", Named<admin::v1::ResumeRouteRequest>("routes/copies"));
  EXPECT_EQ(AwaitCaughtUp().matched(), 3);
  EXPECT_THAT(Read(), ElementsAre("1", "2", "3"));
}

TEST_F(RoutingTest, ANewRouteCopiesAllOfATransactionThatIsOpen) {
  Produce({"earlier"});
  constexpr ProducerId kProducer{4711};
  const WallTime now = cluster_.client_process().host().clock.WallNow();
  const auto append = [&](Bytes batch) {
    bool is_stored = false;
    cluster_.node(NameOf(RecordOf("events").leader))
        ->Find(FirstPartitionOf("events"))
        ->Append(
            std::move(batch), -1, kPatience,
            [&](const partition::AppendAnswer& answer) { is_stored = answer.has_value(); },
            log::Origin::kCoordinator);
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return is_stored; }));
  };
  records::BatchBuilder debit;
  debit.Add(now, "key", "debit");
  debit.SetProducer(kProducer, ProducerEpoch(0), 0);
  debit.SetAttributes(records::kTransactionalBit);
  append(debit.Build());
  auto request = RouteTo("copies");
  request.set_from_beginning(false);
  Change("Routes/CreateRoute", request);
  append(records::BatchOf({{kProducer, ProducerEpoch(0)}, true}, now));
  AwaitCaughtUp();
  EXPECT_THAT(Read(), ElementsAre("debit"));
}

TEST_F(RoutingTest, ANewReplicaKnowsWhatWasRoutedBeforeItsLogStart) {
  EXPECT_THAT(AppendLateToNewReplica(), IsEmpty());
  Produce({"3"});
  AwaitCaughtUp();
  EXPECT_THAT(Read(), ElementsAre("3"));
}

TEST_F(RoutingTest, ATargetRemembersAnIdleRouteBeyondExpiryAndRetention) {
  Configure("cluster", {{"producer.id.expiration.ms", "1000"}});
  Configure("topics/copies", {{"retention.ms", "1000"}});
  CreateRoute();
  Produce({"1"}, "key", /*age_ms=*/3'600'000);
  AwaitCaughtUp();
  const ProducerId producer = ProducersOfCopies().by_id().begin()->first;
  for (int round = 0; round < 2; ++round) {
    cluster_.world().RunFor(seconds(20));
    AppendLate(producer);
    ASSERT_THAT(Read(), IsEmpty());
  }
  RestartAllNodes();
  AppendLate(producer);
  EXPECT_THAT(Read(), IsEmpty());
}

TEST_F(RoutingTest, ADeletedRouteLeavesNothingBehind) {
  Configure("cluster", {{"offsets.retention.check.interval.ms", "1000"}});
  CreateRoute();
  Produce({"1"});
  AwaitCaughtUp();
  const auto checkpoints = [this] {
    const PartitionId id = FirstPartitionOf(metadata::kOffsetsTopic);
    storage::StorageNode* node = cluster_.node(NameOf(RecordOf(metadata::kOffsetsTopic).leader));
    return node->CoordinatorsOf(id)->FindGroups(id)->committed().route_checkpoints.size();
  };
  cluster_.world().RunFor(seconds(3));
  EXPECT_EQ(checkpoints(), 1U);
  Change("Routes/DeleteRoute", Named<admin::v1::DeleteRouteRequest>("routes/copies"));
  EXPECT_TRUE(ProducersOfCopies().has_routes());
  EXPECT_TRUE(
      cluster_.world().RunUntil([this] { return !ProducersOfCopies().has_routes(); }, minutes(2)));
  EXPECT_EQ(checkpoints(), 0U);

  CreateRoute();
  AwaitCaughtUp();
  EXPECT_THAT(Read(), ElementsAre("1", "1"));
}

TEST_F(RoutingTest, WaitsForAMissingTargetAndGoesOnInItsSuccessor) {
  CreateRoute();
  Produce({"1"});
  AwaitCaughtUp();
  DeleteTopic("copies");
  Produce({"2"});
  AwaitStuck("the target topic copies does not exist");
  EXPECT_THAT(StuckFinding(), testing::HasSubstr("Create it with weir topic create copies"));
  CreateTopic("copies");
  AwaitCaughtUp();
  EXPECT_THAT(Read(), ElementsAre("2"));
}

TEST_F(RoutingTest, ReadsARecreatedSourceFromItsStart) {
  CreateRoute();
  Produce({"1", "2"});
  AwaitCaughtUp();
  DeleteTopic("events");
  AwaitStuck("events");
  EXPECT_THAT(StuckFinding(), testing::HasSubstr("the source topic events does not exist"));
  CreateTopic("events");
  Produce({"3"});
  AwaitCaughtUp();
  EXPECT_THAT(Read(), ElementsAre("1", "2", "3"));
}

// The loss shows in the checkpoint if that was written in time, and in the target otherwise.
TEST_F(RoutingTest, RoutesNewRecordsAtOffsetsThatTheSourceHasLost) {
  CreateRoute();
  for (const int seconds_until_loss : {0, 3}) {
    LoseSourceRecords([&] {
      AwaitCaughtUp();
      cluster_.world().RunFor(seconds(seconds_until_loss));
    });
    Produce({"new"});
    AwaitCaughtUp();
    EXPECT_EQ(Read().back(), "new");
  }
}

TEST_F(RoutingTest, CountsWhatWasDeletedBeforeItWasRead) {
  CreateRoute();
  AwaitCaughtUp();
  Change("Routes/PauseRoute", Named<admin::v1::PauseRouteRequest>("routes/copies"));
  Produce({"1", "2"});
  Trim("events");
  Produce({"3"});
  Change("Routes/ResumeRoute", Named<admin::v1::ResumeRouteRequest>("routes/copies"));
  EXPECT_EQ(AwaitCaughtUp().ShortDebugString(), "matched: 1 expired: 2");
  EXPECT_THAT(Read(), ElementsAre("3"));
}

TEST_F(RoutingTest, DoesNotCountWhatWasDeletedBeforeItExisted) {
  EXPECT_EQ(RouteTrimmedSource().ShortDebugString(), "matched: 1");
}

TEST_F(RoutingTest, RoutesNewRecordsWhenTheSourceLosesThoseBeforeItsStart) {
  EXPECT_THAT(RouteAfterLossBeforeItsStart(), testing::Contains("new"));
}

TEST_F(RoutingTest, RoutesNewRecordsWhenTheSourceLosesOthersBeforeItsFirstCheckpoint) {
  CreateTopic("early");
  CreateRoute("early");
  AwaitCaughtUp("early");
  Change("Routes/DeleteRoute", Named<admin::v1::DeleteRouteRequest>("routes/early"));
  Configure("topics/events", {{"min.insync.replicas", "1"}});
  Configure("topics/copies", {{"min.insync.replicas", "1"}});
  Configure("topics/events", {{"unclean.leader.election.enable", "true"}});
  // No checkpoint can be stored while a node is down.
  Configure("topics/__consumer_offsets", {{"min.insync.replicas", "3"}});
  const std::string leader = NameOf(RecordOf("events").leader);
  std::vector<std::string> followers = cluster_.node_names();
  std::erase(followers, leader);
  for (const std::string& node : followers) cluster_.Kill(node);
  cluster_.world().RunFor(seconds(5));
  Produce({"lost", "lost"});
  auto request = RouteTo("copies");
  request.set_from_beginning(false);
  Change("Routes/CreateRoute", request);
  cluster_.Kill(leader);
  for (const std::string& node : followers) cluster_.Restart(node);
  cluster_.world().RunFor(seconds(10));
  Produce({"1", "2", "3"});
  cluster_.Restart(leader);
  AwaitCaughtUp();
  EXPECT_THAT(Read(), ElementsAre("1", "2", "3"));
}

TEST_F(RoutingTest, RoutesAndTestsAllJsonWithEventBridgesPatterns) {
  const Values events = {R"({"a": {"b": 1}, "note": "\ud83d"})", R"({"a.b": 1, "n": 1e999})"};
  EXPECT_EQ(RouteWithPattern(R"({"value": {"a.b": [1]}})", events), events);
  const auto tested = Call<admin::v1::TestRouteResponse>(
      cluster_.admin(), "Routes/TestRoute", Named<admin::v1::TestRouteRequest>("routes/copies"));
  ASSERT_EQ(tested.results_size(), 2);
  for (const auto& result : tested.results()) EXPECT_THAT(result.matched_rules(), ElementsAre(0));
}

TEST_F(RoutingTest, WaitsWhileATargetRefusesATimestamp) {
  Configure("topics/copies", {{"message.timestamp.before.max.ms", "60000"}});
  CreateRoute();
  Produce({"old"}, "key", /*age_ms=*/3'600'000);
  AwaitStuck("message.timestamp.before.max.ms");
  Configure("topics/copies", {{"message.timestamp.before.max.ms", "86400000"}});
  AwaitCaughtUp();
  EXPECT_THAT(Read(), ElementsAre("old"));
}

// Each has more waiting than the node's whole budget for routes.
TEST_F(RoutingTest, StuckRoutesLeaveTheMemoryToOthers) {
  Produce(Values(200, std::string(1000, 'x')), "key", /*age_ms=*/3'600'000);
  for (const char* target : {"a", "b"}) {
    CreateTopic(target, {{"message.timestamp.before.max.ms", "60000"}});
    CreateRoute(target);
    AwaitStuck("timestamp", target);
  }
  CreateRoute();
  EXPECT_EQ(AwaitCaughtUp().matched(), 200);
}

TEST_F(RoutingTest, GoesOnWithoutItsCoordinator) {
  CreateRoute();
  AwaitCaughtUp();
  Configure("topics/events", {{"min.insync.replicas", "1"}});
  Configure("topics/copies", {{"min.insync.replicas", "1"}});
  Configure("topics/__consumer_offsets", {{"min.insync.replicas", "3"}});
  NodeId other(1);
  while (other == RecordOf("events").leader) ++other;
  cluster_.Kill(NameOf(other));
  for (const char* value : {"1", "2"}) {
    cluster_.world().RunFor(seconds(5));
    Produce({value});
  }
  AwaitCaughtUp();
  EXPECT_THAT(Read(), ElementsAre("1", "2"));
}

class SecuredRoutingTest : public RoutingTest {
 protected:
  SecuredRoutingTest() : RoutingTest({.controllers = 1, .security = cluster::SecuredSettings()}) {}

  void SetUp() override {
    RoutingTest::SetUp();
    ASSERT_TRUE(changes_.CreateUser("alice"));
    ASSERT_TRUE(changes_.AddAcls({read_, write_}));
    const auto credentials = cluster::PasswordCredentials("alice", cluster::PasswordOf("alice"));
    const host::Host host = cluster_.AddClient("alice", credentials).host();
    client::Routing routing(host, cluster_.bootstrap());
    client::Admin alice(host, routing);
    Call<admin::v1::CreateRouteResponse>(alice, "Routes/CreateRoute", RouteTo("copies"));
    ASSERT_TRUE(changes_.AwaitNodes());
    Produce({"1"});
    AwaitCaughtUp();
  }

  const security::Acl read_ =
      cluster::Allow("User:alice", security::Operation::kRead, security::Resource::Topic("events"));
  const security::Acl write_ = cluster::Allow("User:alice", security::Operation::kWrite,
                                              security::Resource::Topic("copies"));
};

TEST_F(SecuredRoutingTest, WaitsWhileItsOwnerLacksARight) {
  ASSERT_TRUE(changes_.RemoveAcls({read_, write_}));
  Produce({"2"});
  AwaitStuck("its owner User:alice needs READ on topic events");
  ASSERT_TRUE(changes_.AddAcls({read_}));
  AwaitStuck("its owner User:alice needs WRITE on topic copies");
  EXPECT_THAT(Read(), ElementsAre("1"));
  ASSERT_TRUE(changes_.AddAcls({write_}));
  AwaitCaughtUp();
  EXPECT_THAT(Read(), ElementsAre("1", "2"));
}

TEST_F(SecuredRoutingTest, DoesNotRunAsALaterUserOfItsOwnersName) {
  ASSERT_TRUE(changes_.DeleteUser("alice"));
  ASSERT_TRUE(changes_.CreateUser("alice"));
  Produce({"2"});
  AwaitStuck("its owner User:alice was deleted");
  EXPECT_THAT(Read(), ElementsAre("1"));
}

}  // namespace
}  // namespace weir::route
