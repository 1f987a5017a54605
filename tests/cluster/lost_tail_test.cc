// SPDX-License-Identifier: Apache-2.0
// The last leader of a partition returns from a crash without its last batch, which is committed.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "common/metadata/features.h"
#include "common/metadata/records.h"
#include "controller/controller.h"
#include "controller/decide/draft.h"
#include "storage/broker/directories/high_watermarks.h"
#include "storage/storage_node.h"
#include "tests/checker/replicas.h"
#include "tests/cluster/cluster_fixture.h"
#include "tests/sim/file_tree.h"

namespace weir::cluster {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;
using testing::Contains;
using testing::Not;

// Unlike an upgrade, it can also lower the level.
struct SetMetadataLevel {
  static constexpr bool kIsOfFeature = true;
  int32_t level = 0;
};

decide::Decision Decide(const metadata::Image& tip, const SetMetadataLevel& command,
                        machine::Now /*now*/) {
  decide::Draft draft(tip);
  draft.Add(metadata::ToFeatureRecord(metadata::kMetadataFeature, command.level));
  return std::move(draft).Finish(decide::Decided());
}

class LostTail : public ClusterTest, public testing::WithParamInterface<uint64_t> {
 protected:
  LostTail() : ClusterTest(GetParam(), {}) {}

  void SetUp() override {
    ASSERT_TRUE(cluster_.Boot());
    ASSERT_TRUE(cluster_.CreateTopic("orders", 1, 3, {{"min.insync.replicas", "2"}}));
    const std::vector<metadata::Replica> replicas = RecordOf("orders").replicas;
    leader_ = replicas[0].node;
    eligible_ = replicas[1].node;
    third_ = replicas[2].node;
    Write();
  }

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
  // The leader's disk loses its last batch, and with `is_traceless` all that could show it.
  void LoseLastBatch(bool does_third_lag, bool is_traceless = true) {
    if (does_third_lag) Kill(third_);
    cluster_.world().RunFor(seconds(6));
    const sim::FileTree before = LeadersDisk().Copy();
    Write();
    if (!does_third_lag) Kill(third_);
    Kill(eligible_);
    Kill(leader_);
    // With its old marks, the directory would be taken for an older copy, and would not lead.
    Keep("marks", before);
    if (!is_traceless) Keep(broker::kHighWatermarksFile, before);
    LeadersDisk().PutBack(before);
  }
  void Keep(const std::string& path, const sim::FileTree& in) {
    sim::Content& content = in.Find(path)->content;
    content.Truncate(0);
    content.Write(0, LeadersDisk().Contents(path));
  }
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
  void ElectUncleanly() {
    admin::v1::ElectLeadersRequest request;
    request.add_names("topics/orders/partitions/0");
    request.set_election(admin::v1::ElectLeadersRequest::ELECTION_UNCLEAN);
    Call<admin::v1::ElectLeadersResponse>(cluster_.admin(), "Partitions/ElectLeaders", request);
    cluster_.world().RunFor(seconds(2));
  }
  void ExpectAllRecords() {
    Write();
    EXPECT_TRUE(Consume("orders") == written_);
  }
  void ExpectFullRecovery() {
    ASSERT_TRUE(cluster_.RunUntilHealthy(kPatience)) << cluster_.Ailments();
    ExpectAllRecords();
    EXPECT_THAT(checker::CompareReplicas(cluster_), testing::IsEmpty());
    EXPECT_THAT(Findings(), Not(Contains(testing::HasSubstr("records"))));
  }
  void ExpectWaitForEligibleReplica() {
    Start(third_, minutes(3));
    EXPECT_FALSE(LeaderServes());
    EXPECT_THAT(Findings(), Contains("leader_lacks_records"));
    Start(eligible_);
    ExpectFullRecovery();
  }

