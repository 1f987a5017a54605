// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/list_offsets.h"
#include "storage/kafka/schema/offset_for_leader_epoch.h"
#include "tests/tiering/reading/remote_reading_fixture.h"

namespace weir::kafka {
namespace {

// Three leaders have written offsets 0 to 9, 10 to 19, and 20 to 39.
class RemoteOffsetsTest : public ReplicatedReadingTest {
 protected:
  using Listed = ListOffsetsResponse::Partition;

  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(ReplicatedReadingTest::SetUp());
    for (const int count : {10, 10, 20}) {
      if (!epochs_.empty()) ChangeLeader();
      epochs_.push_back(EpochOf(kTopic, 0));
      ASSERT_NO_FATAL_FAILURE(Fill(count));
    }
    ASSERT_NO_FATAL_FAILURE(AwaitOffloaded(30));
  }

  Listed List(int64_t timestamp) {
    ListOffsetsRequest request{.replica_id = -1};
    request.topics.push_back({.name = kTopic, .partitions = {{.timestamp = timestamp}}});
    return Ask<ListOffsetsApi>(Leader(), request).response.topics.at(0).partitions.at(0);
  }
  Listed At(int64_t offset, int64_t timestamp = -1) const {
    const size_t writer = std::min<size_t>(static_cast<size_t>(offset / 10), 2);
    return {.timestamp = timestamp, .offset = offset, .leader_epoch = epochs_[writer]};
  }
  OffsetForLeaderEpochResponse::Partition EndOf(int32_t epoch) {
    OffsetForLeaderEpochRequest request{.replica_id = -1};
    request.topics.push_back({.topic = kTopic, .partitions = {{.leader_epoch = epoch}}});
    return Ask<OffsetForLeaderEpochApi>(Leader(), request).response.topics.at(0).partitions.at(0);
  }
  Received<FetchApi> FetchAfter(int32_t last_epoch, int64_t offset) {
    FetchRequest request = FetchAt(offset);
    request.max_wait_ms = 10'000;
    request.topics[0].partitions[0].last_fetched_epoch = last_epoch;
    return Ask<FetchApi>(Leader(), request);
  }

  std::vector<int32_t> epochs_;
};

TEST_F(RemoteOffsetsTest, ListsOffsetsInBothTiers) {
  for (int64_t offset = 0; offset < 40; ++offset) {
    EXPECT_EQ(List(began_ + offset), At(offset, began_ + offset)) << offset;
  }
  EXPECT_EQ(List(began_ + 40), Listed());
  const partition::Partition& leader = Replica(Leader());
  EXPECT_EQ(List(-1), At(40));
  EXPECT_EQ(List(-2), At(0));
  EXPECT_EQ(List(-3), At(39, began_ + 39));
  EXPECT_EQ(List(-4), At(leader.log()->start().value()));
  EXPECT_EQ(List(-5), At(leader.remote_log()->end.value() - 1));
  EXPECT_EQ(List(-6), At(leader.remote_log()->end.value()));
}

TEST_F(RemoteOffsetsTest, KnowsTheLogStartWhileTheBucketIsDown) {
  bucket_.faults().state = sim::BucketFaults::State::kDown;
  EXPECT_EQ(List(-2), (Listed{.timestamp = -1, .offset = 0, .leader_epoch = -1}));
  EXPECT_EQ(List(began_ + 39), At(39, began_ + 39));
  EXPECT_EQ(List(began_).error_code, Number(ErrorCode::kKafkaStorageError));
  EXPECT_EQ(EndOf(epochs_[0]).error_code, Number(ErrorCode::kKafkaStorageError));
}

TEST_F(RemoteOffsetsTest, FindsTheEndsOfEpochsInTheBucket) {
  // A consumer that has read up to offset 15 from the first leader has read what was truncated.
  const auto diverged = FetchAfter(epochs_[0], 15);
  EXPECT_TRUE(OffsetsIn(First(diverged)).empty());
  EXPECT_EQ(First(diverged).diverging_epoch.epoch, epochs_[0]);
  EXPECT_EQ(First(diverged).diverging_epoch.end_offset, 10);
  EXPECT_EQ(OffsetsIn(First(FetchAfter(epochs_[0], 10))).at(0), 10);
  EXPECT_EQ(OffsetsIn(First(FetchAfter(epochs_[1], 15))).at(0), 15);
  EXPECT_EQ(EndOf(epochs_[0]).end_offset, 10);
  EXPECT_EQ(EndOf(epochs_[1]).end_offset, 20);
  EXPECT_EQ(EndOf(epochs_[2]).end_offset, 40);
}

}  // namespace
}  // namespace weir::kafka
