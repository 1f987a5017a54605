// SPDX-License-Identifier: Apache-2.0
#include <optional>

#include "storage/coordinator/share/share_fixture.h"

namespace weir::coordinator::share {
namespace {

class ShareTopics : public ShareTest {
 protected:
  // Otherwise the leader applies share.auto.offset.reset.
  bool StartsAtZero(const PartitionId& partition) {
    const Writer writer{LeaderEpoch(0), ++load_number_};
    return Ask(LoadState{partition, writer, true}).progress == Progress{};
  }
  void AddPartition(int32_t index) { image_.partitions.Set(Orders(index), {}); }
  void RecreateOrders() {
    for (int32_t i = 0; i < 4; ++i) image_.partitions.Erase(Orders(i));
    image_.topics.Erase(Orders(0).topic);
    image_.topic_ids.Erase("orders");
    Pass(config_.offsets_checked_every + group::seconds(1));
    AddTopic("orders", 2);
  }

  int64_t load_number_ = 0;
};

TEST_F(ShareTopics, StartOnlyAddedPartitionsAtZero) {
  EXPECT_FALSE(StartsAtZero(Orders(1)));
  AddPartition(4);
  AddPartition(5);
  FailOver();
  EXPECT_TRUE(StartsAtZero(Orders(5)));
  EXPECT_TRUE(StartsAtZero(Orders(4)));
  EXPECT_FALSE(StartsAtZero(Orders(0)));
  EXPECT_FALSE(StartsAtZero(Orders(3)));
  EXPECT_FALSE(StartsAtZero({AddTopic("other", 1), PartitionIndex(0)}));
}

TEST_F(ShareTopics, AreReadFromZeroWhenTheyAreRecreated) {
  EXPECT_FALSE(StartsAtZero(Orders(0)));
  RecreateOrders();
  EXPECT_TRUE(StartsAtZero(Orders(1)));
  EXPECT_TRUE(StartsAtZero(Orders(0)));
}

TEST_F(ShareTopics, AreReadFromZeroIfAMemberHasWaitedForThem) {
  Ask(Joining("a", {"orders", "later", "not a name"}));
  EXPECT_EQ(At(state_.shares, {"key"}).topics.size(), 1U);
  Ask(Leaving("a"));
  EXPECT_TRUE(StartsAtZero({AddTopic("later", 1), PartitionIndex(0)}));
  EXPECT_FALSE(StartsAtZero(Orders(0)));
}

TEST_F(ShareTopics, BeginAnewAfterTheirOffsetsAreDeleted) {
  StartsAtZero(Orders(0));
  AddPartition(4);
  EXPECT_EQ(Ask(DeleteOffsets{{"orders"}}), group::Verdicts{ErrorCode::kNone});
  EXPECT_FALSE(StartsAtZero(Orders(0)));
  EXPECT_FALSE(StartsAtZero(Orders(4)));
  RecreateOrders();
  EXPECT_EQ(Ask(DeleteOffsets{{"orders"}}), group::Verdicts{ErrorCode::kNone});
  EXPECT_FALSE(StartsAtZero(Orders(0)));
}

TEST_F(ShareTopics, LoseNothingInPartitionsThatRestoredOffsetsLack) {
  Ask(ResetTo(7));
  EXPECT_TRUE(StartsAtZero(Orders(1)));
}

TEST_F(ShareTopics, AreForgottenWithTheirGroup) {
  Ask(Joining("a", {"later"}));
  Ask(Leaving("a"));
  Ask(group::Delete{});
  Pass(group::seconds(1));
  EXPECT_TRUE(state_ == State());
}

}  // namespace
}  // namespace weir::coordinator::share