  NodeId leader_;
  NodeId eligible_;
  NodeId third_;
  Values written_;
  char next_letter_ = 'a';
};

TEST_P(LostTail, TheLeaderWaitsForAnEligibleReplicaWhichTakesOver) {
  LoseLastBatch(/*does_third_lag=*/true);
  Start(leader_);
  ExpectWaitForEligibleReplica();
}

TEST_P(LostTail, ACleanStopDoesNotMakeTheLeaderSure) {
  LoseLastBatch(/*does_third_lag=*/true);
  Start(leader_);
  ASSERT_TRUE(cluster_.Stop({NameOf(leader_)}));
  Start(leader_);
  ExpectWaitForEligibleReplica();
}

TEST_P(LostTail, NorDoesAStopBeforeTheLogIsOpened) {
  LoseLastBatch(/*does_third_lag=*/true);
  ASSERT_TRUE(cluster_.Stop(cluster_.controller_names()));
  Start(leader_);
  ASSERT_TRUE(cluster_.Stop({NameOf(leader_)}));
  for (const std::string& name : cluster_.controller_names()) cluster_.Restart(name);
  Start(leader_, seconds(20));
  ExpectWaitForEligibleReplica();
}

TEST_P(LostTail, AnEarlierCleanStopDoesNotHideACrash) {
  ASSERT_TRUE(cluster_.Stop({NameOf(leader_)}));
  Start(leader_);
  ASSERT_TRUE(cluster_.RunUntilHealthy(kPatience)) << cluster_.Ailments();
  Kill(third_);
  Kill(eligible_);
  Kill(leader_);
  Start(leader_);
  ExpectWaitForEligibleReplica();
}

TEST_P(LostTail, ALeaderThatHasStoppedCleanlyWaitsForNobody) {
  Kill(third_);
  Kill(eligible_);
  ASSERT_TRUE(cluster_.Stop({NameOf(leader_)}));
  Start(leader_);
  EXPECT_TRUE(LeaderServes());
}

TEST_P(LostTail, AnOrdinaryCrashOfAllNodesReportsAndDelaysNothing) {
  for (const NodeId node : {third_, eligible_, leader_}) Kill(node);
  for (const NodeId node : {third_, eligible_, leader_}) cluster_.Restart(NameOf(node));
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(4))) << cluster_.Ailments();
  ExpectFullRecovery();
}

TEST_P(LostTail, LoweringTheMinimumEndsTheWaitAndReportsMissingRecords) {
  LoseLastBatch(/*does_third_lag=*/true, /*is_traceless=*/false);
  Start(leader_);
  Start(third_);
  ASSERT_FALSE(LeaderServes());
  Configure("topics/orders", {{"min.insync.replicas", "1"}});
  written_.pop_back();
  ExpectAllRecords();
  cluster_.world().RunFor(seconds(2));
  EXPECT_THAT(Findings(), Contains("records_may_be_lost"));
}

TEST_P(LostTail, ALossBeforeTheUpgradeIsStoredWhenTheLevelIsRaised) {
  const auto set_level = [&](int32_t level) {
    cluster_.active()->machine().Submit(SetMetadataLevel{level}, {}, [](const auto&) {});
    cluster_.world().RunFor(seconds(2));
  };
  set_level(metadata::kSuspectedLossLevel - 1);
  LoseLastBatch(/*does_third_lag=*/true, /*is_traceless=*/false);
  Start(leader_);
  Start(third_);
  Configure("topics/orders", {{"min.insync.replicas", "1"}});
  cluster_.world().RunFor(seconds(5));
  ASSERT_THAT(Findings(), Contains("records_may_be_lost"));
  ASSERT_TRUE(RecordOf("orders").suspected_losses.empty());
  set_level(metadata::kSuspectedLossLevel);
  EXPECT_EQ(RecordOf("orders").suspected_losses.size(), 1U);
}

// The third replica has more than the second, and neither is eligible.
TEST_P(LostTail, AnUncleanLeaderGivesWayToALogThatContinuesItsOwn) {
  Configure("topics/orders", {{"min.insync.replicas", "1"}});
  for (const NodeId node : {eligible_, third_}) {
    ASSERT_TRUE(cluster_.Stop({NameOf(node)}));
    Write();
  }
  written_.pop_back();
  Kill(leader_);
  for (const NodeId node : {eligible_, third_}) Start(node);
  ElectUncleanly();
  ExpectAllRecords();
}

