// SPDX-License-Identifier: Apache-2.0
// Memory and requests, as readers cause them.
#include "storage/features/tiering/read/reader_fixture.h"

namespace weir::tier {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class RemoteCacheTest : public ReaderTest {
 protected:
  struct Consumer {
    TestLog* log = nullptr;
    Offset position = {};
  };

  static uint64_t BytesOf(const TestLog& log) {
    uint64_t bytes = 0;
    for (const ManifestEntry& object : log.objects) bytes += object.object_bytes();
    return bytes;
  }

  // One fetch of them all, which does not wait. Returns how many are at their end.
  size_t Poll(std::vector<Consumer>& consumers, size_t max_bytes) {
    for (const auto& [log, position] : consumers) {
      if (position < log->remote.end) log->reader->Prepare(position);
    }
    world_.RunFor(milliseconds(1));
    size_t finished = 0;
    for (auto& [log, position] : consumers) {
      if (position == log->remote.end) {
        ++finished;
      } else if (log->reader->Prepare(position)) {
        position = log->reader->Read(position, Offset::Max(), max_bytes).value().batches.end;
      }
    }
    return finished;
  }
  std::vector<Consumer> AddConsumers(size_t count, int64_t object_count, int64_t batches_each) {
    std::vector<Consumer> consumers(count);
    for (Consumer& each : consumers) each.log = &AddLog(object_count, batches_each);
    return consumers;
  }
};

TEST_F(RemoteCacheTest, DownloadsOneBlockForALookup) {
  TestLog& log = AddLog(2, 100);
  ASSERT_TRUE(Read(log, 41, 1 << 20));
  // A consumer that has sought there also fetches once more before the application stops it.
  ASSERT_TRUE(Read(log, 44, 1 << 20));
  world_.RunFor(seconds(1));
  // The manifest, the index and two blocks.
  EXPECT_EQ(gets(), 4u);
  EXPECT_EQ(status_.reads[TopicId()].cache_misses, 2);
  ASSERT_TRUE(Read(log, 40));
  EXPECT_EQ(gets(), 4u);
  EXPECT_EQ(status_.reads[TopicId()].cache_hits, 1);
}

TEST_F(RemoteCacheTest, SharesDownloadsBetweenReaders) {
  TestLog& log = AddLog(1, 4);
  for (const int64_t from : Range(0, 4)) EXPECT_FALSE(log.reader->Prepare(Offset(from)));
  for (const int64_t from : Range(0, 4)) EXPECT_TRUE(Read(log, from));
  EXPECT_EQ(gets(), 3u);
}

TEST_F(RemoteCacheTest, ReplaysWithLargeParallelRequests) {
  TestLog& log = AddLog(16, 128);
  const Instant start = world_.now();
  EXPECT_EQ(Replay(log, 0, kTestBlockBytes), Range(0, 16 * 128));
  // One request after another, the 512 blocks would take 15 seconds.
  EXPECT_LT(world_.now() - start, seconds(1));
  EXPECT_LT(gets(), 128u);
  EXPECT_LT(bucket_.bytes_read(), BytesOf(log) + 5000);
}

TEST_F(RemoteCacheTest, ReadsAheadAcrossSmallObjects) {
  TestLog& log = AddLog(200, 2);
  const Instant start = world_.now();
  EXPECT_EQ(Replay(log, 0, 1 << 20), Range(0, 400));
  // One after another, they would take 12 seconds. Their pages, of only four entries, take two.
  EXPECT_LT(world_.now() - start, seconds(4));
}

TEST_F(RemoteCacheTest, ReplaysWithOneRequestForEachObject) {
  TestLog& log = AddLog(100, 12);
  int64_t request_count = 0;
  bucket_.Intercept([&](const sim::BucketRequest& request) {
    request_count += request.key.contains("/data/");
    return std::nullopt;
  });
  EXPECT_EQ(Replay(log, 0, kTestBlockBytes), Range(0, 1200));
  // The first objects take several, while the window opens.
  EXPECT_LT(request_count, 115);
}

TEST_F(RemoteCacheTest, ServesMoreReplaysThanFitInTurns) {
  constexpr int64_t kCacheBytes = 256 << 10;
  UseCache(kCacheBytes);
  block_bytes_ = 32 << 10;
  std::vector<Consumer> consumers = AddConsumers(24, 2, 150);
  const Instant deadline = world_.now() + seconds(60);
  std::optional<Offset> slowest_when_first_finished;
  for (size_t finished = 0; finished < consumers.size(); world_.RunFor(milliseconds(5))) {
    ASSERT_LT(world_.now(), deadline);
    finished = Poll(consumers, 8 << 10);
    if (finished == 0 || slowest_when_first_finished) continue;
    slowest_when_first_finished = std::ranges::min(consumers, {}, &Consumer::position).position;
  }
  EXPECT_GE(slowest_when_first_finished, Offset(200));
  EXPECT_LT(bucket_.bytes_read(), consumers.size() * BytesOf(*consumers[0].log) * 21 / 20);
  // Manifests and indexes do not queue for memory.
  EXPECT_LT(cache_peak_, kCacheBytes * 5 / 4);
}

TEST_F(RemoteCacheTest, KeepsBlocksForAConsumerThatPollsRarely) {
  UseCache(256 << 10);
  block_bytes_ = 32 << 10;
  std::vector<Consumer> consumers = AddConsumers(24, 1, 60);
  for (int polls = 0; Poll(consumers, 1 << 20) < consumers.size(); ++polls) {
    ASSERT_LT(polls, 20);
    world_.RunFor(seconds(5));
  }
  EXPECT_LT(bucket_.bytes_read(), consumers.size() * BytesOf(*consumers[0].log) * 21 / 20);
}

TEST_F(RemoteCacheTest, IsNotBlockedByResponsesThatNobodyTakes) {
  constexpr int64_t kCacheBytes = 128 << 10;
  UseCache(kCacheBytes);
  TestLog& log = AddLog(4, 200);
  Pieces held;
  for (int64_t from = 0; from < 800;) {
    const auto read = Read(log, from, kTestBlockBytes);
    ASSERT_TRUE(read) << from;
    held.insert(held.end(), read->batches.records.begin(), read->batches.records.end());
    from = read->batches.end.value();
  }
  EXPECT_EQ(OffsetsIn(held), Range(0, 800));
  EXPECT_LT(cache_peak_, kCacheBytes * 5 / 4);
}

TEST_F(RemoteCacheTest, ReadsABatchThatIsLargerThanTheCacheAndReleasesIt) {
  UseCache(64 << 10);
  TestLog& log = AddLog();
  Upload(log, {Batch(0, 0, 0, 200'000), Batch(1, 0, 0, 200'000), Batch(2)}, 3);
  EXPECT_EQ(Replay(log, 0, 1), Range(0, 3));
  EXPECT_LT(cache_peak_, 264 << 10);
  EXPECT_LE(status_.cache_bytes, 64 << 10);
}

}  // namespace
}  // namespace weir::tier
