// SPDX-License-Identifier: Apache-2.0
// A mirrored partition takes copied batches only, and all its replicas truncate when told to.
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "storage/partition/cluster_fixture.h"

namespace weir::partition {
namespace {

using std::chrono::seconds;

class Mirrored : public testing::Test {
 protected:
  Mirrored() {
    Order(std::nullopt);
    EXPECT_TRUE(cluster.Settle());
  }

  void Order(std::optional<Offset> truncate_to) {
    cluster.Change([&](PartitionState& state) {
      state.is_mirrored = true;
      state.truncate_to = truncate_to;
      state.assignment.leader_epoch += 100;
    });
    cluster.world().RunFor(seconds(1));
  }

  Answer<void> Copy(int64_t offset, int32_t epoch, const std::string& value) {
    std::string batch = PartitionCluster::BatchOf(value).ToString();
    records::Stamp(batch.data(), Offset(offset), LeaderEpoch(epoch));
    Answer<void> appended;
    PartitionCluster::Node& leader = cluster.node(cluster.leader());
    leader.host.strand.Post(
        [&] { appended = leader.partition.AppendMirrored(Bytes::FromString(batch)); });
    cluster.world().RunFor(seconds(1));
    return appended;
  }

  void ExpectOnAll(const std::vector<std::string>& values, int64_t end) {
    for (const int id : {1, 2, 3}) {
      EXPECT_EQ(PartitionCluster::ValuesOf(Bytes::FromString(cluster.LogOf(id))), values) << id;
      EXPECT_EQ(cluster.node(id).partition.high_watermark(), Offset(end)) << id;
    }
  }

  PartitionCluster cluster;
};

TEST_F(Mirrored, ReplicatesCopiedBatchesWithTheirGapsAndEpochs) {
  ASSERT_TRUE(Copy(40, 3, "a"));
  ASSERT_TRUE(Copy(45, 7, "b"));
  EXPECT_FALSE(Copy(45, 7, "again"));
  ExpectOnAll({"a", "b"}, 46);
  EXPECT_EQ(cluster.node(2).partition.log()->epochs().EpochAt(Offset(40)), LeaderEpoch(3));
}

TEST_F(Mirrored, RefusesAProducer) {
  EXPECT_EQ(cluster.Appended(1, "own", -1).error().code, ErrorCode::kPolicyViolation);
  ExpectOnAll({}, 0);
}

TEST_F(Mirrored, TruncatesCommittedRecordsOnEveryReplicaAndWaitsForOneThatIsDown) {
  for (const int offset : {0, 1, 2}) ASSERT_TRUE(Copy(offset, 3, std::to_string(offset)));
  cluster.Kill(3);
  cluster.Fence(3);
  Order(Offset(1));
  EXPECT_EQ(cluster.node(1).partition.log()->end(), Offset(1));
  EXPECT_FALSE(cluster.node(1).partition.IsFollowedByAll());
  EXPECT_FALSE(Copy(1, 3, "early"));

  cluster.Start(3);
  cluster.Unfence(3);
  cluster.world().RunFor(seconds(5));
  EXPECT_TRUE(cluster.node(1).partition.IsFollowedByAll());
  Order(std::nullopt);
  ASSERT_TRUE(Copy(1, 3, "other"));
  ExpectOnAll({"0", "other"}, 2);
}

}  // namespace
}  // namespace weir::partition
