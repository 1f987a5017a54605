// SPDX-License-Identifier: Apache-2.0
// The last leader of a partition returns from a crash without its last batch, which is committed.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "common/records/batch.h"
#include "storage/broker/directories/high_watermarks.h"
#include "storage/log/corrupt_tail_marker.h"
#include "storage/storage_node.h"
#include "tests/checker/replicas.h"
#include "tests/cluster/cluster_fixture.h"

namespace weir::cluster {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;
using testing::Contains;
using testing::Not;

class LostTail : public ClusterTest, public testing::WithParamInterface<uint64_t> {
 protected:
  // Recovery truncates the last batch in both cases, but only a corrupt magic rules out a crash.
  static constexpr size_t kOffsetByte = 7;
  static constexpr size_t kMagicByte = records::kStampedBytes;

  LostTail() : ClusterTest(GetParam(), {}) {}

  void SetUp() override {
    ASSERT_TRUE(cluster_.Boot());
    ASSERT_TRUE(cluster_.CreateTopic("orders", 1, 3, {{"min.insync.replicas", "2"}}));
    const std::vector<metadata::Replica> replicas = RecordOf("orders").replicas;
    leader_ = replicas[0].node;
    eligible_ = replicas[1].node;
    third_ = replicas[2].node;
    Write();
    Write();
  }

  // The batch is too large for the journal.
  void Write() {
    written_.emplace_back(150'000, next_letter_++);
    Send("orders", {written_.back()});
  }
  void Kill(NodeId node) {
    cluster_.world().RunFor(seconds(6));
    cluster_.Kill(NameOf(node));
    ASSERT_TRUE(
        cluster_.world().RunUntil([&] { return !RecordOf("orders").IsInSync(node); }, kPatience));
  }
  void Start(NodeId node, Duration run_for = seconds(5)) {
    cluster_.Restart(NameOf(node));
    cluster_.world().RunFor(run_for);
  }
  void KillAll(bool does_third_lag) {
    Kill(third_);
    if (does_third_lag) Write();
    Kill(eligible_);
    Kill(leader_);
  }

  std::string LeadersSegment() {
    for (const std::string& file : LeadersDisk().Files()) {
      if (file.ends_with(".log")) return file;
    }
    return "";
  }
  void CorruptLastBatch(size_t byte) {
    const size_t size = LeadersDisk().Contents(LeadersSegment()).size();
    LeadersDisk().CorruptByte(LeadersSegment(), size - (size / written_.size()) + byte);
  }
  void DeleteFirstBatchAndLoseLast(size_t corrupt_byte) {
    Kill(third_);
    Kill(eligible_);
    bool is_deleted = false;
    LeadersReplica().DeleteRecords(Offset(1), kPatience,
                                   [&](const auto& answer) { is_deleted = answer.has_value(); });
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return is_deleted; }, kPatience));
    Kill(leader_);
    CorruptLastBatch(corrupt_byte);
    written_.erase(written_.begin());
  }
  // As if the node had crashed right after the acknowledgement.
  void LoseSavedHighWatermark() { LeadersDisk().CorruptByte(broker::kHighWatermarksFile, 0); }
  sim::SimDisk& LeadersDisk() { return cluster_.world().process(NameOf(leader_)).disk(); }

  partition::Partition& LeadersReplica() {
    return *cluster_.node(NameOf(leader_))->Find(FirstPartitionOf("orders"));
  }
  bool LeaderServes() { return LeadersReplica().leads(); }
  Values Findings() {
    const auto health = Call<admin::v1::GetHealthResponse>(cluster_.admin(), "Cluster/GetHealth",
                                                           admin::v1::GetHealthRequest());
    Values reasons;
    for (const auto& finding : health.findings()) reasons.push_back(finding.reason());
    return reasons;
  }
  void ExpectAllRecords() {
    Write();
    EXPECT_TRUE(Consume("orders") == written_);
  }
  void ExpectWaitForEligibleReplica() {
    Start(leader_, seconds(2));
    cluster_.Kill(NameOf(leader_));
    Start(leader_, seconds(10));
    cluster_.Kill(NameOf(leader_));
    Start(leader_);
    Start(third_, minutes(3));
    EXPECT_FALSE(LeaderServes());
    EXPECT_THAT(Findings(), Contains("leader_lacks_records"));
    Start(eligible_);
    ASSERT_TRUE(cluster_.RunUntilHealthy(kPatience)) << cluster_.Ailments();
    ExpectAllRecords();
    EXPECT_THAT(checker::CompareReplicas(cluster_), testing::IsEmpty());
    EXPECT_THAT(Findings(), Not(Contains(testing::HasSubstr("records"))));
    EXPECT_THAT(LeadersDisk().Files(), Not(Contains(testing::EndsWith(log::kCorruptTailName))));
  }

  NodeId leader_;
  NodeId eligible_;
  NodeId third_;
  Values written_;
  char next_letter_ = 'a';
};

TEST_P(LostTail, AnEligibleReplicaWithTheBatchTakesOver) {
  KillAll(/*does_third_lag=*/true);
  CorruptLastBatch(kOffsetByte);
  LoseSavedHighWatermark();
  // After another restart, nothing at all shows that the log was truncated.
  Start(leader_);
  ASSERT_TRUE(cluster_.Stop({NameOf(leader_)}));
  Start(leader_);
  Start(eligible_);
  ExpectAllRecords();
}

TEST_P(LostTail, AnotherReplicaWithTheBatchTakesOver) {
  KillAll(/*does_third_lag=*/false);
  CorruptLastBatch(kOffsetByte);
  LoseSavedHighWatermark();
  Start(leader_);
  Start(third_);
  ExpectAllRecords();
}

