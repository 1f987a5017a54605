// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/read/reader_fixture.h"

namespace weir::tier {
namespace {

TEST_F(ReaderTest, ReadsFromEveryOffset) {
  TestLog& log = AddLog(30, 10);
  for (int64_t from = 0; from < 300; ++from) {
    EXPECT_EQ(OffsetsIn(Read(log, 299 - from).value().batches.records), Offsets{299 - from});
  }
  for (const size_t max_bytes : {size_t{1}, size_t{3000}, size_t{50'000}}) {
    EXPECT_EQ(Replay(log, 7, max_bytes), Range(7, 300)) << max_bytes;
  }
}

TEST_F(ReaderTest, StaysWithinTheSizeAndTheLimit) {
  TestLog& log = AddLog(3, 10);
  Replay(log, 0, 1);
  const size_t batch_bytes = Batch(0).size();
  for (int64_t count = 1; count <= 5; ++count) {
    const size_t max_bytes = static_cast<size_t>(count + 1) * batch_bytes - 1;
    EXPECT_EQ(OffsetsIn(Read(log, 2, max_bytes).value().batches.records), Range(2, 2 + count));
  }
  EXPECT_EQ(OffsetsIn(Read(log, 2, 1 << 20, Offset(6)).value().batches.records), Range(2, 6));
}

TEST_F(ReaderTest, GoesOnAfterAGap) {
  TestLog& log = AddLog();
  Upload(log, Batches({0, 1, 2, 3, 8}), 20);
  Upload(log, {}, 30);
  Upload(log, Batches({35, 36}), 50);
  for (const auto& [from, next] : {std::pair(4, 8), {9, 35}, {19, 35}, {25, 35}, {31, 35}}) {
    const auto read = Read(log, from);
    ASSERT_TRUE(read) << from;
    EXPECT_EQ(OffsetsIn(read->batches.records), Offsets{next}) << from;
  }
  const auto after_last = Read(log, 37);
  EXPECT_TRUE(after_last->batches.records.empty());
  EXPECT_EQ(after_last->batches.end, Offset(50));
  EXPECT_EQ(Replay(log, 0, 1), (Offsets{0, 1, 2, 3, 8, 35, 36}));
}

TEST_F(ReaderTest, GoesOnIntoObjectsThatWereUploadedMeanwhile) {
  TestLog& log = AddLog(2, 10);
  EXPECT_EQ(Replay(log, 0, 1), Range(0, 20));
  Upload(log, Batches(Range(20, 30)), 30);
  EXPECT_EQ(Replay(log, 20, 1), Range(20, 30));
}

TEST_F(ReaderTest, EndsAReadWhereAnAbortedTransactionLeavesItsObject) {
  TestLog& log = AddLog();
  const log::AbortedTransaction aborted{ProducerId(7), Offset(25), Offset(32), Offset(33)};
  Upload(log, Batches(Range(0, 20)), 20);
  Upload(log, Batches(Range(20, 30)), 30, {aborted});
  Upload(log, Batches(Range(30, 40)), 40, {aborted});
  Replay(log, 0, 5000);
  world_.RunFor(std::chrono::minutes(1));
  // A new stream lists the objects after its own once it has read two blocks.
  ASSERT_TRUE(Read(log, 8, 9000));
  ASSERT_TRUE(Read(log, 16));
  world_.RunFor(std::chrono::seconds(1));
  for (const auto& [from, end] : {std::pair(17, 30), {30, 40}}) {
    const auto read = Read(log, from, 1 << 20);
    EXPECT_EQ(read->batches.end, Offset(end));
    EXPECT_EQ(read->aborted, std::vector{aborted});
  }
  EXPECT_TRUE(Read(log, 33).value().aborted.empty());
}

TEST_F(ReaderTest, MakesProgressForAReaderThatNeverWaits) {
  TestLog& log = AddLog(30, 10);
  EXPECT_FALSE(log.reader->Prepare(Offset(150)));
  world_.RunFor(std::chrono::seconds(1));
  EXPECT_TRUE(log.reader->Prepare(Offset(150)));
}

TEST_F(ReaderTest, NeverServesADamagedBlockAndReportsIt) {
  TestLog& log = AddLog(1, 12);
  const std::string key = KeyOf(log.keys, log.objects[0]);
  bucket_.Corrupt(key, 5 * Batch(0).size() + 500);
  const auto damaged = Read(log, 4);
  ASSERT_FALSE(damaged);
  EXPECT_EQ(damaged.error().kind, Error::Kind::kCorrupt);
  EXPECT_TRUE(damaged.error().message.contains(key));
  EXPECT_TRUE(Read(log, 0));
  EXPECT_TRUE(Read(log, 8));
  ASSERT_TRUE(status_.damaged.contains(key));
  EXPECT_EQ(status_.damaged.at(key).start, Offset(4));
  EXPECT_EQ(status_.damaged.at(key).end, Offset(8));

  bucket_.Corrupt(key, 5 * Batch(0).size() + 500);
  EXPECT_EQ(Replay(log, 4, 1), Range(4, 12));
  EXPECT_TRUE(status_.damaged.empty());
}

TEST_F(ReaderTest, ReplaysUpToADamagedBlockOfAnObjectThatWasReadAhead) {
  TestLog& log = AddLog(20, 12);
  bucket_.Corrupt(KeyOf(log.keys, log.objects[15]), 9 * Batch(0).size() + 500);
  int64_t from = 0;
  while (const auto read = Read(log, from, kTestBlockBytes)) {
    from = read->batches.end.value();
    ASSERT_LT(from, 20 * 12);
  }
  EXPECT_EQ(from, 15 * 12 + 8);
}

TEST_F(ReaderTest, RepeatsARequestWhoseResponseWasShort) {
  TestLog& log = AddLog(1, 12);
  ASSERT_TRUE(Read(log, 0));
  Bytes& object = bucket_.objects().at(KeyOf(log.keys, log.objects[0]));
  const Bytes whole = object;
  int request_count = 0;
  bucket_.Intercept([&](const sim::BucketRequest&) {
    object = ++request_count == 1 ? whole.Slice(0, 10 * Batch(0).size()) : whole;
    return std::nullopt;
  });
  EXPECT_EQ(OffsetsIn(Read(log, 8, 1 << 20).value().batches.records), Range(8, 12));
  EXPECT_EQ(request_count, 2);
  EXPECT_TRUE(status_.damaged.empty());
}

TEST_F(ReaderTest, ReadsTheReplacementOfAnObjectThatHasVanished) {
  for (const int64_t discard_count : {0, 1}) {
    TestLog& log = AddLog(2, 12);
    ASSERT_TRUE(Read(log, 3));
    ASSERT_FALSE(log.reader->Prepare(Offset(4)));
    const ManifestEntry compacted = Store(log, Offset(0), Batches({1, 6, 9}), 12);
    log.root.discard_count = discard_count;
    Commit(log, {.replacement = Replacement{{log.objects[0]}, {compacted}, Offset(12)}});
    bucket_.objects().erase(KeyOf(log.keys, log.objects[0]));
    const auto read = Read(log, 4);
    ASSERT_TRUE(read) << read.error();
    EXPECT_EQ(OffsetsIn(read->batches.records), Offsets{6});
    EXPECT_TRUE(status_.damaged.empty());
  }
}

TEST_F(ReaderTest, FailsWhileTheBucketIsDownAndPacesItsAttempts) {
  TestLog& log = AddLog(3, 10);
  bucket_.faults().state = sim::BucketFaults::State::kForbidden;
  const Instant end = world_.now() + std::chrono::seconds(10);
  while (world_.now() < end) EXPECT_EQ(Read(log, 0).error().kind, Error::Kind::kReadOnly);
  EXPECT_LE(gets(), 41u);
  bucket_.Heal();
  EXPECT_EQ(Replay(log, 0, 5000), Range(0, 30));
}

TEST_F(ReaderTest, RefusesMoreWaitingReadersThanItsLimit) {
  TestLog& log = AddLog(1, 300);
  const auto limit = static_cast<int64_t>(PartitionReader::kStreamsMax);
  for (const int64_t from : Range(0, limit)) EXPECT_FALSE(log.reader->Prepare(Offset(from)));
  EXPECT_EQ(Read(log, limit).error().kind, Error::Kind::kUnavailable);
  world_.RunFor(std::chrono::seconds(1));
  EXPECT_TRUE(Read(log, limit));
}

}  // namespace
}  // namespace weir::tier
