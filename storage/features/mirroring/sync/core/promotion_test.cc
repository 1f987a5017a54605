// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/sync/core/promotion.h"

#include <array>

#include "storage/features/mirroring/sync/core/caught_up.h"
#include "storage/features/mirroring/sync/core/sync_fixture.h"

namespace weir::mirror {
namespace {

class PromotionTest : public SyncTest {
 protected:
  static SourceEnds Ends(int64_t first, int64_t second) { return {Offset(first), Offset(second)}; }
  std::string Wait(const SourceEnds& ends, const SourceEnds& stable) const {
    return WhyNotCaughtUp(topic_, ends, stable, copies_).value_or("nothing");
  }

  LocalTopic topic_ = AddTopic("orders", 2, metadata::MirrorPhase::kPromoting);
};

TEST_F(PromotionTest, WaitsUntilEveryPartitionHasAllOfTheSource) {
  const SourceEnds ends = Ends(5, 9);
  Report(topic_, 0, 5);
  EXPECT_EQ(Wait(ends, ends), "partition 1 has no leader that responds");
  Report(topic_, 1, 6).set_log_end(9);
  EXPECT_EQ(Wait(ends, ends), "partition 1 is 3 offsets behind the source");
  Report(topic_, 1, 9);
  EXPECT_EQ(Wait(ends, ends), "nothing");
  EXPECT_EQ(Wait(ends, Ends(5, 7)),
            "a transaction is open at the source in partition 1, from offset 7");
  EXPECT_EQ(Wait(ends, Ends(6, 9)), "partition 0 is still written to at the source");
  Report(topic_, 1, 9).set_log_end(10);
  EXPECT_EQ(Wait(ends, ends), "partition 1 is still written to at the source");
  Report(topic_, 1, 9).mutable_partition()->mutable_problem()->set_message("it has diverged");
  EXPECT_EQ(Wait(ends, ends), "partition 1 is stuck: it has diverged");
}

TEST_F(PromotionTest, WaitsForEveryEndOfTheSource) {
  Report(topic_, 0, 0);
  Report(topic_, 1, 0);
  SourceEnds ends = Ends(0, 0);
  ends[1] = Refuse(ErrorCode::kLeaderNotAvailable, "no leader");
  EXPECT_EQ(Wait(ends, Ends(0, 0)), "the source does not tell where partition 1 ends: no leader");
  EXPECT_EQ(Wait(Ends(0, 0), ends), "the source does not tell where partition 1 ends: no leader");
  const SourceEnds three(3, Offset(0));
  EXPECT_EQ(Wait(three, three), "the topic has 3 partitions at the source, and 2 here");

  EXPECT_FALSE(WhyNotQuiet(Ends(1, 2), Ends(1, 2)));
  EXPECT_TRUE(WhyNotQuiet(Ends(1, 2), Ends(1, 3)));
  EXPECT_TRUE(WhyNotQuiet(Ends(0, 0), ends));
  EXPECT_TRUE(WhyNotQuiet(Ends(0, 0), three));
}

TEST_F(PromotionTest, FinishesWhenAllPartitionsAreSealed) {
  Report(topic_, 0, 6).set_is_sealed(true);
  EXPECT_TRUE(WhyNotSealed(topic_, copies_));
  node::v1::CopyStatus& copy = Report(topic_, 1, 9);
  EXPECT_TRUE(WhyNotSealed(topic_, copies_));
  copy.set_is_sealed(true);
  copy.set_caught_up_at_ms(77);
  copy.mutable_partition()->set_copied_end_offset(7);
  copy.mutable_partition()->set_open_transactions(1);
  copy.mutable_partition()->set_lag(-1);
  EXPECT_FALSE(WhyNotSealed(topic_, copies_));

  node::v1::ChangeMirrorRequest::Promotion promotion;
  AddSealedTopic(topic_, copies_, promotion);
  topic_.state.is_failover = true;
  AddSealedTopic(topic_, copies_, promotion);
  ASSERT_EQ(promotion.partitions_size(), 4);
  EXPECT_EQ(promotion.partitions(1).copied_end(), 7);
  EXPECT_EQ(promotion.partitions(1).lost_offsets(), 0);
  EXPECT_EQ(promotion.partitions(3).lost_offsets(), -1);
  EXPECT_EQ(promotion.partitions(3).aborted_transactions(), 1);
  EXPECT_EQ(promotion.partitions(3).caught_up_at_ms(), 77);
}

TEST_F(PromotionTest, WatchesTheSourceForADay) {
  EXPECT_FALSE(IsWatched(topic_, {0}));
  topic_.state.phase = metadata::MirrorPhase::kPromoted;
  EXPECT_TRUE(IsWatched(topic_, {86'399'999}));
  EXPECT_FALSE(IsWatched(topic_, {86'400'000}));

  image_.mirrored_partitions.Set({topic_.id, PartitionIndex(0)},
                                 {.first_local_epoch = LeaderEpoch(1000), .copied_end = Offset(5)});
  std::array epochs = {LeaderEpoch(3), LeaderEpoch(3)};
  EXPECT_EQ(CountUncopiedOffsets(image_, topic_, Ends(5, 0), epochs).value(), 0);
  EXPECT_EQ(CountUncopiedOffsets(image_, topic_, Ends(8, 4), epochs).value(), 7);
  EXPECT_EQ(CountUncopiedOffsets(image_, topic_, Ends(2, 4), epochs).value(), 4);
  epochs[0] = LeaderEpoch(2000);
  EXPECT_EQ(CountUncopiedOffsets(image_, topic_, Ends(8, 4), epochs).value(), 0)
      << "the source has failed back, and copies this topic";
}

TEST_F(PromotionTest, ReportsCompactedTopicsAsCaughtUpMoreOften) {
  const auto set = [&](const std::string& key, const std::string& value) {
    image_.configs.Set({metadata::ConfigScope::kTopic, topic_.id.ToString(), key}, value);
  };
  set("delete.retention.ms", "480000");
  EXPECT_FALSE(IsCaughtUpDue(image_, topic_, {540'000}));
  EXPECT_TRUE(IsCaughtUpDue(image_, topic_, {599'000}));
  set("cleanup.policy", "delete,compact");
  EXPECT_FALSE(IsCaughtUpDue(image_, topic_, {60'000}));
  EXPECT_TRUE(IsCaughtUpDue(image_, topic_, {119'000}));

  Report(topic_, 0, 1).set_caught_up_at_ms(50);
  EXPECT_FALSE(CaughtUpTimeOf(topic_, copies_));
  Report(topic_, 1, 1).set_caught_up_at_ms(40);
  EXPECT_EQ(CaughtUpTimeOf(topic_, copies_), WallTime{40});
  topic_.state.caught_up_at = {40};
  EXPECT_FALSE(CaughtUpTimeOf(topic_, copies_));
}

TEST_F(PromotionTest, WaitsForAFetchSinceItBegan) {
  topic_.state.phase_since = {100};
  Report(topic_, 0, 5).set_caught_up_at_ms(100);
  Report(topic_, 1, 5).set_caught_up_at_ms(99);
  EXPECT_EQ(Wait(Ends(5, 5), Ends(5, 5)),
            "partition 1 has not been fetched since the promotion began");
}

}  // namespace
}  // namespace weir::mirror
