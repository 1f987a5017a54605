// SPDX-License-Identifier: Apache-2.0
// A leader gives way to a follower, because its own log has lost records or cannot be read.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "storage/partition/cluster_fixture.h"
#include "tests/sim/file_tree.h"

namespace weir::partition {
namespace {

class Succession : public testing::Test {
 protected:
  static constexpr char kSegment[] = "partition/00000000000000000000.log";

  void SetUp() override {
    ASSERT_TRUE(cluster_.Settle());
    ASSERT_TRUE(cluster_.Appended(1, "first", -1));
    ASSERT_TRUE(cluster_.Settle());
  }
  // Node 1 is left in the ISR, and node 2 is eligible.
  void KillFollowers() {
    cluster_.Kill(3);
    cluster_.Kill(2);
    cluster_.Change([](PartitionState& state) { state.assignment.eligible_leaders = {NodeId(2)}; });
  }
  std::vector<std::string> ValuesOn(int id) {
    return PartitionCluster::ValuesOf(Bytes::FromString(cluster_.LogOf(id)));
  }

  PartitionCluster cluster_;
};

TEST_F(Succession, ACrashedLeaderWaitsForAnEligibleReplicaAndThenConfirmsItsEnd) {
  KillFollowers();
  cluster_.Kill(1);
  cluster_.Start(1);
  cluster_.Start(3);
  cluster_.world().RunFor(std::chrono::minutes(1));
  const Partition& leader = cluster_.node(1).partition;
  EXPECT_FALSE(cluster_.Appended(1, "early", 1));
  EXPECT_TRUE(leader.log()->is_end_unverified());
  EXPECT_TRUE(leader.suspected_loss());
  cluster_.Start(2);
  ASSERT_TRUE(cluster_.Settle(std::chrono::seconds(2)));
  cluster_.world().RunFor(std::chrono::seconds(1));
  EXPECT_EQ(cluster_.leader(), 1);
  EXPECT_FALSE(leader.suspected_loss());
  for (const int id : {1, 2, 3})
    EXPECT_FALSE(cluster_.node(id).partition.log()->is_end_unverified());
}

TEST_F(Succession, ALeaderWhoseLogHasVanishedCopiesItBack) {
  KillFollowers();
  cluster_.Kill(1);
  cluster_.process(1).disk().Wipe();
  for (const int id : {1, 3, 2}) {
    cluster_.Start(id);
    cluster_.world().RunFor(std::chrono::seconds(20));
  }
  ASSERT_TRUE(cluster_.Settle());
  EXPECT_EQ(cluster_.leader(), 2);
  for (const int id : {1, 2, 3}) EXPECT_THAT(ValuesOn(id), testing::ElementsAre("first"));
}

TEST_F(Succession, TheSuccessorKeepsDeletedRecordsDeleted) {
  ASSERT_TRUE(cluster_.Appended(1, "second", -1));
  const sim::FileTree shorter = cluster_.process(1).disk().Copy();
  ASSERT_TRUE(cluster_.Appended(1, "third", -1));
  KillFollowers();
  cluster_.Kill(1);
  cluster_.process(1).disk().PutBack(shorter);
  cluster_.Start(1);
  cluster_.world().RunFor(std::chrono::seconds(1));
  // As if the records had been deleted before the crash, while the followers were offline.
  cluster_.node(1).partition.settled_log()->DeleteBefore(Offset(1), [](const Result<void>&) {});
  cluster_.world().RunFor(std::chrono::seconds(1));
  cluster_.Start(2);
  cluster_.Start(3);
  ASSERT_TRUE(cluster_.Settle());
  EXPECT_EQ(cluster_.leader(), 2);
  EXPECT_THAT(ValuesOn(2), testing::ElementsAre("second", "third"));
}

TEST_F(Succession, ALeaderThatHasLostItsCheckpointTakesTheLogStartFromItsFollowers) {
  ASSERT_TRUE(cluster_.Appended(1, "second", -1));
  cluster_.node(1).partition.DeleteRecords(Offset(1), std::chrono::seconds(5),
                                           [](const Answer<Offset>&) {});
  cluster_.world().RunFor(std::chrono::seconds(5));
  ASSERT_EQ(cluster_.node(2).partition.log()->start(), Offset(1));
  KillFollowers();
  cluster_.Kill(1);
  cluster_.process(1).disk().CorruptByte("partition/weir-checkpoint", 20);
  for (const int id : {1, 2, 3}) cluster_.Start(id);
  cluster_.world().RunFor(std::chrono::seconds(5));
  ASSERT_EQ(cluster_.leader(), 1);
  EXPECT_EQ(cluster_.node(1).partition.log()->start(), Offset(1));
}

TEST_F(Succession, ALeaderTruncatesACorruptRangeThatWasNeverCommitted) {
  KillFollowers();
  ASSERT_TRUE(cluster_.Appended(1, "intact", 1));
  auto& disk = cluster_.process(1).disk();
  // The batches are too large to stay in memory.
  const std::string large(900'000, 'x');
  const size_t corrupt_at = disk.Contents(kSegment).size() + 1000;
  for (int i = 0; i < 8; ++i) ASSERT_TRUE(cluster_.Appended(1, large, 1));
  disk.CorruptByte(kSegment, corrupt_at);
  cluster_.Start(2);
  cluster_.Start(3);
  ASSERT_TRUE(cluster_.Settle());
  EXPECT_NE(cluster_.leader(), 1);
  ASSERT_TRUE(cluster_.Appended(cluster_.leader(), "later", -1));
  ASSERT_TRUE(cluster_.Settle());
  for (const int id : {1, 2, 3}) {
    EXPECT_THAT(ValuesOn(id), testing::ElementsAre("first", "intact", "later"));
  }
  EXPECT_THAT(cluster_.node(1).partition.log()->damages(), testing::IsEmpty());
}

TEST_F(Succession, ALeaderThatCannotRepairHandsOverToAnIntactCopyAndNotBack) {
  const std::string large(900'000, 'x');
  for (int i = 0; i < 8; ++i) ASSERT_TRUE(cluster_.Appended(1, large, -1));
  ASSERT_TRUE(cluster_.Settle());
  cluster_.SetHealing(false);
  // Node 2 finds its corruption after it has begun to follow.
  for (const int id : {2, 1}) {
    cluster_.process(id).disk().CorruptByte(kSegment, 1000);
    ASSERT_FALSE(cluster_.Fetched(id, 1, {}, ReadFrom::kAnyInSync));
  }
  cluster_.world().RunFor(std::chrono::seconds(4));
  EXPECT_EQ(cluster_.leader(), 1);
  cluster_.world().RunFor(std::chrono::seconds(2));
  ASSERT_EQ(cluster_.leader(), 3);
  EXPECT_TRUE(cluster_.Fetched(3, 1));
  const LeaderEpoch epoch = cluster_.record().leader_epoch;
  cluster_.process(3).disk().CorruptByte(kSegment, 1000);
  ASSERT_FALSE(cluster_.Fetched(3, 1));
  cluster_.world().RunFor(std::chrono::minutes(1));
  EXPECT_EQ(cluster_.record().leader_epoch, epoch);
}

}  // namespace
}  // namespace weir::partition
