// SPDX-License-Identifier: Apache-2.0
// The local side of a tiered partition, with real uploads, commits and remote reads.
#include <chrono>
#include <string>

#include "storage/kafka/schema/alter_partition_reassignments.h"
#include "storage/kafka/schema/delete_records.h"
#include "tests/tiering/replicas/cluster_fixture.h"

namespace weir::kafka {
namespace {

class TieredReplicasTest : public ReplicasTest {
 protected:
  // All but the active segment is uploaded when this returns.
  void ProduceAndUpload(size_t count) {
    Produce(count, 4000);
    ASSERT_TRUE(RunUntil([&] { return Leader()->log()->end() - RemoteEnd() <= 5; }));
  }
  void SetBucket(sim::BucketFaults::State state) { bucket_->faults().state = state; }
};

TEST_F(TieredReplicasTest, LocalRetentionWaitsForTheBucket) {
  Settings settings = Tiered();
  settings["local.retention.bytes"] = "1";
  Create(3, settings);
  ProduceAndUpload(20);
  SetBucket(sim::BucketFaults::State::kDown);
  Produce(20, 4000);
  cluster_.world().RunFor(std::chrono::seconds(30));
  for (const std::string& node : cluster_.node_names()) {
    EXPECT_GT(ReplicaOn(node)->log()->start(), Offset(0));
    EXPECT_LE(ReplicaOn(node)->log()->start(), RemoteEnd());
  }
  SetBucket(sim::BucketFaults::State::kUp);
  EXPECT_TRUE(RunUntil([&] { return Leader()->log()->start() >= Offset(35); }));
  ExpectAcknowledgedRecords();
}

TEST_F(TieredReplicasTest, RecordsAreDeletedWhileTheBucketIsDown) {
  Create(3, Tiered());
  ProduceAndUpload(20);
  SetBucket(sim::BucketFaults::State::kDown);
  Produce(20, 4000);
  for (const int64_t start : {7, 30}) {
    const auto answer = Ask<DeleteRecordsApi>(
        LeaderOf("events", 0),
        {.topics = {{.name = "events", .partitions = {{.offset = start}}}}, .timeout_ms = 10'000});
    EXPECT_EQ(answer.response.topics.at(0).partitions.at(0).low_watermark, start);
    EXPECT_EQ(image().remote_logs.Find(id_)->start, Offset(start));
  }
  const std::string leader = LeaderOf("events", 0);
  cluster_.PowerLoss(leader);
  SetBucket(sim::BucketFaults::State::kUp);
  cluster_.Restart(leader);
  cluster_.world().RunFor(std::chrono::seconds(1));
  AwaitHealth();
  ProduceAndUpload(10);
  EXPECT_EQ(Leader()->log_start(), Offset(30));
  ExpectAcknowledgedRecords(Offset(30));
}

TEST_F(TieredReplicasTest, AReassignmentCopiesOnlyWhatIsNotUploaded) {
  Create(1, Tiered());
  ProduceAndUpload(50);
  const int32_t other = Record().leader.value() % 3 + 1;
  Ask<AlterPartitionReassignmentsApi>(
      "node-1", {.topics = {{.name = "events", .partitions = {{.replicas = std::vector{other}}}}}});
  ASSERT_TRUE(RunUntil([&] { return Record().leader == NodeId(other) && !Record().is_moving(); }));
  ExpectAcknowledgedRecords();
  EXPECT_LE(Leader()->log()->bytes(), 25'000U);
}

TEST_F(TieredReplicasTest, AnUncleanLeaderWithAnEmptyLogServesWhatIsUploaded) {
  Settings settings = Tiered();
  settings["min.insync.replicas"] = "1";
  settings["unclean.leader.election.enable"] = "true";
  Create(2, settings);
  const std::string leader = LeaderOf("events", 0);
  const std::string follower = NameOf(Record().replicas.back().node);
  cluster_.Kill(follower);
  ASSERT_TRUE(RunUntil([&] { return Record().isr.size() == 1; }));
  ProduceAndUpload(30);
  cluster_.Kill(leader);
  cluster_.Restart(follower);
  ASSERT_TRUE(RunUntil([&] { return Leader() != nullptr; }));
  EXPECT_EQ(Leader()->high_watermark(), RemoteEnd());
  acknowledged_.erase(acknowledged_.lower_bound(RemoteEnd()), acknowledged_.end());
  Produce(10, 4000);
  cluster_.Restart(leader);
  AwaitHealth();
  ExpectAcknowledgedRecords();
}

TEST_F(TieredReplicasTest, AFullDiskGivesUpOnlyWhatIsUploaded) {
  Create(1, Tiered());
  ProduceAndUpload(50);
  SetBucket(sim::BucketFaults::State::kDown);
  Produce(20, 4000);
  sim::Process& node = cluster_.world().process(LeaderOf("events", 0));
  for (const size_t disk : {0U, 1U}) {
    node.disk(disk).faults().capacity = node.disk(disk).TotalSize() + 10'000;
  }
  EXPECT_TRUE(RunUntil([&] { return Leader()->log()->start() >= Offset(45); }));
  cluster_.world().RunFor(std::chrono::seconds(20));
  EXPECT_LE(Leader()->log()->start(), RemoteEnd());
  SetBucket(sim::BucketFaults::State::kUp);
  ExpectAcknowledgedRecords();
}

}  // namespace
}  // namespace weir::kafka
