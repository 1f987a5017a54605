// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/streams/streams_group.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "storage/coordinator/group/groups_fixture.h"
#include "storage/coordinator/streams/churn_fixture.h"
#include "storage/coordinator/streams/messages.h"
#include "storage/kafka/schema/streams_group_heartbeat.h"

namespace weir::coordinator::streams {
namespace {

using std::chrono::seconds;
using Codes = std::vector<Status::Code>;
using enum Status::Code;

Codes CodesOf(const Reconciled& reconciled) {
  Codes codes;
  for (const Status& status : reconciled.statuses) codes.push_back(status.code);
  return codes;
}

Tasks TasksOf(const std::vector<int32_t>& active, const std::vector<int32_t>& standby = {}) {
  Tasks tasks;
  for (const int32_t partition : active) tasks[{"0", partition}] = Role::kActive;
  for (const int32_t partition : standby) tasks[{"0", partition}] = Role::kStandby;
  return tasks;
}

class StreamsGroupTest : public group::GroupsTest {
 protected:
  StreamsGroupTest() {
    AddTopic("log", 4);
    Configure("streams.initial.rebalance.delay.ms", "0");
  }

  void Configure(const std::string& key, const std::string& value) {
    image_.configs.Set({metadata::ConfigScope::kGroup, "key", key}, value);
    ++image_.index;
  }
  Heartbeat Joining(const std::string& id, std::optional<std::string> instance = {}) const {
    return {.claim = {id, std::move(instance), 0},
            .rebalance_timeout = seconds(20),
            .topology = topology_,
            .owned = Tasks(),
            .process = id};
  }
  static Heartbeat Of(const std::string& id, int32_t epoch, std::optional<Tasks> owned = {}) {
    return {.claim = {id, {}, epoch}, .owned = std::move(owned)};
  }
  // Afterwards a has the tasks 0 and 1, b has 2 and 3, and both are in epoch 3.
  void JoinTwo() {
    Ask(Joining("a"));
    Ask(Joining("b"));
    Ask(Of("a", 2, TasksOf({0, 1})));
    Ask(Of("b", 3));
    ASSERT_EQ(StateNow(), "Stable");
  }
  TopicPlan Planned() const { return PlanTopics(topology_, image_); }

