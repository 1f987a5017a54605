// SPDX-License-Identifier: Apache-2.0
#include <string>

#include "storage/coordinator/share/share_fixture.h"

namespace weir::coordinator::share {
namespace {

using group::Reconciled;
using group::seconds;

class ShareMembers : public ShareTest {
 protected:
  void Configure(const std::string& key, const std::string& value) {
    image_.configs.Set({metadata::ConfigScope::kCluster, "", key}, value);
  }
  size_t MemberCount() { return Ask(group::Describe{}).members.size(); }
};

TEST_F(ShareMembers, GetTheirPartitionsWithoutWaitingForEachOther) {
  const Reconciled a = Ask(Joining("a"));
  EXPECT_EQ(a.assignment.value().size(), 4U);
  EXPECT_EQ(a.next_heartbeat, seconds(5));
  const Reconciled b = Ask(Joining("b"));
  EXPECT_EQ(b.assignment, (Partitions{Orders(2), Orders(3)}));
  const Reconciled next = Ask(After(a));
  EXPECT_EQ(next.epoch, b.epoch);
  EXPECT_EQ(next.assignment, (Partitions{Orders(0), Orders(1)}));
  EXPECT_EQ(StateNow(), "Stable");
}

TEST_F(ShareMembers, WriteNothingWhileNothingChanges) {
  const Reconciled a = Ask(Joining("a"));
  const size_t batches = log_.size();
  FailOver();
  AddTopic("other", 1);
  const Reconciled next = Ask(After(a));
  EXPECT_EQ(next.epoch, a.epoch);
  EXPECT_FALSE(next.assignment);
  EXPECT_EQ(log_.size(), batches);
}

TEST_F(ShareMembers, GetALostResponseAgainAndAreFencedInAnyOtherEpoch) {
  const Reconciled a = Ask(Joining("a"));
  Ask(Joining("b"));
  const Reconciled lost = Ask(After(a));
  const Reconciled again = Ask(After(a));
  EXPECT_EQ(again.epoch, lost.epoch);
  EXPECT_EQ(again.assignment, lost.assignment);
  EXPECT_EQ(Try(Heartbeat{"a", lost.epoch + 1}), "FENCED_MEMBER_EPOCH");
  EXPECT_EQ(Try(Heartbeat{"a", a.epoch - 1}), "FENCED_MEMBER_EPOCH");
  EXPECT_EQ(Ask(Joining("a")).assignment, lost.assignment);
  EXPECT_EQ(Try(Heartbeat{"c", lost.epoch}), "UNKNOWN_MEMBER_ID");
  EXPECT_EQ(Try(Leaving("c")), "UNKNOWN_MEMBER_ID");
}

TEST_F(ShareMembers, AreRemovedAfterASessionThatAFailoverRestarts) {
  Reconciled a = Ask(Joining("a"));
  Ask(Joining("b"));
  Pass(seconds(44));
  FailOver();
  Pass(seconds(44));
  a = Ask(After(a));
  EXPECT_EQ(MemberCount(), 2U);
  Pass(seconds(1));
  EXPECT_EQ(MemberCount(), 1U);
  EXPECT_EQ(Ask(After(a)).assignment.value().size(), 4U);
  EXPECT_EQ(Ask(Leaving("a")).epoch, -1);
  Pass(std::chrono::days(8));
  EXPECT_EQ(StateNow(), "Empty");
  Ask(group::Delete{});
  EXPECT_TRUE(state_ == State());
}

TEST_F(ShareMembers, FollowATopicThatIsCreatedGrownRecreatedAndDeleted) {
  Reconciled a = Ask(Joining("a", {"jobs"}));
  EXPECT_EQ(a.assignment, Partitions());
  const TopicId first = AddTopic("jobs", 1);
  a = Ask(After(a));
  EXPECT_EQ(a.assignment, (Partitions{{first, PartitionIndex(0)}}));
  image_.partitions.Set({first, PartitionIndex(1)}, {});
  ++image_.index;
  a = Ask(After(a));
  EXPECT_EQ(a.assignment.value().size(), 2U);
  const TopicId second = AddTopic("jobs", 2);
  FailOver();
  a = Ask(After(a));
  EXPECT_EQ(a.assignment, (Partitions{{second, PartitionIndex(0)}, {second, PartitionIndex(1)}}));
  image_.topic_ids.Erase("jobs");
  ++image_.index;
  a = Ask(After(a));
  EXPECT_EQ(a.assignment, Partitions());
  Heartbeat resubscribes = After(a);
  resubscribes.topics = {"orders"};
  EXPECT_EQ(Ask(resubscribes).assignment.value().size(), 4U);
}

TEST_F(ShareMembers, AreLimitedInNumber) {
  Configure("group.share.max.size", "1");
  Ask(Joining("a"));
  EXPECT_EQ(Try(Joining("b")), "GROUP_MAX_SIZE_REACHED");
  EXPECT_EQ(Try(Joining("a")), "NONE");
}

TEST_F(ShareMembers, OfALargeGroupAreAssignedTogetherAfterTheInterval) {
  for (int i = 0; i < 100; ++i) Ask(Joining(std::to_string(i)));
  const Reconciled late = Ask(Joining("late"));
  EXPECT_EQ(late.assignment, Partitions());
  EXPECT_LT(late.next_heartbeat, seconds(1));
  Pass(seconds(1));
  EXPECT_FALSE(Ask(After(late)).assignment.value().empty());
}

TEST_F(ShareMembers, CreateNoGroupWithAnInvalidHeartbeatOrAtAnEarlierLevel) {
  Heartbeat without_rack = Joining("a");
  without_rack.rack = "";
  for (const Heartbeat& each : {Joining(""), Joining(std::string(37, 'm')), Joining("a", {}),
                                Heartbeat{"a", 0}, Heartbeat{"a", -2}, without_rack}) {
    EXPECT_EQ(Try(each), "INVALID_REQUEST");
  }
  EXPECT_EQ(Try(Heartbeat{"a", 1}), "GROUP_ID_NOT_FOUND");
  EXPECT_TRUE(log_.empty());
}

TEST_F(ShareMembers, KeepTheirGroupIdFromOtherProtocolsEvenAfterLeaving) {
  Ask(Joining("a"));
  Ask(Leaving("a"));
  const State before = state_;
  group::Commit transactional = CommitOf({}, 1);
  transactional.producer = {ProducerId(1), ProducerEpoch(0)};
  EXPECT_EQ(Try(JoinOf()), "INCONSISTENT_GROUP_PROTOCOL");
  EXPECT_EQ(Try(group::Sync{}), "UNKNOWN_MEMBER_ID");
  EXPECT_EQ(Try(group::Heartbeat{}), "UNKNOWN_MEMBER_ID");
  EXPECT_EQ(Try(Arrival("c")), "GROUP_ID_NOT_FOUND");
  EXPECT_EQ(Try(CommitOf({}, 1)), "GROUP_ID_NOT_FOUND");
  EXPECT_EQ(Try(transactional), "GROUP_ID_NOT_FOUND");
  EXPECT_EQ(Try(group::DeleteOffsets{{{"orders", 0}}}), "GROUP_ID_NOT_FOUND");
  EXPECT_EQ(Stored(), -1);
  EXPECT_TRUE(state_ == before);
  EXPECT_EQ(Ask(group::List{}).at(0).type, group::GroupType::kShare);
}

TEST_F(ShareMembers, CannotTakeTheIdOfAnotherGroup) {
  for (const group::Command& creates : {group::Command(CommitOf({}, 1)), {Arrival("c")}}) {
    Send(creates);
    EXPECT_EQ(Try(Joining("a")), "GROUP_ID_NOT_FOUND");
    EXPECT_EQ(Try(LoadBy({LeaderEpoch(0), 1})), "GROUP_ID_NOT_FOUND");
    EXPECT_EQ(Try(ResetTo(0)), "GROUP_ID_NOT_FOUND");
    EXPECT_TRUE(state_.shares.empty());
  }
}

}  // namespace
}  // namespace weir::coordinator::share
