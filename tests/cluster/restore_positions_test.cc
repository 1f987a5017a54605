// SPDX-License-Identifier: Apache-2.0
// No restored consumer skips input whose output the restore lacks, unless the preview says so.
#include <algorithm>

#include "proto/admin/queues.pb.h"
#include "proto/admin/routes.pb.h"
#include "tests/cluster/restore_fixture.h"

namespace weir::cluster {
namespace {

using admin::v1::RestoreClusterRequest;
using testing::Contains;
using testing::IsEmpty;

// The group billing turns orders into invoices, and commits without a transaction.
class RestoredPositions : public Restore {
 protected:
  void SetUp() override {
    Restore::SetUp();
    ASSERT_TRUE(old_->cluster.CreateTopic("invoices", 1, 1, {{"remote.storage.enable", "true"}}));
    old_->Produce("orders", Numbers(10, 100));
    Process(0, 4);
    old_->PassLossWindow();
  }

  void Process(int from, int to) {
    old_->Produce("invoices", Numbers(from, to));
    old_->Seek("billing", "orders", to);
  }
  static int PositionIn(Site& site) {
    return std::stoi(site.PositionOf("billing").substr(std::string("classic ").size()));
  }
  static RestoreClusterRequest Rewinding(const std::string& group) {
    RestoreClusterRequest request;
    request.add_rewind_groups(group);
    return request;
  }
};

TEST_F(RestoredPositions, AreNotAheadOfTheirOutput) {
  for (int end = 5; end < 17 && !HasFailure(); ++end) {
    Process(end - 1, end);
    old_->cluster.world().RunFor(std::chrono::milliseconds(700));
    Site site(2, CopyOfBucket(), 1);
    EXPECT_THAT(site.Restore().rewinds(), IsEmpty());
    EXPECT_GE(std::ssize(site.Read("invoices")), PositionIn(site));
  }
}

TEST_F(RestoredPositions, AreSaidToStayAheadOfAnOutputThatWasNotTiered) {
  old_->Configure({{"remote.storage.enable", "false"}}, "configs/topics/invoices");
  old_->cluster.world().RunFor(seconds(20));
  const auto preview = Site(2, CopyOfBucket(), 1).Restore(/*validate_only=*/true);
  EXPECT_THAT(preview.warnings(), testing::Contains(testing::HasSubstr("weir group seek")));
}

TEST_F(RestoredPositions, AreNotBelowTheLogStart) {
  // The input has records to upload at each restore point, and that takes a while.
  bucket_->faults().latency_min = bucket_->faults().latency_max = std::chrono::milliseconds(200);
  for (int end = 5; end < 60 && !HasFailure(); ++end) {
    old_->Produce("orders", {"more"});
    Process(end - 1, end);
    old_->Trim("orders", end);
    old_->cluster.world().RunFor(std::chrono::milliseconds(100));
    if (end % 10 != 9) continue;
    Site site(2, CopyOfBucket(), 1);
    const int64_t start = site.Restore().topics(1).partitions(0).start_offset();
    EXPECT_LE(start, PositionIn(site));
  }
}

TEST_F(RestoredPositions, CanMoveBackToWhereAShortTopicWasComplete) {
  old_->Configure({{"remote.log.copy.disable", "true"}}, "configs/topics/invoices");
  old_->Seek("idle", "orders", 0);
  for (int end = 20; end <= 60; end += 20) {
    Process(std::max(4, end - 20), end);
    old_->PassLossWindow();
  }
  Site stays(2, CopyOfBucket(), 1);
  const RestoreClusterResponse preview = stays.Restore();
  EXPECT_EQ(preview.topics(0).partitions(0).missing_count(), 56);
  ASSERT_EQ(preview.rewinds_size(), 1);
  EXPECT_EQ(preview.rewinds(0).group(), "billing");
  EXPECT_EQ(preview.rewinds(0).offset_count(), 56);
  EXPECT_EQ(PositionIn(stays), 60);

  Site moves(3, CopyOfBucket(), 1);
  EXPECT_THAT(moves.WhyNotRestored(Rewinding("biling")), HasSubstr("has no group"));
  EXPECT_TRUE(moves.Restore(/*validate_only=*/false, Rewinding("billing")).rewinds(0).requested());
  EXPECT_EQ(PositionIn(moves), 4);
}

TEST_F(RestoredPositions, MoveBackAsFarAsAGroupHasGoneBackMeanwhile) {
  old_->Configure({{"remote.log.copy.disable", "true"}}, "configs/topics/invoices");
  for (const int end : {20, 2, 40}) {
    Process(0, end);
    old_->PassLossWindow();
  }
  Site site(2, CopyOfBucket(), 1);
  site.Restore(/*validate_only=*/false, Rewinding("billing"));
  EXPECT_EQ(PositionIn(site), 2);
}

TEST_F(RestoredPositions, OfARouteDoNotCarryOverToARecreatedSource) {
  auto route = Named<admin::v1::CreateRouteRequest>("routes/copies");
  route.set_source("orders");
  route.set_from_beginning(true);
  route.add_rules()->set_pattern("{}");
  route.mutable_rules(0)->set_target("invoices");
  ASSERT_TRUE(old_->changes.Change("Routes/CreateRoute", route));
  old_->cluster.world().RunFor(seconds(15));
  old_->Configure({{"remote.log.copy.disable", "true"}}, "configs/topics/invoices");
  old_->Produce("invoices", {"short"});
  old_->DeleteTopic("orders");
  ASSERT_TRUE(old_->cluster.CreateTopic("orders", 1, 3, {{"remote.storage.enable", "true"}}));
  old_->Produce("orders", Numbers(200, 350));
  old_->PassLossWindow();
  Site site(2, CopyOfBucket(), 1);
  site.Restore();
  site.cluster.world().RunFor(seconds(10));
  EXPECT_THAT(site.Read("invoices"), testing::IsSupersetOf(Numbers(200, 350)));
}

TEST_F(RestoredPositions, MoveBackOnRequestAlthoughNoTieredTopicIsShort) {
  old_->PassLossWindow();
  Site site(2, CopyOfBucket(), 1);
  site.Restore(/*validate_only=*/false, Rewinding("billing"));
  EXPECT_EQ(PositionIn(site), 0);
}

TEST_F(RestoredPositions, CountWhatATopicLacksWhoseTieringIsBeingTurnedOff) {
  // The download waits for this replica.
  old_->cluster.Kill(old_->LeaderOf("invoices") == "node-3" ? "node-2" : "node-3");
  old_->cluster.world().RunFor(seconds(10));
  old_->Configure({{"remote.storage.enable", "false"}}, "configs/topics/orders");
  old_->cluster.world().RunFor(seconds(1));
  old_->Produce("orders", Numbers(100, 130));
  old_->PassLossWindow();
  const auto preview = Site(2, CopyOfBucket(), 1).Restore(/*validate_only=*/true);
  EXPECT_EQ(preview.topics(1).partitions(0).missing_count(), 30);
}

TEST_F(RestoredPositions, AreBackedUpWhileOnePartitionHasNoLeader) {
  old_->cluster.Kill(old_->LeaderOf("invoices"));
  old_->cluster.world().RunFor(seconds(10));
  old_->Produce("orders", Numbers(100, 110));
  old_->Seek("billing", "orders", 7);
  old_->cluster.world().RunFor(seconds(20));

  Site site(2, CopyOfBucket(), 1);
  const RestoreClusterResponse restored = site.Restore();
  EXPECT_TRUE(restored.topics(0).partitions(0).unavailable());
  ASSERT_EQ(restored.rewinds_size(), 1);
  EXPECT_EQ(restored.rewinds(0).offset_count(), 3);
  EXPECT_EQ(site.Read("orders"), Numbers(0, 110));
  EXPECT_EQ(site.Read("invoices"), Numbers(0, 4));
}

TEST_F(RestoredPositions, OfAnUnavailableCoordinatorDoNotStopTheBackups) {
  admin::v1::ReassignPartitionsRequest move;
  for (const std::string partition : {"0", "1"}) {
    auto* each = move.add_moves();
    each->set_name("topics/__consumer_offsets/partitions/" + partition);
    each->add_replicas(3);
  }
  old_->Configure({{"offsets.topic.replication.factor", "1"}});
  ASSERT_TRUE(old_->changes.Change("Partitions/ReassignPartitions", move));
  old_->PassLossWindow();
  old_->cluster.Kill("node-3");
  old_->cluster.world().RunFor(seconds(10));
  // The offsets then have to come from the one before it.
  const auto listed = old_->Call<admin::v1::GetBackupsResponse>("Restores/GetBackups",
                                                                admin::v1::GetBackupsRequest());
  bucket_->Corrupt(bucket_->KeysContaining("/backups/" + listed.backups().rbegin()->id()).at(0),
                   20);
  old_->Produce("orders", Numbers(100, 110));
  old_->cluster.world().RunFor(seconds(30));

  Site site(2, CopyOfBucket(), 1);
  EXPECT_THAT(site.Restore().warnings(), Contains(HasSubstr("__consumer_offsets were unavail")));
  EXPECT_EQ(site.Read("orders"), Numbers(0, 110));
  EXPECT_EQ(PositionIn(site), 4);
}

TEST_F(RestoredPositions, OfARouteRepeatNoCopy) {
  ASSERT_TRUE(old_->cluster.CreateTopic("copies", 1, 3, {{"remote.storage.enable", "true"}}));
  auto route = Named<admin::v1::CreateRouteRequest>("routes/copies");
  route.set_source("orders");
  route.set_from_beginning(true);
  route.add_rules()->set_pattern("{}");
  route.mutable_rules(0)->set_target("copies");
  ASSERT_TRUE(old_->changes.Change("Routes/CreateRoute", route));
  const auto keep_producing = [](Site& site) {
    const auto first = static_cast<int>(site.Read("orders").size());
    for (int next = first; next < first + 100; ++next) {
      site.Produce("orders", Numbers(next, next + 1));
      site.cluster.world().RunFor(std::chrono::milliseconds(50));
    }
  };
  keep_producing(*old_);
  LoseOldCluster();
  for (const int generation : {2, 3}) {
    Site site(generation, bucket_);
    site.Restore();
    site.cluster.world().RunFor(seconds(3));
    ASSERT_EQ(site.Read("copies"), site.Read("orders"));
    keep_producing(site);
  }
}

TEST_F(RestoredPositions, OfAQueueHaveWhatItFinishedAfterAnUnfinishedRecord) {
  old_->Configure({{"share.auto.offset.reset", "earliest"}}, "configs/groups/workers");
  auto receive = Named<admin::v1::ReceiveRecordsRequest>("queues/workers");
  receive.set_topic("orders");
  receive.set_max_records(100);
  receive.set_wait_ms(2000);
  using Received = admin::v1::ReceiveRecordsResponse;
  const auto all = old_->Call<Received>("Queues/ReceiveRecords", receive);
  ASSERT_EQ(all.records_size(), 100);
  auto acknowledge = Named<admin::v1::AcknowledgeRecordsRequest>("queues/workers");
  acknowledge.set_topic("orders");
  for (const admin::v1::ReceivedRecord& each : all.records()) {
    *(each.value() == "3" ? acknowledge.add_release() : acknowledge.add_accept()) = each.receipt();
  }
  old_->Call<admin::v1::AcknowledgeRecordsResponse>("Queues/AcknowledgeRecords", acknowledge);
  old_->PassLossWindow();

  Site site(2, CopyOfBucket());
  site.Restore();
  const auto again = site.Call<Received>("Queues/ReceiveRecords", receive);
  ASSERT_EQ(again.records_size(), 1);
  EXPECT_EQ(again.records(0).value(), "3");
  EXPECT_EQ(again.records(0).delivery_count(), 2);
}

TEST_F(RestoredPositions, OfAQueueComeWithItsDeadLetters) {
  old_->Configure({{"errors.deadletterqueue.auto.create.topics.enable", "true"}});
  old_->Configure({{"share.auto.offset.reset", "earliest"},
                   {"errors.deadletterqueue.topic.name", "dlq.workers"}},
                  "configs/groups/workers");
  auto receive = Named<admin::v1::ReceiveRecordsRequest>("queues/workers");
  receive.set_topic("orders");
  receive.set_max_records(1);
  receive.set_wait_ms(2000);
  const auto got = old_->Call<admin::v1::ReceiveRecordsResponse>("Queues/ReceiveRecords", receive);
  ASSERT_EQ(got.records_size(), 1);
  auto acknowledge = Named<admin::v1::AcknowledgeRecordsRequest>("queues/workers");
  acknowledge.set_topic("orders");
  acknowledge.add_reject(got.records(0).receipt());
  old_->Call<admin::v1::AcknowledgeRecordsResponse>("Queues/AcknowledgeRecords", acknowledge);
  old_->cluster.world().RunFor(seconds(15));

  Site site(2, CopyOfBucket());
  site.Restore();
  EXPECT_EQ(site.Read("dlq.workers"), Numbers(0, 1));
}

TEST_F(RestoredPositions, OfAQueueBeginAtTheStartOfATopicThatIsCreatedAgain) {
  auto receive = Named<admin::v1::ReceiveRecordsRequest>("queues/workers");
  receive.set_topic("invoices");
  receive.set_max_records(100);
  receive.set_wait_ms(2000);
  using Received = admin::v1::ReceiveRecordsResponse;
  old_->Call<Received>("Queues/ReceiveRecords", receive);
  old_->Call<admin::v1::DeleteTopicResponse>(
      "Topics/DeleteTopic", Named<admin::v1::DeleteTopicRequest>("topics/invoices"));
  old_->PassLossWindow();

  Site site(2, CopyOfBucket());
  site.Restore();
  ASSERT_TRUE(site.cluster.CreateTopic("invoices", 1, 1, {}));
  site.Produce("invoices", Numbers(0, 5));
  EXPECT_EQ(site.Call<Received>("Queues/ReceiveRecords", receive).records_size(), 5);
}

}  // namespace
}  // namespace weir::cluster
