// SPDX-License-Identifier: Apache-2.0
// What a partition's first record costs, and that its directory survives.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "storage/log/format/partition_metadata.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

const std::string kTopicIdPath = std::string(kFolder) + "/partition.metadata";

TEST(FirstWrite, SyncsTheNameOfADirectoryThatAKilledProcessLeft) {
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    LogFixture t({}, seed);
    t.options.topic = t.id.topic;
    t.world.MakeFolder(kFolder, [](const Result<void>&) {});
    t.Put(kTopicIdPath, EncodePartitionMetadata(t.id.topic));
    t.Open();
    ASSERT_TRUE(t.Append(BatchOf("a")));
    t.world.RunAll();
    ASSERT_EQ(t.log->durable(), Offset(1));
    t.Crash();
    t.Open();
    EXPECT_EQ(t.Values(), std::vector<std::string>{"a"}) << "seed " << seed;
  }
}

TEST(FirstWrite, LeavesTheTopicIdToTheFirstCheckpointEvenAfterACrash) {
  LogFixture t;
  t.options.topic = t.id.topic;
  t.Open();
  ASSERT_TRUE(t.Append(BatchOf("a")));
  t.world.RunAll();
  EXPECT_EQ(t.world.syncs, 2) << "only the segment and the tail index are synced";
  t.Crash();
  t.Open();
  t.world.Pass(t.options.recovery_age);
  t.Upkeep(1);
  t.Crash();
  ASSERT_NE(t.world.Find(kTopicIdPath), nullptr);
  EXPECT_EQ(DecodePartitionMetadata(*t.world.Find(kTopicIdPath)), t.id.topic);
}

}  // namespace
}  // namespace weir::log