// The trim removes the stale replica's last epoch from the longer log.
TEST_P(LostTail, AnUncleanLeaderGivesWayToALogThatHasDeletedAllOfItsOwn) {
  Configure("topics/orders", {{"min.insync.replicas", "1"},
                              {"weir.durability", GetParam() % 2 == 0 ? "cache" : "flush"}});
  ASSERT_TRUE(cluster_.Stop({NameOf(leader_)}));
  for (int i = 0; i < 3; ++i) Write();
  const NodeId last = RecordOf("orders").leader;
  cluster_.node(NameOf(last))
      ->Find(FirstPartitionOf("orders"))
      ->DeleteRecords(Offset(2), seconds(5), [](const auto& done) { EXPECT_TRUE(done); });
  cluster_.world().RunFor(seconds(2));
  const NodeId longer = last == third_ ? eligible_ : third_;
  ASSERT_TRUE(cluster_.Stop({NameOf(longer)}));
  Kill(last);
  for (const NodeId node : {leader_, longer}) Start(node);
  ElectUncleanly();
  // With `cache`, the election waits for the replica that is down.
  cluster_.world().RunFor(seconds(10));
  EXPECT_EQ(RecordOf("orders").leader, longer);
  EXPECT_EQ(LeadersReplica().log()->end(), Offset(4));
}

TEST_P(LostTail, LoweringTheMinimumKeepsWhatARunningReplicaHas) {
  LoseLastBatch(/*does_third_lag=*/false, /*is_traceless=*/false);
  Start(leader_);
  Start(third_);
  Configure("topics/orders", {{"min.insync.replicas", "1"}});
  ExpectAllRecords();
  cluster_.world().RunFor(seconds(2));
  EXPECT_THAT(Findings(), Not(Contains("records_may_be_lost")));
}

TEST_P(LostTail, RaisingTheMinimumDoesNotEndTheWait) {
  LoseLastBatch(/*does_third_lag=*/true);
  Start(leader_);
  Start(third_);
  Configure("topics/orders", {{"min.insync.replicas", "3"}});
  cluster_.world().RunFor(minutes(1));
  EXPECT_FALSE(LeaderServes());
  Start(eligible_);
  ExpectAllRecords();
}

TEST_P(LostTail, ARunningReplicaTakesOverWithAMinimumOfOne) {
  Configure("topics/orders", {{"min.insync.replicas", "1"}});
  LoseLastBatch(/*does_third_lag=*/false);
  Start(third_);
  Start(leader_, Duration());
  ExpectAllRecords();
}

TEST_P(LostTail, TheLeaderOfACacheTopicComparesItsLogToo) {
  Configure("topics/orders", {{"weir.durability", "cache"}});
  LoseLastBatch(/*does_third_lag=*/true);
  for (const NodeId node : {leader_, third_, eligible_}) Start(node, seconds(20));
  ExpectFullRecovery();
}

TEST_P(LostTail, ALostJournalIsReportedThoughTheNodeRestartsBeforeItOpensItsLogs) {
  ASSERT_TRUE(cluster_.CreateTopic("alone", 1, 1, {}));
  const NodeId only = RecordOf("alone").leader;
  Send("alone", {"value"});
  cluster_.Kill(NameOf(only));
  ASSERT_TRUE(cluster_.Stop(cluster_.controller_names()));
  sim::SimDisk& disk = cluster_.world().process(NameOf(only)).disk();
  sim::FileTree files = disk.Copy();
  ASSERT_TRUE(files.Remove("journal"));
  if (GetParam() % 2 == 0) ASSERT_TRUE(files.Remove("journal.head"));
  disk.PutBack(files);
  Start(only);
  ASSERT_TRUE(cluster_.Stop({NameOf(only)}));
  for (const std::string& name : cluster_.controller_names()) cluster_.Restart(name);
  Start(only, seconds(20));
  EXPECT_THAT(Findings(), Contains("records_may_be_lost"));
  EXPECT_THAT(disk.Files(), Not(Contains("journal.lost")));
}

INSTANTIATE_TEST_SUITE_P(Seeds, LostTail, testing::Range<uint64_t>(1, 4));

}  // namespace
}  // namespace weir::cluster
