// SPDX-License-Identifier: Apache-2.0
// The work that creating many partitions causes, counted in messages.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>

#include "common/metadata/image.h"
#include "tests/cluster/cluster.h"

namespace weir::cluster {
namespace {

using std::chrono::seconds;

constexpr int kPartitions = 600;

TEST(ManyPartitions, FollowersSendNothingWhileTheirLeaderOpensItsLogs) {
  Cluster cluster(1, {.controllers = 1, .nodes = 3});
  ASSERT_TRUE(cluster.Boot()) << cluster.Ailments();
  sim::World& world = cluster.world();
  // A stalled write of the journal's closing frame would count as a hung disk.
  world.RunFor(seconds(2));
  world.process("node-1").disk().Stall();
  ASSERT_TRUE(cluster.CreateTopic("wide", kPartitions, 3, {}));
  world.RunFor(seconds(1));

  // Heartbeats continue. One retry by each follower of node 1 would be 400 messages.
  const uint64_t before = world.network().messages();
  world.RunFor(seconds(2));
  EXPECT_LT(world.network().messages() - before, kPartitions / 3U);

  // A follower that got no answer would leave the ISR within this time.
  world.process("node-1").disk().Unstall();
  world.RunFor(seconds(15));
  for (const auto& [id, partition] : cluster.metadata().partitions) {
    ASSERT_EQ(partition.partition_epoch, PartitionEpoch(0)) << id;
  }
}

}  // namespace
}  // namespace weir::cluster