TEST_P(LostTail, ACorruptBatchMakesTheLeaderWait) {
  KillAll(/*does_third_lag=*/true);
  CorruptLastBatch(kMagicByte);
  LoseSavedHighWatermark();
  ExpectWaitForEligibleReplica();
}

TEST_P(LostTail, ASavedHighWatermarkBeyondTheLogMakesTheLeaderWait) {
  KillAll(/*does_third_lag=*/true);
  CorruptLastBatch(kOffsetByte);
  ExpectWaitForEligibleReplica();
}

TEST_P(LostTail, LoweringTheMinimumEndsTheWait) {
  KillAll(/*does_third_lag=*/true);
  CorruptLastBatch(kMagicByte);
  Start(leader_);
  Start(third_);
  ASSERT_FALSE(LeaderServes());
  Configure("topics/orders", {{"min.insync.replicas", "1"}});
  written_.pop_back();
  ExpectAllRecords();
  cluster_.world().RunFor(seconds(2));
  EXPECT_THAT(Findings(), Contains("records_may_be_lost"));
}

TEST_P(LostTail, LoweringTheMinimumKeepsWhatARunningReplicaHas) {
  KillAll(/*does_third_lag=*/false);
  CorruptLastBatch(kMagicByte);
  Start(leader_);
  Start(third_);
  Configure("topics/orders", {{"min.insync.replicas", "1"}});
  ExpectAllRecords();
  cluster_.world().RunFor(seconds(2));
  EXPECT_THAT(Findings(), Contains("records_may_be_lost"));
}

TEST_P(LostTail, RaisingTheMinimumDoesNotEndTheWait) {
  KillAll(/*does_third_lag=*/true);
  CorruptLastBatch(kMagicByte);
  Start(leader_);
  Start(third_);
  Configure("topics/orders", {{"min.insync.replicas", "3"}});
  EXPECT_FALSE(LeaderServes());
  Start(eligible_);
  ExpectAllRecords();
}

TEST_P(LostTail, ARunningReplicaTakesOverWithAMinimumOfOne) {
  Configure("topics/orders", {{"min.insync.replicas", "1"}});
  // The lost batch is the only one of its leader epoch.
  Kill(leader_);
  Start(leader_);
  Write();
  std::swap(leader_, eligible_);
  ASSERT_EQ(RecordOf("orders").leader, leader_);
  KillAll(/*does_third_lag=*/false);
  CorruptLastBatch(kMagicByte);
  Start(third_);
  Start(leader_, Duration());
  ExpectAllRecords();
}

TEST_P(LostTail, TheSuccessorKeepsDeletedRecordsDeleted) {
  DeleteFirstBatchAndLoseLast(kMagicByte);
  Start(leader_);
  Start(eligible_);
  ExpectAllRecords();
}

TEST_P(LostTail, TheLeaderResignsOnlyOnceItsSuccessorHasItsLogStartOffset) {
  DeleteFirstBatchAndLoseLast(kOffsetByte);
  LoseSavedHighWatermark();
  Start(leader_);
  cluster_.Restart(NameOf(eligible_));
  ASSERT_TRUE(cluster_.world().RunUntil([&] { return !LeaderServes(); }, kPatience));
  cluster_.world().process(NameOf(eligible_)).Pause();
  cluster_.world().RunFor(seconds(1));
  EXPECT_EQ(RecordOf("orders").leader, leader_);
  cluster_.Kill(NameOf(eligible_));
  cluster_.world().RunFor(seconds(12));
  Start(third_);
  EXPECT_FALSE(LeaderServes());
  EXPECT_THAT(Findings(), Contains("leader_lacks_records"));
  Start(eligible_);
  ExpectAllRecords();
}

TEST_P(LostTail, ACorruptBatchBehindAJournaledOneMakesTheLeaderWait) {
  Kill(third_);
  const std::string segment = LeadersSegment();
  const size_t small_at = LeadersDisk().Contents(segment).size();
  written_.emplace_back("small");
  Send("orders", {written_.back()});
  const size_t large_at = LeadersDisk().Contents(segment).size();
  Write();
  cluster_.Kill(NameOf(eligible_));
  ASSERT_TRUE(
      cluster_.world().RunUntil([&] { return RecordOf("orders").isr.size() == 1; }, kPatience));
  cluster_.Kill(NameOf(leader_));
  for (const size_t at : {small_at, large_at}) LeadersDisk().CorruptByte(segment, at + kMagicByte);
  LoseSavedHighWatermark();
  ExpectWaitForEligibleReplica();
}

TEST_P(LostTail, CorruptionThatBeginsBeforeTheJournalMakesTheLeaderWait) {
  Kill(third_);
  const std::string segment = LeadersSegment();
  const size_t begin = LeadersDisk().Contents(segment).size();
  Write();
  written_.emplace_back("small");
  Send("orders", {written_.back()});
  const size_t end = LeadersDisk().Contents(segment).size() + records::kHeaderBytes;
  Write();
  Kill(eligible_);
  Kill(leader_);
  for (size_t at = begin; at < end; ++at) LeadersDisk().CorruptByte(segment, at);
  LoseSavedHighWatermark();
  Start(leader_);
  EXPECT_FALSE(LeaderServes());
  Start(eligible_);
  ExpectAllRecords();
}

TEST_P(LostTail, WhatLooksTornDelaysNothing) {
  KillAll(/*does_third_lag=*/true);
  CorruptLastBatch(kOffsetByte);
  LoseSavedHighWatermark();
  Start(leader_);
  EXPECT_TRUE(LeaderServes());
}

INSTANTIATE_TEST_SUITE_P(Seeds, LostTail, testing::Range<uint64_t>(1, 4));

}  // namespace
}  // namespace weir::cluster
