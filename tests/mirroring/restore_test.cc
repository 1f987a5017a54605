// SPDX-License-Identifier: Apache-2.0
// A cluster with a mirror is lost, and another is restored from its bucket.
#include <memory>
#include <string>

#include "common/records/batch_builder.h"
#include "proto/admin/coordinators.pb.h"
#include "proto/admin/restore.pb.h"
#include "storage/kafka/schema/consumer_group_heartbeat.h"
#include "tests/cluster/security_admin.h"
#include "tests/mirroring/mirror_fixture.h"
#include "tests/sim/sim_bucket.h"

namespace weir::mirroring {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;

class RestoredMirror : public MirrorTest {
 protected:
  RestoredMirror() { lost_.Configure("cluster", {{"weir.remote.loss.window.ms", "2000"}}); }

  // Only the copy of orders is tiered.
  void MirrorAndBackUp() {
    CreateMirror(lost_, SpecOf(east_));
    AwaitCopy(east_, lost_);
    lost_.Configure("topics/orders", {{"remote.storage.enable", "true"}});
    RunFor(seconds(8));
  }
  Region& LoseAndRestore() {
    cluster::Cluster& cluster = lost_.cluster();
    for (const Values& names : {cluster.node_names(), cluster.controller_names()}) {
      for (const std::string& name : names) cluster.Kill(name);
    }
    Region& restored = AddRegion("south", {}, bucket_);
    const auto response = restored.Call<v1::RestoreClusterResponse>("Restores/RestoreCluster",
                                                                    v1::RestoreClusterRequest());
    EXPECT_THAT(response.warnings(), testing::Contains(HasSubstr("weir mirror resume")));
    EXPECT_TRUE(cluster::SecurityAdmin(restored.cluster()).AwaitNodes());
    restored.Heal();
    return restored;
  }
  static void Resume(Region& region) {
    region.Call<v1::ResumeMirrorResponse>("Mirrors/ResumeMirror",
                                          Named<v1::ResumeMirrorRequest>(kMirror));
  }
  static void JoinAndLeave(Region& region, const std::string& group, const std::string& topic) {
    kafka::ConsumerGroupHeartbeatRequest join{
        .group_id = group, .member_id = topic, .rebalance_timeout_ms = 60'000};
    join.subscribed_topic_names = {{topic}};
    join.topic_partitions.emplace();
    const kafka::ConsumerGroupHeartbeatRequest leave{
        .group_id = group, .member_id = topic, .member_epoch = -1};
    for (const auto& request : {join, leave}) {
      EXPECT_TRUE(region
                      .Run(region.agent().Insist<kafka::ConsumerGroupHeartbeatApi>({.name = group},
                                                                                   request, 1))
                      .ok());
    }
  }
  bool Stops(Region& region, Cause cause) {
    return Eventually([&] {
      const v1::GetMirrorResponse described = Describe(region);
      return !described.partitions().empty() && described.partitions(0).problem().cause() == cause;
    });
  }

  const std::shared_ptr<sim::SimBucket> bucket_ = std::make_shared<sim::SimBucket>(1);
  Region& lost_ = AddRegion("north", {}, bucket_);
};

TEST_F(RestoredMirror, CopiesOnFromTheBucketAndCanBePromoted) {
  constexpr size_t kUploadedBytes = 1'000'000;
  east_.CreateTopic("untiered");
  east_.Write("untiered", Numbered("u", 5));
  east_.Trim("untiered", 2);
  east_.Write(kOrders, Values(10, std::string(kUploadedBytes / 20, 'a')));
  east_.Commit("billing", kOrders, {4});
  east_.Commit("billing", "untiered", {3});
  auto open = east_.Begin("open", kOrders, {"undecided"});
  east_.Write(kOrders, {"behind"});
  MirrorAndBackUp();
  Region& restored = LoseAndRestore();
  ASSERT_TRUE(east_.Run(open.Commit()));
  east_.Write(kOrders, {"later"});
  east_.Commit("billing", kOrders, {12});

  RunFor(seconds(2));
  EXPECT_EQ(Describe(restored).mirror().state(), v1::Mirror::STATE_PAUSED);
  EXPECT_EQ(restored.ReadLog(kOrders).high_watermark, 10);
  EXPECT_EQ(restored.Committed("billing", kOrders).offset, 4);
  EXPECT_FALSE(restored.Produce(kOrders, BatchOf({"early"}, restored.now())));

  const size_t bytes_before = east_.proxy().response_bytes();
  Resume(restored);
  AwaitCopy(east_, restored);
  EXPECT_LT(east_.proxy().response_bytes() - bytes_before, kUploadedBytes / 4);
  ExpectExactCopy(east_, restored);
  ExpectExactCopy(east_, restored, "untiered");
  EXPECT_TRUE(Eventually([&] {
    return restored.Committed("billing", kOrders).offset == 12 &&
           restored.Committed("billing", "untiered").offset == 3;
  }));
  east_.CreateTopic("new");
  east_.Write("new", {"n"});
  ExpectExactCopy(east_, restored, "new");

  Promote(restored);
  AwaitWritable(restored);
  restored.Write(kOrders, {"south"});
  const ValuesByOffset records = restored.Read(kOrders);
  EXPECT_THAT(ValuesOf({records.find(10), records.end()}),
              ElementsAre("undecided", "behind", "later", "south"));
}

// Both leave offsets without a record at the end of the log.
TEST_F(RestoredMirror, LeavesNoLagAfterARestoreOrAPromotion) {
  lost_.CreateTopic("own", 1, {{"remote.storage.enable", "true"}});
  lost_.Write("own", {"a", "b"});
  lost_.Commit("own-reader", "own", {2});
  const auto open = lost_.Begin("open", "own", {"aborted by the restore"});
  east_.Write(kOrders, {"a", "b"});
  east_.Commit("billing", kOrders, {2});
  MirrorAndBackUp();
  Region& restored = LoseAndRestore();
  Resume(restored);
  AwaitCopy(east_, restored);
  Promote(restored);
  AwaitWritable(restored);

  for (const auto& [group, topic] : Settings{{"own-reader", "own"}, {"billing", kOrders}}) {
    const auto position = [&] {
      const auto request = Named<v1::GetGroupRequest>("groups/" + group);
      return restored.Call<v1::Group>("Groups/GetGroup", request).positions().at(0);
    };
    EXPECT_GT(position().high_watermark(), 2) << topic;
    EXPECT_EQ(position().lag(), 0) << position().ShortDebugString();
    restored.Write(topic, {"c"});
    EXPECT_EQ(position().lag(), 1) << topic;
  }
}

TEST_F(RestoredMirror, KeepsTheLastSubscriptionOfAGroupThatNeverCommitted) {
  for (const std::string topic : {"earlier", "last"}) {
    lost_.CreateTopic(topic, 2, {{"remote.storage.enable", "true"}});
    lost_.Write(topic, {"a", "b"});
    JoinAndLeave(lost_, "crashed", topic);
  }
  auto one_partition = Named<v1::DeleteGroupOffsetsRequest>("groups/crashed");
  one_partition.set_topic("last");
  one_partition.add_partitions(1);
  EXPECT_FALSE(
      lost_.Call<v1::DeleteGroupOffsetsResponse>("Groups/DeleteGroupOffsets", one_partition)
          .ends_subscription());
  MirrorAndBackUp();
  Region& restored = LoseAndRestore();
  RunFor(seconds(2));
  const auto group =
      restored.Call<v1::Group>("Groups/GetGroup", Named<v1::GetGroupRequest>("groups/crashed"));
  ASSERT_EQ(group.positions_size(), 2);
  EXPECT_EQ(group.positions(0).topic(), "last");
  EXPECT_EQ(group.positions(0).lag(), 2);
}

TEST_F(RestoredMirror, StopsIfTheSourceHasDeletedWhatFollows) {
  east_.Write(kOrders, Numbered("a", 3));
  MirrorAndBackUp();
  Region& restored = LoseAndRestore();
  east_.Write(kOrders, Numbered("b", 3));
  east_.Trim(kOrders, 5);
  Resume(restored);
  EXPECT_TRUE(Stops(restored, v1::MirrorProblem::CAUSE_EXPIRED));

  auto update = Named<v1::UpdateMirrorRequest>(kMirror);
  *update.mutable_spec() = SpecOf(east_);
  update.mutable_spec()->set_skip_expired(true);
  restored.Call<v1::UpdateMirrorResponse>("Mirrors/UpdateMirror", update);
  AwaitCopy(east_, restored);
  EXPECT_THAT(ValuesOf(restored.Read(kOrders)), ElementsAre("a0", "a1", "a2", "b2"));
  EXPECT_EQ(Describe(restored).partitions(0).skipped_offsets(), 2);
}

TEST_F(RestoredMirror, StopsIfTheSourceHasReplacedRecordsThatAreInTheBucket) {
  east_.Write(kOrders, {"shared"});
  const std::string survivor = east_.FollowerOf(kOrders);
  east_.cluster().Kill(survivor);
  RunFor(seconds(10));
  east_.Write(kOrders, {"lost"});
  MirrorAndBackUp();
  Region& restored = LoseAndRestore();
  east_.ElectUncleanly(kOrders, survivor);
  east_.Write(kOrders, Numbered("other", 3));
  Resume(restored);
  EXPECT_TRUE(Stops(restored, v1::MirrorProblem::CAUSE_DIVERGED));
  EXPECT_THAT(ValuesOf(restored.Read(kOrders)), ElementsAre("shared", "lost"));
  const auto refused = FailBack(restored, 100);
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("in the bucket"));
}

TEST_F(RestoredMirror, FailsOverWithoutItsSourceAndForgetsTheCopiedProducers) {
  const auto first_batch = [&](const std::string& value) {
    records::BatchBuilder batch;
    batch.SetProducer(ProducerId(7), ProducerEpoch(0), 0);
    batch.Add(east_.now(), value, value);
    return batch.Build();
  };
  ASSERT_TRUE(east_.Produce(kOrders, first_batch("east")));
  MirrorAndBackUp();
  east_.proxy().Cut();
  Region& restored = LoseAndRestore();
  FailOver(restored);
  AwaitWritable(restored);
  EXPECT_EQ(Describe(restored).partitions(0).copied_end_offset(), 1);
  ASSERT_TRUE(restored.Produce(kOrders, first_batch("south")));
  EXPECT_THAT(ValuesOf(restored.Read(kOrders)), ElementsAre("east", "south"));
}

// A redrive or a consumer finds out by the epoch that an unclean election has reused its offset.
TEST_F(RestoredMirror, KeepsTheLeaderEpochThatALocalGroupHasCommitted) {
  east_.Write(kOrders, Numbered("a", 5));
  MirrorAndBackUp();
  lost_.Commit("local", kOrders, {.offset = 3, .leader_epoch = 7});
  RunFor(seconds(4));
  EXPECT_EQ(LoseAndRestore().Committed("local", kOrders).leader_epoch, 7);
}

}  // namespace
}  // namespace weir::mirroring
