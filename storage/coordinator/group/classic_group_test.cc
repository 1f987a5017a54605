// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/group/groups_fixture.h"

namespace weir::coordinator::group {
namespace {

using Classic = GroupsTest;

TEST_F(Classic, AMemberIsNamedBeforeItCounts) {
  Join join = JoinOf();
  join.can_be_named_first = true;
  const Joined named = Ask(join);
  EXPECT_TRUE(named.is_only_named);
  const Joined never_heard = Ask(join);
  EXPECT_EQ(Ask(JoinOf(named.member)).generation, 1);
  Pass(seconds(10));
  EXPECT_EQ(Try(JoinOf(never_heard.member)), "UNKNOWN_MEMBER_ID");
}

TEST_F(Classic, AllJoinThenTheLeaderAssignsAndAllHearIt) {
  const Claim first = Found();
  const Ticket joining = Send(JoinOf());
  EXPECT_TRUE(Waits(joining));
  EXPECT_EQ(Try(Heartbeat{first}), "REBALANCE_IN_PROGRESS");
  EXPECT_EQ(Try(CommitOf(first, 5)), "NONE") << "it commits before it gives up";
  const Joined leader = Ask(JoinOf(first.member));
  const auto second = Got<Joined>(joining);
  EXPECT_EQ(second.leader, first.member);
  EXPECT_EQ(leader.members.size(), 2u);
  EXPECT_TRUE(second.members.empty());
  EXPECT_EQ(Try(CommitOf(first, 6)), "ILLEGAL_GENERATION");
  EXPECT_EQ(Try(CommitOf(As(leader), 6)), "REBALANCE_IN_PROGRESS");
  const Ticket syncing = Send(Sync{As(second)});
  EXPECT_TRUE(Waits(syncing));
  Ask(Sync{.claim = As(leader), .assignments = {{second.member, "yours"}}});
  EXPECT_EQ(Got<Synced>(syncing).assignment, "yours");
  EXPECT_EQ(Ask(JoinOf(second.member)).generation, 2) << "a follower has only lost its answer";
  EXPECT_EQ(Try(JoinOf(leader.member)), "waits") << "a leader wants to assign anew";
}

TEST_F(Classic, TheNextCoordinatorGoesOnWithoutARebalance) {
  const Claim member = Found();
  Pass(seconds(9));
  FailOver();
  Pass(seconds(9));
  EXPECT_EQ(Try(Heartbeat{member}), "NONE");
  EXPECT_EQ(Ask(Sync{member}).assignment, AllOrders());
  Pass(seconds(10));
  EXPECT_EQ(Try(Heartbeat{member}), "UNKNOWN_MEMBER_ID");
  EXPECT_EQ(StateNow(), "Empty");
}

TEST_F(Classic, WhoOnlySendsHeartbeatsIsRemovedAndWhoWaitsIsNot) {
  const Claim busy = Found();
  const Ticket joining = Send(JoinOf());
  for (int i = 0; i < 4; ++i) {
    EXPECT_EQ(Try(Heartbeat{busy}), "REBALANCE_IN_PROGRESS");
    Pass(seconds(5));
  }
  const auto never_syncs = Got<Joined>(joining);
  EXPECT_EQ(never_syncs.members.size(), 1u);
  for (int i = 0; i < 4; ++i) {
    EXPECT_EQ(Try(Heartbeat{As(never_syncs)}), "NONE");
    Pass(seconds(5));
  }
  EXPECT_EQ(StateNow(), "Empty");
}

TEST_F(Classic, WhoWaitsForALeaderThatLeavesJoinsAgain) {
  const Claim leader = Found();
  const Ticket joining = Send(JoinOf());
  Ask(JoinOf(leader.member));
  const Ticket syncing = Send(Sync{As(Got<Joined>(joining))});
  EXPECT_EQ(Ask(Leave{{leader, {"nobody"}}}),
            (Verdicts{ErrorCode::kNone, ErrorCode::kUnknownMemberId}));
  EXPECT_EQ(CodeOf(syncing), "REBALANCE_IN_PROGRESS");
}

TEST_F(Classic, ByDefaultMembersThatStartTogetherShareTheFirstGeneration) {
  config_ = metadata::CoordinatorConfigOf(image_);
  std::vector<Ticket> joins;
  for (int i = 0; i < 4; ++i) {
    joins.push_back(Send(JoinOf()));
    Pass(std::chrono::milliseconds(300));
  }
  Pass(seconds(1));
  for (const Ticket join : joins) EXPECT_EQ(Got<Joined>(join).generation, 1);
}

TEST_F(Classic, EachNewcomerProlongsTheFirstWait) {
  config_.initial_delay = seconds(3);
  const Ticket first = Send(JoinOf());
  Pass(seconds(2));
  const Ticket second = Send(JoinOf());
  Pass(seconds(2));
  EXPECT_TRUE(Waits(first));
  Pass(seconds(1));
  EXPECT_EQ(Got<Joined>(first).generation, 1);
  EXPECT_EQ(Got<Joined>(second).generation, 1);
}

TEST_F(Classic, AStaticMemberStartsAgainUnnoticedAndFencesItsFormerSelf) {
  Claim before = Found("one");
  before.instance = "one";
  const Joined again = Ask(JoinOf({}, "one"));
  EXPECT_EQ(again.generation, before.epoch);
  EXPECT_TRUE(again.skips_assignment);
  FailOver();
  EXPECT_EQ(Ask(Sync{As(again)}).assignment, AllOrders());
  EXPECT_EQ(Try(Heartbeat{before}), "FENCED_INSTANCE_ID");
  EXPECT_EQ(Try(CommitOf(before, 1)), "FENCED_INSTANCE_ID");
  Join older = JoinOf({}, "one");
  older.can_skip_assignment = false;
  EXPECT_EQ(Ask(older).leader, again.member);
  EXPECT_EQ(Ask(JoinOf({}, "one", "others")).generation, before.epoch + 1);
  EXPECT_EQ(Ask(Leave{{{.instance = "one"}}}), Verdicts{ErrorCode::kNone});
}

TEST_F(Classic, AStaticMemberWithOtherTopicsSurvivesAFailoverBeforeItsSync) {
  Claim before = Found("one");
  before.instance = "one";
  const Joined restarted = Ask(JoinOf({}, "one", "others"));
  FailOver();
  EXPECT_EQ(Try(Sync{{restarted.member, "one", restarted.generation}}), "ILLEGAL_GENERATION");
  EXPECT_EQ(Try(Heartbeat{before}), "FENCED_INSTANCE_ID");
  const Joined again = Ask(JoinOf(restarted.member, "one", "others"));
  EXPECT_EQ(again.generation, before.epoch + 1);
  ASSERT_EQ(again.members.size(), 1U);
  EXPECT_EQ(again.members[0].metadata, WriteSubscription({"others"}));
}

TEST_F(Classic, AStaticMemberThatRestartsDuringARebalanceSurvivesAFailover) {
  for (const bool was_removed : {false, true}) {
    Found("one");
    const Ticket newcomer = Send(JoinOf());
    if (was_removed) Ask(Leave{{{.instance = "one"}}});
    const Ticket joining = Send(JoinOf({}, "one"));
    if (was_removed) Ask(JoinOf(Got<Joined>(newcomer).member));
    const auto restarted = Got<Joined>(joining);
    FailOver();
    EXPECT_EQ(Try(JoinOf(restarted.member, "one")), "NONE") << was_removed;
    Pass(seconds(60));
  }
}

TEST_F(Classic, AStalledCoordinatorServesOnlyWhatIsSafeToRead) {
  const Claim member = Found();
  Ask(CommitOf(member, 3));
  auto is_served = [&](const Command& command, const Stall& stall) {
    Turn turn({.image = image_, .config = config_}, state_);
    const auto answer = Groups::AnswerStalled(turn, "key", command, stall);
    EXPECT_FALSE(turn.Batch());
    return answer && *answer;
  };
  const Stall new_leader{.is_under_min_isr = true};
  const Stall cut_off{.knows_high_watermark = true};
  for (const Stall& stall : {new_leader, cut_off}) {
    EXPECT_TRUE(is_served(List{}, stall));
    EXPECT_TRUE(is_served(Describe{}, stall));
    EXPECT_TRUE(is_served(FetchOffsets{}, stall));
    EXPECT_FALSE(is_served(FetchOffsets{.wants_stable = true}, stall));
    EXPECT_FALSE(is_served(CommitOf(member, 4), stall));
    EXPECT_FALSE(is_served(JoinOf(), stall));
  }
  const FetchOffsets to_resume{.partitions = std::vector<TopicPartition>{{"orders", 0}}};
  EXPECT_FALSE(is_served(to_resume, new_leader)) << "it may lack the last commit";
  EXPECT_TRUE(is_served(to_resume, cut_off));
  EXPECT_TRUE(is_served(Heartbeat{member}, new_leader));
  EXPECT_FALSE(is_served(Heartbeat{member}, cut_off)) << "another node may coordinate by now";
}

TEST_F(Classic, RefusesWhoDoesNotFit) {
  Found();
  auto with = [&](auto change) {
    Join join = JoinOf();
    change(join);
    return Try(join);
  };
  EXPECT_EQ(with([](Join& j) { j.protocol_type = "connect"; }), "INCONSISTENT_GROUP_PROTOCOL");
  EXPECT_EQ(with([](Join& j) { j.member.protocols = {{"x"}, {"x"}}; }),
            "INCONSISTENT_GROUP_PROTOCOL");
  EXPECT_EQ(with([](Join& j) { j.member.protocols.clear(); }), "INCONSISTENT_GROUP_PROTOCOL");
  EXPECT_EQ(with([](Join& j) { j.member.session_timeout = {}; }), "INVALID_SESSION_TIMEOUT");
  config_.classic_members_max = 1;
  EXPECT_EQ(Try(JoinOf()), "GROUP_MAX_SIZE_REACHED");
  EXPECT_EQ(StateNow(), "Stable");
}

}  // namespace
}  // namespace weir::coordinator::group
