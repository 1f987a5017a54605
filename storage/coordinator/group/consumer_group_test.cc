// SPDX-License-Identifier: Apache-2.0
#include <string>

#include "storage/coordinator/group/groups_fixture.h"

namespace weir::coordinator::group {
namespace {

using Consumer = GroupsTest;

size_t CountOf(const Reconciled& member) { return member.assignment.value().size(); }

TEST_F(Consumer, APartitionIsGivenWhenItsHolderHasGivenItUp) {
  const Reconciled alone = Ask(Arrival("a"));
  EXPECT_EQ(CountOf(alone), 4u);
  EXPECT_EQ(alone.epoch, 2);
  const Reconciled waiting = Ask(Arrival("b"));
  EXPECT_EQ(CountOf(waiting), 0u);
  EXPECT_LT(waiting.next_heartbeat, alone.next_heartbeat);
  const Reconciled revoking = Ask(Beat(alone));
  EXPECT_EQ(CountOf(revoking), 2u);
  EXPECT_EQ(revoking.epoch, alone.epoch);
  FailOver();
  EXPECT_FALSE(Ask(Beat(waiting)).assignment);
  EXPECT_EQ(StateNow(), "Reconciling");
  EXPECT_EQ(Ask(Beat(revoking)).epoch, waiting.epoch);
  const Reconciled taken = Ask(Beat(waiting));
  EXPECT_EQ(CountOf(taken), 2u);
  EXPECT_EQ(StateNow(), "Stable");

  EXPECT_EQ(Ask(Beat(revoking)).epoch, waiting.epoch) << "its answer was lost";
  EXPECT_EQ(Try(Beat(alone)), "FENCED_MEMBER_EPOCH") << "it owns what is another's";
  const Claim late = Beat(alone).claim;
  EXPECT_EQ(Try(CommitOf(late, 1, revoking.assignment->begin()->index.value())), "NONE");
  EXPECT_EQ(Try(CommitOf(late, 1, taken.assignment->begin()->index.value())), "STALE_MEMBER_EPOCH");
}

TEST_F(Consumer, WhoDoesNotGiveUpOrIsSilentIsRemoved) {
  const Reconciled stubborn = Ask(Arrival("a"));
  const Reconciled waiting = Ask(Arrival("b"));
  for (int i = 0; i < 2; ++i) {
    Ask(Beat(stubborn));
    Pass(seconds(10));
  }
  EXPECT_EQ(Try(Beat(stubborn)), "UNKNOWN_MEMBER_ID");
  EXPECT_EQ(CountOf(Ask(Beat(waiting))), 4u);
  Pass(config_.consumer_session);
  EXPECT_EQ(StateNow(), "Empty");
}

TEST_F(Consumer, AGroupsOwnSettingsApplyWithinTheClustersBounds) {
  using enum metadata::ConfigScope;
  image_.configs.Set({kGroup, "another", "consumer.heartbeat.interval.ms"}, "9000");
  const Reconciled member = Ask(Arrival("a"));
  EXPECT_EQ(member.next_heartbeat, seconds(5));
  image_.configs.Set({kGroup, "key", "consumer.heartbeat.interval.ms"}, "12000");
  image_.configs.Set({kGroup, "key", "consumer.session.timeout.ms"}, "60000");
  EXPECT_EQ(Ask(Beat(member)).next_heartbeat, seconds(12));
  image_.configs.Set({kCluster, "", "group.consumer.max.heartbeat.interval.ms"}, "7000");
  EXPECT_EQ(Ask(Beat(member)).next_heartbeat, seconds(7));
  FailOver();
  Pass(seconds(59));
  EXPECT_EQ(StateNow(), "Stable");
  Pass(seconds(1));
  EXPECT_EQ(StateNow(), "Empty");
}

TEST_F(Consumer, ACrowdWithoutAnAssignmentIntervalIsAssignedAtOnce) {
  image_.configs.Set({metadata::ConfigScope::kGroup, "key", "consumer.assignment.interval.ms"},
                     "0");
  for (int i = 0; i < 105; ++i) Ask(Arrival(std::to_string(i)));
  EXPECT_EQ(StateNow(), "Reconciling");
}

TEST_F(Consumer, AStaticMemberTakesOverWhatItHasLeft) {
  const Reconciled before = Ask(Arrival("a", "one"));
  EXPECT_EQ(Try(Arrival("b", "one")), "UNRELEASED_INSTANCE_ID");
  Ask(ConsumerHeartbeat{{"a", "one", kAwayEpoch}});
  const Reconciled after = Ask(Arrival("b", "one"));
  EXPECT_EQ(after.epoch, before.epoch);
  EXPECT_EQ(after.assignment, before.assignment);
  EXPECT_EQ(Try(ConsumerHeartbeat{{"a", "one", before.epoch}}), "FENCED_INSTANCE_ID");
}

TEST_F(Consumer, ARegularExpressionFindsTopicsThatComeLater) {
  ConsumerHeartbeat arrival = Arrival("a");
  arrival.topics.reset();
  arrival.regex = "(";
  EXPECT_EQ(Try(arrival), "INVALID_REGULAR_EXPRESSION");
  arrival.regex = "ord.*";
  const Reconciled first = Ask(arrival);
  AddTopic("records", 1);
  EXPECT_EQ(Ask(Beat(first)).epoch, first.epoch);
  AddTopic("ordeals", 3);
  EXPECT_EQ(CountOf(Ask(Beat(first))), 7u);
  arrival.assignor = "mine";
  EXPECT_EQ(Try(arrival), "UNSUPPORTED_ASSIGNOR");
}

TEST_F(Consumer, ARegularExpressionMatchesInternalTopics) {
  AddTopic("__consumer_offsets", 2);
  ConsumerHeartbeat arrival = Arrival("a");
  arrival.topics.reset();
  arrival.regex = "__consumer.*";
  EXPECT_EQ(CountOf(Ask(arrival)), 2U);
}

TEST_F(Consumer, ACrowdIsAssignedTogether) {
  Reconciled last;
  for (int i = 0; i < 150; ++i) last = Ask(Arrival(std::to_string(i)));
  EXPECT_EQ(StateNow(), "Assigning");
  Pass(seconds(1));
  EXPECT_LT(Ask(Beat(last)).epoch, 110);
  EXPECT_EQ(StateNow(), "Reconciling");
}

TEST_F(Consumer, AGroupChangesItsProtocolAndBackWhileAMemberLives) {
  Claim classic = Found();
  auto rejoin = [&] {
    EXPECT_EQ(Try(Heartbeat{classic}), "REBALANCE_IN_PROGRESS");
    EXPECT_EQ(Try(CommitOf(classic, 1)), "NONE");
    classic = As(Ask(JoinOf(classic.member)));
    return ReadAssignment(Ask(Sync{classic}).assignment).value().partitions.size();
  };
  const Reconciled modern = Ask(Arrival("a"));
  EXPECT_EQ(CountOf(modern), 0u);
  EXPECT_EQ(Ask(Describe{}).type, GroupType::kConsumer);
  EXPECT_EQ(rejoin(), 2u);
  EXPECT_EQ(CountOf(Ask(Beat(modern))), 2u);
  FailOver();
  EXPECT_EQ(Try(Heartbeat{classic}), "NONE");
  Ask(ConsumerHeartbeat{{"a", {}, -1}});
  EXPECT_EQ(rejoin(), 4u);
  EXPECT_EQ(Try(Heartbeat{classic}), "REBALANCE_IN_PROGRESS");
  EXPECT_EQ(Ask(JoinOf(classic.member)).leader, classic.member);
  EXPECT_TRUE(state_.consumers.empty());
}

TEST_F(Consumer, GivesClassicClientsEmptyUserDataRatherThanNull) {
  const std::string empty(4, '\0');
  Claim classic = Found();
  Ask(Arrival("a"));
  classic = As(Ask(JoinOf(classic.member)));
  EXPECT_TRUE(Ask(Sync{classic}).assignment.ends_with(empty));
  const Description described = Ask(Describe{});
  ASSERT_EQ(described.members.size(), 2U);
  for (const Description::Member& member : described.members) {
    EXPECT_TRUE(member.metadata.ends_with(empty));
    EXPECT_TRUE(member.assignment.ends_with(empty));
  }
}

TEST_F(Consumer, LeavesAGroupOfOthersThanConsumersAlone) {
  Join worker = JoinOf();
  worker.protocol_type = "connect";
  Ask(Sync{As(Ask(worker))});
  EXPECT_EQ(Try(Arrival("a")), "GROUP_ID_NOT_FOUND");
  EXPECT_EQ(StateNow(), "Stable");
}

}  // namespace
}  // namespace weir::coordinator::group
