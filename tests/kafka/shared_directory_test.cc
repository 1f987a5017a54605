// SPDX-License-Identifier: Apache-2.0
// A node whose three shards share its data directories.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>

#include "storage/storage_node.h"
#include "tests/kafka/reading_fixture.h"

namespace weir::kafka {
namespace {

class SharedDirectoryTest : public ReadingTest {
 protected:
  static constexpr int64_t kScrubbedPerSecond = 10'000;
  static constexpr int kPartitions = 6;

  SharedDirectoryTest()
      : ReadingTest({.controllers = 1,
                     .threads = 3,
                     .scrub = {.bytes_per_second = kScrubbedPerSecond,
                               .round_min = std::chrono::milliseconds(100)}}) {}

  void SetUp() override {
    ReadingTest::SetUp();
    ASSERT_TRUE(cluster_.CreateTopic("wide", kPartitions, 3, {{"internal.segment.bytes", "4096"}}));
    ASSERT_TRUE(cluster_.RunUntilHealthy(std::chrono::seconds(20)));
    for (int i = 0; i < 3 * kPartitions; ++i)
      Append("wide", i % kPartitions, std::string(3000, 'v'));
  }

  const auto& shards() { return cluster_.node("node-1")->shards(); }
  int64_t ScrubbedBytes() {
    uint64_t bytes = 0;
    for (const auto& shard : shards()) bytes += shard->replicas().scrubber().bytes();
    return static_cast<int64_t>(bytes);
  }
};

TEST_F(SharedDirectoryTest, ScrubbingVisitsEveryShardWithinTheDirectorysRate) {
  const int64_t before = ScrubbedBytes();
  cluster_.world().RunFor(std::chrono::seconds(20));
  for (const auto& shard : shards()) EXPECT_GT(shard->replicas().scrubber().bytes(), 0U);
  EXPECT_NEAR(ScrubbedBytes() - before, 20 * kScrubbedPerSecond, 2 * kScrubbedPerSecond);
}

class TwoSharedDirectoriesTest : public ReadingTest {
 protected:
  TwoSharedDirectoriesTest() : ReadingTest({.controllers = 1, .disks = 2, .threads = 3}) {}
};

TEST_F(TwoSharedDirectoriesTest, OneThatFailsOnOneShardFailsOnAll) {
  const auto& shards = cluster_.node("node-1")->shards();
  const DirectoryId id = shards.back()->directories().front()->id();
  shards.back()->FailDirectory(id, Error{Error::Kind::kIo, "a sync failed"});
  cluster_.world().RunFor(std::chrono::milliseconds(1));
  for (const auto& shard : shards) {
    EXPECT_FALSE(shard->directories().front()->works());
    EXPECT_TRUE(shard->directories().back()->works());
  }
}

}  // namespace
}  // namespace weir::kafka