  Topology topology_{
      .subtopologies = {{"0", {.sources = {"orders"}, .changelogs = {{"log", {}}}}}}};
};

TEST_F(StreamsGroupTest, InternalTopicsFollowTheirSourcesAndTheTopicsTheyAreJoinedWith) {
  AddTopic("users", 7);
  topology_.subtopologies = {
      {"0", {.repartition_sources = {{"second", {}}}, .repartition_sinks = {"third"}}},
      {"1", {.sources = {"orders"}, .repartition_sinks = {"second", "joined", "fixed"}}},
      {"2",
       {.sources = {"users"},
        .repartition_sources = {{"joined", {}}},
        .changelogs = {{"store", {0, 2, {{"cleanup.policy", "compact"}}}}, {"users", {}}},
        .copartition_groups = {{"users", "joined"}}}},
      {"3", {.repartition_sources = {{"third", {}}, {"fixed", {9}}}}}};
  const Reconciled first = Ask(Joining("a"));
  EXPECT_EQ(CodesOf(first), Codes{kMissingInternalTopics});
  EXPECT_EQ(StateNow(), "NotReady");
  const InternalTopics expected = {{"second", {4}},
                                   {"third", {4}},
                                   {"joined", {7}},
                                   {"fixed", {9}},
                                   {"store", {7, 2, {{"cleanup.policy", "compact"}}}}};
  EXPECT_TRUE(first.missing_topics == expected);
  EXPECT_TRUE(*Ask(streams::Describe{}).group.topology.value == topology_);
  for (const auto& [name, topic] : expected) AddTopic(name, topic.partitions);
  const Reconciled ready = Ask(Of("a", first.epoch));
  EXPECT_EQ(CodesOf(ready), Codes{});
  EXPECT_EQ(ready.tasks.value().size(), 4U + 4 + 7 + 9);
}

TEST_F(StreamsGroupTest, TopicsThatAreMissingOrDoNotFitAreAStatus) {
  Subtopology& only = topology_.subtopologies["0"];
  only.sources.insert("users");
  EXPECT_EQ(Planned().obstacle->code, kMissingSourceTopics);
  AddTopic("users", 5);
  EXPECT_TRUE(
      Planned().obstacle->detail.contains("log has 4 partitions, and the topology needs 5"));
  only.changelogs.clear();
  EXPECT_FALSE(Planned().obstacle);
  only.copartition_groups = {{"orders", "users"}};
  EXPECT_TRUE(Planned().obstacle->detail.contains("orders has 4 and users has 5"));
  only = {.repartition_sources = {{"huge", {INT32_MAX}}}};
  EXPECT_EQ(Planned().obstacle->code, kIncorrectlyPartitionedTopics);
  EXPECT_TRUE(Planned().missing.empty());
}

TEST_F(StreamsGroupTest, ATopologyThatCannotRunIsRefusedAndLeavesNoGroup) {
  for (const Subtopology& invalid : std::vector<Subtopology>{
           {.sources = {"__consumer_offsets"}},
           {.sources = {"a b"}},
           {.sources = {"orders"}, .changelogs = {{"log", {4}}}},
           {.repartition_sources = {{"loop", {}}}, .repartition_sinks = {"loop"}},
           {.changelogs = {{"log", {}}}}}) {
    topology_.subtopologies["0"] = invalid;
    EXPECT_EQ(Try(Joining("a")), "STREAMS_INVALID_TOPOLOGY");
  }
  EXPECT_TRUE(log_.empty());
  kafka::StreamsGroupHeartbeatRequest::Topology listed{.subtopologies = {{"0", {"orders"}}}};
  EXPECT_TRUE(ReadTopology(listed));
  listed.subtopologies[0].copartition_groups.push_back({.source_topics = {1}});
  EXPECT_EQ(ReadTopology(listed).error().code, ErrorCode::kStreamsInvalidTopology);
}

TEST_F(StreamsGroupTest, MembersThatJoinWithinTheDelayShareTheFirstAssignment) {
  Configure("streams.initial.rebalance.delay.ms", "3000");
  const Reconciled first = Ask(Joining("a"));
  EXPECT_EQ(CodesOf(first), Codes{kAssignmentDelayed});
  EXPECT_EQ(first.tasks, Tasks());
  EXPECT_EQ(first.next_heartbeat, seconds(3));
  Ask(Joining("b"));
  Pass(seconds(3));
  EXPECT_EQ(Ask(Of("a", 1)).tasks, TasksOf({0, 2}));
  EXPECT_EQ(Ask(Of("b", 1)).tasks, TasksOf({1, 3}));
}

TEST_F(StreamsGroupTest, ATaskMovesOnlyAfterItsOwnerHasRevokedIt) {
  EXPECT_EQ(Ask(Joining("a")).tasks, TasksOf({0, 1, 2, 3}));
  EXPECT_EQ(Ask(Joining("b")).tasks, Tasks());
  const Reconciled revoking = Ask(Of("a", 2));
  EXPECT_EQ(revoking.tasks, TasksOf({0, 1}));
  EXPECT_EQ(revoking.epoch, 2);
  FailOver();
  EXPECT_EQ(Ask(Of("b", 3)).tasks, std::nullopt);
  EXPECT_EQ(Ask(Of("a", 2, TasksOf({0, 1}))).epoch, 3);
  EXPECT_EQ(Ask(Of("b", 3)).tasks, TasksOf({2, 3}));
  EXPECT_EQ(Try(Of("a", 2, TasksOf({0, 1}))), "NONE");
  EXPECT_EQ(Try(Of("a", 2, TasksOf({0, 2}))), "FENCED_MEMBER_EPOCH");
  EXPECT_EQ(Try(Of("a", 3, TasksOf({4}))), "INVALID_REQUEST");
}

TEST_F(StreamsGroupTest, AMemberThatDoesNotRevokeIsRemoved) {
  Ask(Joining("a"));
  Ask(Joining("b"));
  Ask(Of("a", 2));
  Pass(seconds(20));
  EXPECT_EQ(Try(Of("a", 2)), "UNKNOWN_MEMBER_ID");
  EXPECT_EQ(Ask(Of("b", 3)).tasks, TasksOf({0, 1, 2, 3}));
}

TEST_F(StreamsGroupTest, AStandbyIsPromotedWithoutBeingClosed) {
  JoinTwo();
  Configure("streams.num.standby.replicas", "1");
  EXPECT_EQ(Ask(Of("b", 3)).tasks, TasksOf({2, 3}, {0, 1}));
  Ask(Of("a", -1));
  EXPECT_EQ(Ask(Of("b", 4)).tasks, TasksOf({0, 1, 2, 3}));
}

TEST_F(StreamsGroupTest, AStaticMemberRestartsWithoutARebalance) {
  Ask(Joining("a", "one"));
  Heartbeat again = Joining("b", "one");
  again.process = "a";
  EXPECT_EQ(Try(again), "UNRELEASED_INSTANCE_ID");
  Ask(Heartbeat{.claim = {"a", "one", group::kAwayEpoch}});
  const Reconciled back = Ask(again);
  EXPECT_EQ(back.epoch, 2);
  EXPECT_EQ(back.tasks, TasksOf({0, 1, 2, 3}));
  EXPECT_EQ(Try(Heartbeat{.claim = {"a", "one", 2}}), "FENCED_INSTANCE_ID");
}

TEST_F(StreamsGroupTest, AShutdownReachesEveryMemberUntilTheGroupIsEmpty) {
  JoinTwo();
  Ask(Heartbeat{.claim = {"a", {}, -1}, .shuts_down_application = true});
  EXPECT_EQ(CodesOf(Ask(Of("b", 3))), Codes{kShutdownApplication});
  Ask(Of("b", -1));
  EXPECT_EQ(CodesOf(Ask(Joining("c"))), Codes{});
}

TEST_F(StreamsGroupTest, EndpointsAreSentWhenTheyChangeWhicheverCoordinatorRuns) {
  Heartbeat join = Joining("a");
  join.endpoint = Endpoint{"host", 80};
  const Reconciled first = Ask(join);
  EXPECT_EQ(first.endpoints->at({"host", 80}).active.at("orders"), (std::set{0, 1, 2, 3}));
  Heartbeat next = Of("a", first.epoch);
  next.endpoints_epoch = first.endpoints_epoch;
  FailOver();
  EXPECT_EQ(Ask(next).endpoints, nullptr);
  Ask(Joining("b"));
  const Reconciled changed = Ask(next);
  ASSERT_NE(changed.endpoints, nullptr);
  EXPECT_EQ(changed.endpoints->at({"host", 80}).active.at("orders"), (std::set{0, 1}));
}

TEST_F(StreamsGroupTest, TheTopologyChangesOnlyWhileTheGroupIsEmpty) {
  topology_.epoch = 1;
  Ask(Joining("a"));
  topology_.subtopologies["0"].changelogs.clear();
  EXPECT_EQ(Try(Joining("b")), "INVALID_REQUEST");
  topology_.epoch = 0;
  const Reconciled stale = Ask(Joining("b"));
  EXPECT_EQ(CodesOf(stale), Codes{kStaleTopology});
  EXPECT_EQ(Ask(Of("a", 2)).tasks, std::nullopt);
  Pass(seconds(45));
  EXPECT_EQ(Ask(Joining("b")).tasks, TasksOf({0, 1, 2, 3}));
}

TEST_F(StreamsGroupTest, AnOlderEpochCommitsOnlyForTasksThatTheMemberHasKept) {
  JoinTwo();
  EXPECT_EQ(Try(CommitOf({"a", {}, 2}, 7, 1)), "NONE");
  EXPECT_EQ(Try(CommitOf({"a", {}, 2}, 7, 2)), "STALE_MEMBER_EPOCH");
  EXPECT_EQ(Try(CommitOf({"b", {}, 2}, 7, 2)), "STALE_MEMBER_EPOCH");
  EXPECT_EQ(Try(CommitOf({"a", {}, 4}, 7, 1)), "STALE_MEMBER_EPOCH");
  EXPECT_EQ(Try(CommitOf({}, 7)), "UNKNOWN_MEMBER_ID");
  group::Commit transactional = CommitOf({"gone", {}, 3}, 7);
  transactional.producer = {ProducerId(1), ProducerEpoch(0)};
  EXPECT_EQ(Try(transactional), "UNKNOWN_MEMBER_ID");
}

TEST_F(StreamsGroupTest, ChangesPlacesWithAnEmptyClassicGroupAndKeepsItsOffsets) {
  const group::Claim classic = Found();
  Ask(CommitOf(classic, 7));
  EXPECT_EQ(Try(Joining("a")), "GROUP_ID_NOT_FOUND");
  Ask(group::Leave{{classic}});
  Ask(Joining("a"));
  EXPECT_TRUE(state_.classic.empty());
  EXPECT_EQ(Ask(group::Describe{}).members.at(0).assigned.size(), 4U);
  EXPECT_EQ(Try(JoinOf()), "INCONSISTENT_GROUP_PROTOCOL");
  EXPECT_EQ(Try(Arrival("c")), "GROUP_ID_NOT_FOUND");
  Ask(Of("a", -1));
  Found();
  EXPECT_TRUE(state_.streams.empty());
  EXPECT_EQ(Stored(), 7);
}

TEST_F(StreamsGroupTest, IsDeletedOrExpiresOnlyWhenEmpty) {
  Ask(Joining("a"));
  EXPECT_EQ(Try(group::Delete{}), "NON_EMPTY_GROUP");
  Pass(seconds(45));
  Ask(group::Delete{});
  EXPECT_TRUE(state_.streams.empty());
  Ask(CommitOf({"a", {}, Ask(Joining("a")).epoch}, 7));
  Pass(std::chrono::hours(7 * 24));
  EXPECT_EQ(StateNow(), "Empty");
  Pass(std::chrono::hours(1));
  EXPECT_TRUE(state_ == group::State());
}

TEST(StreamsGroup, NoTaskIsEverActiveOnTwoMembersOrTwiceInAProcess) {
  for (uint64_t seed = 1; seed <= 60; ++seed) ASSERT_EQ(FaultInChurn(seed), "") << "seed " << seed;
}

}  // namespace
}  // namespace weir::coordinator::streams
