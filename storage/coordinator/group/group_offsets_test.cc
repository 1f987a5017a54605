// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <string>

#include "storage/coordinator/group/groups_fixture.h"

namespace weir::coordinator::group {
namespace {

class OffsetsTest : public GroupsTest {
 protected:
  static constexpr records::ProducerLife kProducer{ProducerId(7), ProducerEpoch(0)};

  void CommitWithin(int64_t offset) {
    Commit commit = CommitOf({}, offset);
    commit.producer = kProducer;
    Ask(commit);
  }
  void End(bool commits) { Ask(EndTransaction{{kProducer, commits}}); }
};

TEST_F(OffsetsTest, OnlyMembersChangeThoseOfAGroupThatHasAny) {
  Ask(CommitOf({}, 3));
  const Claim member = Found();
  EXPECT_EQ(Try(CommitOf({}, 4)), "UNKNOWN_MEMBER_ID");
  EXPECT_EQ(Try(Delete{}), "NON_EMPTY_GROUP");
  EXPECT_EQ(Ask(DeleteOffsets{{{"orders", 0}}}), Verdicts{ErrorCode::kGroupSubscribedToTopic});
  EXPECT_EQ(Stored(), 3);
  Ask(Leave{{member}});
  Ask(DeleteOffsets{{{"orders", 0}}});
  EXPECT_EQ(Stored(), -1);
  CommitWithin(9);
  Ask(Delete{});
  EXPECT_TRUE(state_ == State());
  EXPECT_EQ(Try(Delete{}), "GROUP_ID_NOT_FOUND");
}

TEST_F(OffsetsTest, ADryRunOfADeletionGetsTheSameVerdictsAndDeletesNothing) {
  DeleteOffsets dry_run{{{"orders", 0}}};
  dry_run.validate_only = true;
  Ask(CommitOf({}, 3));
  const Claim member = Found();
  EXPECT_EQ(Ask(dry_run), Verdicts{ErrorCode::kGroupSubscribedToTopic});
  Ask(Leave{{member}});
  EXPECT_EQ(Ask(dry_run), Verdicts{ErrorCode::kNone});
  EXPECT_EQ(Stored(), 3);
}

TEST_F(OffsetsTest, ADryRunOfACommitHasTheSameSizeLimitAndStoresNothing) {
  Commit commit = CommitOf({}, 3);
  commit.validate_only = true;
  EXPECT_EQ(Try(commit), "NONE");
  EXPECT_TRUE(log_.empty());
  commit.offsets.resize(30'000);
  for (auto& each : commit.offsets) each.first.topic = std::string(249, 't');
  EXPECT_EQ(Try(commit), "INVALID_COMMIT_OFFSET_SIZE");
  commit.validate_only = false;
  EXPECT_EQ(Try(commit), "INVALID_COMMIT_OFFSET_SIZE");
}

TEST_F(OffsetsTest, EachIsJudgedForItself) {
  Commit commit{{},
                {{{"orders", 0}, {Offset(1), LeaderEpoch(2), "words"}},
                 {{"orders", 4}, {}},
                 {{"orders", 1}, {.metadata = std::string(4097, 'x')}}}};
  EXPECT_EQ(Ask(commit), (Verdicts{ErrorCode::kNone, ErrorCode::kUnknownTopicOrPartition,
                                   ErrorCode::kOffsetMetadataTooLarge}));
  EXPECT_EQ(Ask(FetchOffsets{}).size(), 1u);
  EXPECT_EQ(Fetched().committed.metadata, "words");
  EXPECT_EQ(Fetched().committed.leader_epoch, LeaderEpoch(2));
}

TEST_F(OffsetsTest, OfATransactionCountWhenItCommitsUnlessALaterOneCame) {
  CommitWithin(5);
  EXPECT_TRUE(Fetched(true).is_unstable);
  EXPECT_EQ(Stored(), -1);
  End(true);
  CommitWithin(6);
  End(false);
  EXPECT_EQ(Fetched(true).committed.offset, Offset(5));
  CommitWithin(7);
  Ask(CommitOf({}, 2));
  End(true);
  EXPECT_EQ(Stored(), 2);
}

TEST_F(OffsetsTest, DoNotCountForALaterTopicOfTheSameName) {
  Ask(CommitOf({}, 3));
  AddTopic("orders", 4);
  EXPECT_EQ(Stored(), -1);
  Pass(config_.offsets_checked_every);
  EXPECT_TRUE(state_ == State());
}

TEST_F(OffsetsTest, ExpireAfterTheRetentionTimeOfTheirCommit) {
  using std::chrono::days;
  auto commit = [&](int32_t partition, std::optional<int64_t> retention_ms) {
    Commit one = CommitOf({}, 1, partition);
    one.retention_ms = retention_ms;
    Ask(one);
  };
  auto left = [&] {
    std::string partitions;
    for (const auto& each : Ask(FetchOffsets{})) partitions += std::to_string(each.partition.index);
    return partitions;
  };
  commit(0, MillisecondsOf(days(1)));
  commit(1, std::nullopt);
  commit(2, MillisecondsOf(days(20)));
  commit(3, INT64_MAX);
  FailOver();
  Pass(days(2));
  EXPECT_EQ(left(), "123");
  Pass(days(6));
  EXPECT_EQ(left(), "23");
  Pass(days(13));
  EXPECT_EQ(left(), "3");
  AddTopic("orders", 4);
  EXPECT_EQ(left(), "") << "they still belong to the topic that was deleted";
}

TEST_F(OffsetsTest, ExpireAWeekAfterTheLastMemberByAClockThatIsAgreedOn) {
  using std::chrono::days;
  config_.consumer_session = days(10);
  Ask(CommitOf(Beat(Ask(Arrival("a"))).claim, 3));
  Pass(days(16));
  EXPECT_EQ(Stored(), 3);
  is_wall_agreed_ = false;
  Pass(days(2));
  EXPECT_EQ(Stored(), 3);
  is_wall_agreed_ = true;
  Pass(days(1));
  EXPECT_TRUE(state_ == State());
}

TEST_F(OffsetsTest, DoNotCountForAPartitionThatIsAddedAgainAfterARecovery) {
  Ask(CommitOf({}, 3, 3));
  image_.partitions.Erase(Orders(3));
  FailOver();
  Pass(seconds(1));
  EXPECT_TRUE(state_ == State());
}

}  // namespace
}  // namespace weir::coordinator::group
