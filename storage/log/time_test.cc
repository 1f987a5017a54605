// SPDX-License-Identifier: Apache-2.0
// Which record is found for a time.
#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <string>
#include <vector>

#include "common/records/contents.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

using codec::Compression;

// A record for each of the times.
Bytes BatchAt(const std::vector<int64_t>& times_ms, Compression compression) {
  records::BatchBuilder builder;
  for (int64_t ms : times_ms) builder.Add(WallTime{ms}, std::nullopt, "value");
  Bytes batch = builder.Build();
  return records::Repacked(*records::ParseBatch(batch.view()),
                           batch.view().substr(records::kHeaderBytes), compression,
                           codec::kUsualLevel);
}

TEST(Time, FindsTheFirstRecordInTheOrderOfOffsets) {
  for (uint64_t seed = 1; seed <= 30; ++seed) {
    std::mt19937 random(static_cast<unsigned>(seed));
    LogOptions options;
    options.roll.bytes = 2000;
    options.index_interval_bytes = 200;
    LogFixture t(options);
    t.Open();
    std::vector<int64_t> times;
    for (int i = 0; i < 60; ++i) {
      std::vector<int64_t> batch;
      for (size_t k = 0; k <= random() % 4; ++k) {
        batch.push_back(static_cast<int64_t>(i * 20 + static_cast<int>(random() % 200)));
      }
      times.insert(times.end(), batch.begin(), batch.end());
      ASSERT_TRUE(t.Append(BatchAt(batch, codec::kCompressions[random() % 5]), 3));
    }
    t.world.RunAll();
    if (seed % 3 == 0) {
      t.Close();
      t.Open();
    }
    const size_t start = seed % 2 == 0 ? 0 : times.size() / 3;
    ASSERT_TRUE(t.DeleteBefore(static_cast<int64_t>(start)));
    for (int64_t at = 0; at < 1500; at += 7) {
      auto found = t.OffsetForTime(at);
      auto expected = std::find_if(times.begin() + static_cast<ptrdiff_t>(start), times.end(),
                                   [&](int64_t time) { return time >= at; });
      ASSERT_EQ(found.has_value(), expected != times.end()) << at;
      if (!found) continue;
      EXPECT_EQ(found->offset, Offset(expected - times.begin())) << at;
      EXPECT_EQ(found->timestamp, WallTime{*expected});
      EXPECT_EQ(found->epoch, LeaderEpoch(3));
    }
  }
}

TEST(Time, SkipsNoRecordOfThatTimeAndStopsOnlyInASegmentThatHasOne) {
  constexpr size_t kSegmentBytes = 2000;
  for (unsigned seed = 1; seed <= 10; ++seed) {
    std::mt19937 random(seed);
    LogOptions options;
    options.roll.bytes = kSegmentBytes;
    options.index_interval_bytes = 200;
    LogFixture t(options);
    t.Open();
    std::vector<int64_t> times;
    for (int64_t i = 0; i < 200; ++i) {
      times.push_back(i % 100 * 10 + static_cast<int64_t>(random() % 50));
      ASSERT_TRUE(t.Append(BatchAt({times.back()}, Compression::kNone), 3));
    }
    t.world.RunAll();
    if (seed % 2 == 0) {
      t.Close();
      t.Open();
    }
    const auto per_segment =
        static_cast<int64_t>(kSegmentBytes / BatchAt({0}, Compression::kNone).size());
    for (int round = 0; round < 200; ++round) {
      const auto at = static_cast<int64_t>(random() % 1200);
      const auto from = static_cast<int64_t>(random() % times.size());
      const Offset next = *t.Wait<Result<Offset>>([&](auto done) {
        t.log->SkipByTime(WallTime{at}, Offset(from), t.log->written(), std::move(done));
      });
      const auto is_late = [&](int64_t time) { return time >= at; };
      const auto first = std::find_if(times.begin() + from, times.end(), is_late);
      ASSERT_GE(next, Offset(from));
      ASSERT_LE(next, Offset(first - times.begin())) << "seed " << seed;
      if (next == t.log->written()) continue;
      const auto near = times.begin() + std::max<int64_t>(next.value() - per_segment, 0);
      const auto far = times.begin() + std::min<int64_t>(next.value() + per_segment, 200);
      ASSERT_TRUE(std::any_of(near, far, is_late)) << "seed " << seed;
    }
  }
}

