// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/fetch_plan.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <vector>

namespace weir::broker {
namespace {

constexpr size_t kMiB = 1 << 20;

// A partition whose batches all have one size.
struct Log {
  size_t batch_bytes = 0;
  size_t batches = 0;
  size_t max_bytes = 0;

  size_t BytesRead(size_t limit, bool is_first) const {
    return batch_bytes * std::clamp<size_t>(limit / batch_bytes, is_first ? 1 : 0, batches);
  }
};

struct Response {
  std::vector<size_t> bytes;
  size_t rounds = 0;
};

Response Follow(size_t max_bytes, const std::vector<Log>& logs) {
  FetchPlan plan(max_bytes);
  for (size_t place = 0; place < logs.size(); ++place) plan.Add(place, logs[place].max_bytes);
  Response response{.bytes = std::vector<size_t>(logs.size())};
  for (auto reads = plan.NextReads(); !reads.empty(); reads = plan.NextReads()) {
    ++response.rounds;
    // Shards answer in any order.
    std::ranges::reverse(reads);
    for (const FetchPlan::Read& read : reads) {
      const Log& log = logs[read.place];
      const size_t bytes = log.BytesRead(read.max_bytes, read.is_first);
      response.bytes[read.place] = bytes;
      plan.Finished(read, bytes, bytes < log.batch_bytes * log.batches);
    }
  }
  return response;
}

std::vector<size_t> OneAfterAnother(size_t max_bytes, const std::vector<Log>& logs) {
  std::vector<size_t> bytes;
  for (const Log& log : logs) {
    bytes.push_back(log.BytesRead(std::min(log.max_bytes, max_bytes), bytes.empty()));
    max_bytes -= std::min(max_bytes, bytes.back());
  }
  return bytes;
}

TEST(FetchPlan, ReturnsWhatReadingOnePartitionAfterAnotherReturns) {
  std::mt19937_64 random(1);
  for (int round = 0; round < 2000; ++round) {
    std::vector<Log> logs(1 + random() % 12);
    for (Log& log : logs) log = {70 + random() % 900, 1 + random() % 5, random() % 2000};
    const size_t max_bytes = random() % 8000;
    ASSERT_EQ(Follow(max_bytes, logs).bytes, OneAfterAnother(max_bytes, logs)) << round;
  }
}

TEST(FetchPlan, ReadsManySmallPartitionsInAFewRounds) {
  const Response response = Follow(50 * kMiB, std::vector<Log>(200, {70, 1, kMiB}));
  EXPECT_EQ(response.bytes, std::vector<size_t>(200, 70));
  EXPECT_LE(response.rounds, 6u);
}

TEST(FetchPlan, GivesUpOnManyBatchesThatDoNotFit) {
  const Response response = Follow(kMiB + kMiB / 2, std::vector<Log>(500, {kMiB, 1, kMiB}));
  EXPECT_EQ(response.bytes.front(), kMiB);
  EXPECT_LE(response.rounds, 10u);
}

TEST(FetchPlan, PassesTheFirstBatchOnWhenAPartitionReturnsNothing) {
  FetchPlan plan(100);
  plan.Add(3, 10);
  plan.Add(7, 10);
  plan.Finished(plan.NextReads().at(0), 0, true);
  EXPECT_EQ(plan.NextReads(), (std::vector<FetchPlan::Read>{{7, 10, true}}));
}

}  // namespace
}  // namespace weir::broker
