// SPDX-License-Identifier: Apache-2.0
#include "storage/sharding/shard_slot.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <vector>

namespace weir::sharding {
namespace {

TopicId Topic(uint64_t number) { return TopicId(Uuid::FromRandom(number, number * number)); }

// Of `count` partitions that are `stride` apart, the most that one shard owns.
int BusiestShard(const TopicId& topic, size_t shards, int count, int stride) {
  std::vector<int> owned(shards);
  for (int i = 0; i < count; ++i) ++owned.at(ShardOf({topic, PartitionIndex(i * stride)}, shards));
  return std::ranges::max(owned);
}

TEST(ShardOf, SpreadsTheConsecutivePartitionsOfATopicExactly) {
  for (int shards = 1; shards <= 32; ++shards) {
    EXPECT_EQ(BusiestShard(Topic(shards), shards, shards, 1), 1) << shards;
    EXPECT_EQ(BusiestShard(Topic(shards), shards, 5 * shards, 1), 5) << shards;
  }
}

TEST(ShardOf, SpreadsThePartitionsThatOneNodeOfSeveralLeads) {
  for (int shards = 3; shards <= 16; ++shards) {
    for (int nodes = 2; nodes <= 12; ++nodes) {
      EXPECT_LE(BusiestShard(Topic(nodes), shards, 64 * shards, nodes), 2 * 64)
          << shards << " shards, " << nodes << " nodes";
    }
  }
}

TEST(ShardOf, SpreadsTopicsOfOnePartition) {
  std::vector<int> owned(4);
  for (uint64_t i = 0; i < 1000; ++i) ++owned.at(ShardOf({Topic(i), PartitionIndex(0)}, 4));
  EXPECT_GT(std::ranges::min(owned), 200);
}

TEST(ShardOf, NamesAShardForAnInvalidIndex) {
  EXPECT_LT(ShardOf({Topic(1), PartitionIndex(-7)}, 3), 3U);
}

}  // namespace
}  // namespace weir::sharding
