// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/sync/core/sync_status.h"

#include <chrono>

#include "storage/features/mirroring/sync/core/sync_fixture.h"

namespace weir::mirror {
namespace {

class SyncStatusTest : public SyncTest {
 protected:
  static Instant At(int seconds) { return Instant() + std::chrono::seconds(seconds); }
  void Record(SyncPart part, const RoundResult& result, int seconds) {
    status_.Record(part, result, At(seconds), At(seconds));
  }
  node::v1::ReadSyncResponse Describe(int seconds) const {
    return status_.Describe(image_, "m", At(seconds));
  }
  std::vector<node::v1::MirrorReport> Reports(int seconds) const {
    return status_.Reports({.name = "m"}, At(seconds));
  }

  const RoundResult down_ = RoundResult::Failed({Causes::CAUSE_SOURCE_UNAVAILABLE, "down"});
  SyncStatus status_;
};

TEST_F(SyncStatusTest, AgesGrowWhileRoundsFail) {
  EXPECT_EQ(Describe(0).sync().groups_age_ms(), -1);
  Record(SyncPart::kGroups, {.count = 3}, 1);
  Record(SyncPart::kGroups, down_, 5);
  EXPECT_EQ(Describe(9).sync().groups_age_ms(), 8000);
  EXPECT_EQ(Describe(9).sync().group_count(), 3);
  status_.Suspend(SyncPart::kGroups);
  EXPECT_EQ(Describe(9).problems_size(), 0);
  EXPECT_EQ(Describe(9).sync().groups_age_ms(), 8000);
}

TEST_F(SyncStatusTest, ReportsAnOutageOnceWhenItHasLasted) {
  Record(SyncPart::kTopics, down_, 0);
  Record(SyncPart::kAcls, down_, 0);
  Record(SyncPart::kTopics, down_, 10);
  EXPECT_EQ(Describe(10).problems_size(), 1);
  EXPECT_TRUE(Reports(14).empty());
  ASSERT_EQ(Reports(15).size(), 1U);
  EXPECT_EQ(Reports(15)[0].message(), "down");
  Record(SyncPart::kTopics, {}, 16);
  Record(SyncPart::kAcls, {}, 16);
  EXPECT_TRUE(Reports(40).empty());
}

TEST_F(SyncStatusTest, SumsUpTheProblemsOfManyTopics) {
  RoundResult result;
  for (int i = 100; i < 200; ++i) {
    result.problems.emplace(std::to_string(i), Problem{Causes::CAUSE_NOT_COPIED, "taken"});
  }
  Record(SyncPart::kTopics, result, 0);
  EXPECT_EQ(Describe(1).problems_size(), 20);
  EXPECT_EQ(Reports(1).at(0).message(), "100: taken (and 99 more)");
  EXPECT_TRUE(Reports(1).at(0).needs_action());
}

TEST_F(SyncStatusTest, NamesTheTopicInTheNextStep) {
  RoundResult result;
  result.problems.emplace("orders", Problem{Causes::CAUSE_TOPIC_GONE, "deleted"});
  Record(SyncPart::kTopics, result, 0);
  EXPECT_EQ(Describe(1).problems(0).topic(), "orders");
  EXPECT_TRUE(Describe(1).problems(0).next_step().contains("failover m --topic orders,"));
  EXPECT_TRUE(Reports(1).at(0).next_step().contains("failover m --topic orders,"));
}

TEST_F(SyncStatusTest, SaysWhatATopicWaitsForInItsCurrentPhase) {
  LocalTopic topic = AddTopic("orders", 1, metadata::MirrorPhase::kPromoting);
  AddTopic("other", 1);
  status_.SetWaits(topic.state.phase, {{topic.id, "the source says \xff"}});
  status_.SetActiveGroups({"g\xff"});
  ASSERT_EQ(Describe(0).promotions_size(), 1);
  EXPECT_EQ(Describe(0).promotions(0).waiting_for(), "the source says ?");
  EXPECT_EQ(Describe(0).sync().active_groups(0), "g?");
  topic.state.phase = metadata::MirrorPhase::kSealing;
  image_.mirrored_topics.Set(topic.id, topic.state);
  EXPECT_TRUE(Describe(0).promotions(0).waiting_for().contains("leaders"));
}

}  // namespace
}  // namespace weir::mirror
