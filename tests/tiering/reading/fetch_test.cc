// SPDX-License-Identifier: Apache-2.0
#include "common/records/marker.h"
#include "tests/tiering/reading/remote_reading_fixture.h"

namespace weir::kafka {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

TEST_F(RemoteReadingTest, FetchesFromEveryOffset) {
  ASSERT_NO_FATAL_FAILURE(FillAndOffload());
  for (int64_t from = 39; from >= 0; --from) {
    EXPECT_EQ(Consume(Leader(), FetchAt(from)), Range(from, 40));
  }
  EXPECT_EQ(First(Ask<FetchApi>(Leader(), FetchAt(39))).log_start_offset, 0);
  EXPECT_EQ(First(Ask<FetchApi>(Leader(), FetchAt(41))).error_code,
            Number(ErrorCode::kOffsetOutOfRange));
}

TEST_F(RemoteReadingTest, ReturnsRecordsToAFetchThatDoesNotWait) {
  ASSERT_NO_FATAL_FAILURE(FillAndOffload());
  FetchRequest request = FetchAt(5);
  request.min_bytes = 0;
  EXPECT_EQ(OffsetsIn(First(Ask<FetchApi>(Leader(), request))).at(0), 5);
  // Each download outlasts several fetches.
  SetBucketLatency(milliseconds(1200));
  EXPECT_EQ(Consume(Leader(), FetchAt(20)), Range(20, 40));
}

TEST_F(RemoteReadingTest, DownloadsThePartitionsOfAFetchInParallel) {
  for (int index = 0; index < kPartitionCount; ++index) Fill(40, index);
  for (int index = 0; index < kPartitionCount; ++index) AwaitOffloaded(30, index);
  SetBucketLatency(milliseconds(100));
  FetchRequest request = FetchOf(kTopic, {0, 1, 2});
  request.max_wait_ms = 10'000;
  Ask<FetchApi>(Leader(), request);
  // Less than one more request to the bucket takes.
  cluster_.world().RunFor(milliseconds(50));
  for (const auto& [index, records] : RecordsIn(Ask<FetchApi>(Leader(), request))) {
    EXPECT_FALSE(records.empty()) << index;
  }
}

TEST_F(RemoteReadingTest, DoesNotDelayLocalPartitionsForTheBucket) {
  ASSERT_NO_FATAL_FAILURE(FillAndOffload());
  Fill(1, 1);
  SetBucketLatency(seconds(20));
  FetchRequest request = FetchOf(kTopic, {0, 1});
  request.max_wait_ms = 10'000;
  Instant start = cluster_.world().now();
  EXPECT_FALSE(RecordsIn(Ask<FetchApi>(Leader(), request)).at(1).empty());
  EXPECT_LT(cluster_.world().now() - start, milliseconds(50));

  // Nor does it delay records that arrive while it waits.
  request.topics[0].partitions[1].fetch_offset = 1;
  start = cluster_.world().now();
  cluster_.world().After(milliseconds(100), [this] {
    Replica(Leader(), 1).Append(BatchOf({"new"}), -1, seconds(1), [](const auto&) {});
  });
  EXPECT_FALSE(RecordsIn(Ask<FetchApi>(Leader(), request)).at(1).empty());
  EXPECT_LT(cluster_.world().now() - start, milliseconds(300));
}

TEST_F(RemoteReadingTest, AnswersWithARetriableErrorWhileTheBucketFails) {
  ASSERT_NO_FATAL_FAILURE(FillAndOffload());
  DenyBucket();
  FetchRequest request = FetchAt(3);
  request.max_wait_ms = 5000;
  for (int attempt = 0; attempt < 3; ++attempt) {
    EXPECT_EQ(First(Ask<FetchApi>(Leader(), request)).error_code,
              Number(ErrorCode::kKafkaStorageError));
  }
  EXPECT_EQ(Consume(Leader(), FetchAt(39)), Offsets{39});
  bucket_.Heal();
  EXPECT_EQ(Consume(Leader(), request), Range(3, 40));
}

TEST_F(RemoteReadingTest, NamesAbortedTransactionsInTheBucket) {
  const records::ProducerLife producer{ProducerId(77), ProducerEpoch(0)};
  const auto append = [&](Bytes batch, log::Origin origin) {
    ASSERT_TRUE(Replica(Leader()).AppendNow(std::move(batch), origin));
  };
  Fill(2);
  records::BatchBuilder batch;
  batch.Add(WallTime{began_}, "key", "aborted");
  batch.SetProducer(producer.id, producer.epoch, 0);
  batch.SetAttributes(records::kTransactionalBit);
  append(batch.Build(), log::Origin::kKafkaClient);
  Fill(20);
  FetchRequest request = FetchAt(0);
  request.isolation_level = 1;
  cluster_.world().RunFor(seconds(15));
  EXPECT_EQ(First(Ask<FetchApi>(Leader(), request)).last_stable_offset, 2);

  append(records::BatchOf({.producer = producer}, WallTime{began_}), log::Origin::kCoordinator);
  Fill(16);
  ASSERT_NO_FATAL_FAILURE(AwaitOffloaded(30));
  request.topics[0].partitions[0].fetch_offset = 2;
  const auto fetched = Ask<FetchApi>(Leader(), request);
  EXPECT_EQ(First(fetched).last_stable_offset, 40);
  ASSERT_EQ(First(fetched).aborted_transactions->size(), 1u);
  EXPECT_EQ(First(fetched).aborted_transactions->at(0).producer_id, 77);
  EXPECT_EQ(First(fetched).aborted_transactions->at(0).first_offset, 2);
}

TEST_F(RemoteReadingTest, RefusesOffsetsThatAreDeletedFromTheBucket) {
  ASSERT_NO_FATAL_FAILURE(FillAndOffload());
  bool is_deleted = false;
  Replica(Leader()).DeleteRecords(Offset(10), seconds(10), [&](const Answer<Offset>& start) {
    is_deleted = start.has_value();
  });
  ASSERT_TRUE(cluster_.world().RunUntil([&] { return is_deleted; }));
  EXPECT_EQ(First(Ask<FetchApi>(Leader(), FetchAt(9))).error_code,
            Number(ErrorCode::kOffsetOutOfRange));
  EXPECT_EQ(First(Ask<FetchApi>(Leader(), FetchAt(10))).log_start_offset, 10);
  EXPECT_EQ(Consume(Leader(), FetchAt(10)), Range(10, 40));
}

TEST_F(ReplicatedReadingTest, ServesTheBucketFromAFollower) {
  ASSERT_NO_FATAL_FAILURE(FillAndOffload());
  FetchRequest request = FetchAt(0);
  request.rack_id = "rack-3";
  EXPECT_EQ(Consume(Follower(), request), Range(0, 40));
}

TEST_F(ReplicatedReadingTest, LetsAClientRetryAtAFollowerWithAnOldImage) {
  Fill(10);
  ASSERT_NO_FATAL_FAILURE(AwaitOffloaded(4));
  const auto old_root = Replica(Follower()).state().remote_log;
  Fill(30);
  ASSERT_NO_FATAL_FAILURE(AwaitOffloaded(30));
  FetchRequest request = FetchAt(20);
  request.rack_id = "rack-3";
  for (const auto& root : {old_root, decltype(old_root)()}) {
    partition::PartitionState state = Replica(Follower()).state();
    state.remote_log = root;
    Replica(Follower()).Apply(std::move(state));
    EXPECT_EQ(First(Ask<FetchApi>(Follower(), request)).error_code,
              Number(ErrorCode::kKafkaStorageError));
  }
}

}  // namespace
}  // namespace weir::kafka