TEST(Time, FindsTheLargestOfWhatCanBeReadAndIsNotDeleted) {
  for (uint64_t seed = 1; seed <= 60; ++seed) {
    std::mt19937 random(static_cast<unsigned>(seed));
    LogOptions options;
    options.roll.bytes = 2000;
    options.index_interval_bytes = 200;
    LogFixture t(options);
    t.Open();
    const int spread = seed % 3 == 0 ? 5 : 2000;
    std::vector<int64_t> times;
    for (int i = 0; i < 60; ++i) {
      std::vector<int64_t> batch;
      for (size_t k = 0; k <= random() % 4; ++k) {
        batch.push_back(static_cast<int64_t>(i * 20 + static_cast<int>(random() % spread)));
      }
      times.insert(times.end(), batch.begin(), batch.end());
      ASSERT_TRUE(t.Append(BatchAt(batch, codec::kCompressions[random() % 5]), 3));
    }
    t.world.RunAll();
    const auto start = static_cast<ptrdiff_t>(seed % 2 == 0 ? 0 : times.size() / 3);
    ASSERT_TRUE(t.DeleteBefore(start));
    for (auto limit = static_cast<ptrdiff_t>(times.size()); limit > start; limit -= 9) {
      auto found = t.Wait<Result<std::optional<TimedOffset>>>(
          [&](auto done) { t.log->OffsetForTime(kLargestTime, Offset(limit), std::move(done)); });
      ASSERT_TRUE(found && *found) << seed;
      const auto expected = std::max_element(times.begin() + start, times.begin() + limit);
      EXPECT_EQ((*found)->timestamp, WallTime{*expected}) << seed << ' ' << limit;
      EXPECT_EQ((*found)->offset, Offset(expected - times.begin())) << seed << ' ' << limit;
    }
  }
}

TEST(Time, HasNoLargestWhereNoRecordHasATime) {
  LogFixture t;
  t.Open();
  EXPECT_EQ(t.OffsetForTime(kLargestTime.ms), std::nullopt);
  ASSERT_TRUE(t.Append(BatchAt({-1, -1}, Compression::kNone)));
  t.world.RunAll();
  EXPECT_EQ(t.OffsetForTime(kLargestTime.ms), std::nullopt);
  EXPECT_EQ(t.OffsetForTime(kEarliest.ms), (TimedOffset{Offset(0), {-1}, LeaderEpoch(1)}));
}

TEST(Time, FindsTheRecordWithinABatchOfAnyCompression) {
  for (Compression compression : codec::kCompressions) {
    LogFixture t;
    t.Open();
    ASSERT_TRUE(t.Append(BatchAt({100, 200, 300, 250}, compression)));
    t.world.RunAll();
    EXPECT_EQ(t.OffsetForTime(150), (TimedOffset{Offset(1), {200}, LeaderEpoch(1)}));
    EXPECT_EQ(t.OffsetForTime(201), (TimedOffset{Offset(2), {300}, LeaderEpoch(1)}));
    EXPECT_EQ(t.OffsetForTime(301), std::nullopt);
  }
}

TEST(Time, FindsNothingAboveTheLimit) {
  LogFixture t;
  t.Open();
  for (int64_t ms : {1000, 1010, 1020, 1030}) {
    ASSERT_TRUE(t.Append(BatchAt({ms}, Compression::kNone)));
  }
  t.world.RunAll();
  auto find = [&](int64_t limit) {
    return *t.Wait<Result<std::optional<TimedOffset>>>(
        [&](auto done) { t.log->OffsetForTime(WallTime{1025}, Offset(limit), std::move(done)); });
  };
  EXPECT_EQ(find(4)->offset, Offset(3));
  EXPECT_FALSE(find(3));
}

// Nobody has read them on their way in.
TEST(Time, TakesTheBatchWhereItsRecordsBelieTheirHeaderOrAreSpoiled) {
  records::BatchHeader header = *records::ParseBatch(BatchAt({100}, Compression::kZstd).view());
  header.max_timestamp.ms = 900;
  Bytes right = BatchAt({100}, Compression::kZstd);
  for (std::string_view records :
       {right.view().substr(records::kHeaderBytes), std::string_view("no zstd stream at all")}) {
    LogFixture t;
    t.Open();
    ASSERT_TRUE(t.Append(BatchAt({50}, Compression::kNone)));
    ASSERT_TRUE(t.Append(records::AssembleBatch(header, records)));
    t.world.RunAll();
    EXPECT_EQ(t.OffsetForTime(500), (TimedOffset{Offset(1), {900}, LeaderEpoch(1)}));
  }
}

}  // namespace
}  // namespace weir::log
