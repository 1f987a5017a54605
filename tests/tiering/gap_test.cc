// SPDX-License-Identifier: Apache-2.0
// Records that are in the bucket, but in neither the remote log nor a replica.
#include <algorithm>
#include <chrono>
#include <functional>
#include <iterator>
#include <string>

#include "common/records/batch_builder.h"
#include "proto/admin/tiering.pb.h"
#include "tests/cluster/quorum_recovery.h"
#include "tests/tiering/tiering_fixture.h"

namespace weir::tier {
namespace {

class GapTest : public TieringTest {
 protected:
  // The remote log ends at 14, and the disk begins at 28.
  void OpenGap(bool leaves_objects) {
    PreventBackups();
    CreateTopic("events", {}, 1);
    values_ = Produce("events", 15);
    ASSERT_TRUE(AwaitUploaded("events", 14));
    Configure("topics/events", {{"remote.log.copy.disable", "true"}});
    std::ranges::copy(Produce("events", 15), std::back_inserter(values_));
    if (leaves_objects) {
      // As compaction would leave them: one begins below the gap, and one ends beyond it.
      PutUnlisted(10, 20);
      PutUnlisted(20, 29);
    }
    partition::Partition& leader = LeaderOf("events");
    ShardOf("events", RecordOf("events").leader).strand().Post([&leader] {
      leader.settled_log()->DeleteBefore(Offset(28), [](const Result<void>&) {});
    });
    ASSERT_TRUE(AwaitUploaded("events", 28, std::chrono::seconds(90)));
  }

  void Offload() {
    values_ = Produce("events", 30);
    const Offset end = LeaderOf("events").log()->end();
    ASSERT_TRUE(Await([&] { return LeaderOf("events").log()->start() > end - 10; }));
  }
  // The metadata goes back to before `lost`.
  void RecoverAfter(const std::function<void()>& lost, NodeId wiped = kNoNode) {
    const std::string controller = cluster_.controller_names().front();
    const quorum::MemoryQuorumDisk older = cluster_.quorum_disk(controller);
    lost();
    for (const std::string& node : cluster_.node_names()) cluster_.PowerLoss(node);
    cluster_.PowerLoss(controller);
    if (wiped != kNoNode) cluster_.world().process(cluster_.NodeName(wiped.value())).disk().Wipe();
    cluster_.quorum_disk(controller) = older;
    ASSERT_EQ(cluster::RecoverQuorumOn(cluster_, controller), "");
    for (const std::string& node : cluster_.node_names()) cluster_.Restart(node);
    RunFor(std::chrono::seconds(30));
  }

  void ElectUncleanly() {
    admin::v1::ElectLeadersRequest election;
    election.add_names("topics/events/partitions/0");
    election.set_election(admin::v1::ElectLeadersRequest::ELECTION_UNCLEAN);
    Change("Partitions/ElectLeaders", election);
  }

  void PutUnlisted(int64_t base, int64_t end) {
    ObjectBuilder builder((Offset(base)));
    for (int64_t offset = base; offset < end; ++offset) {
      records::BatchBuilder batch;
      batch.Add({1}, std::nullopt, values_[offset]);
      std::string stamped = batch.Build().ToString();
      records::Stamp(stamped.data(), Offset(offset), LeaderEpoch(0));
      ASSERT_TRUE(builder.Add(Bytes::FromString(stamped)));
    }
    const BuiltObject built = std::move(builder).Finish(Offset(end), {}, {}, {1});
    const ObjectId id{{LeaderEpoch(0), 1000 + base}, 1};
    bucket_->objects()[KeysOf("events").DataKey(Offset(base), id)] = Join(built.content);
  }

  Values values_;
};

TEST_F(GapTest, IsClosedWithTheObjectsThatNoManifestLists) {
  OpenGap(true);
  ASSERT_TRUE(RootOf("events").damaged.empty());
  for (const ManifestEntry& object : ObjectsOf("events")) {
    ASSERT_TRUE(bucket_->objects().contains(KeyOf(KeysOf("events"), object)));
  }
  EXPECT_EQ(Consume("events"), values_);
}

TEST_F(GapTest, IsClosedAfterARecoveryOfMetadataWithoutUploads) {
  CreateTopic("events", {{"local.retention.bytes", "1"}}, 1);
  AwaitActive("events");
  RecoverAfter([&] { Offload(); });
  EXPECT_EQ(Consume("events"), values_);
}

TEST_F(GapTest, IsClosedAlthoughTheOnlyReplicaIsLostToo) {
  CreateTopic("events", {}, 1);
  values_ = ProduceAndUpload("events", 10);
  Offset uploaded;
  const auto upload = [&] {
    std::ranges::copy(ProduceAndUpload("events", 30), std::back_inserter(values_));
    RunFor(std::chrono::seconds(2));
    uploaded = RemoteLogOf("events").end;
  };
  RecoverAfter(upload, RecordOf("events").leader);
  ElectUncleanly();
  values_.resize(uploaded.value());
  values_.push_back(Produce("events", 1).front());
  EXPECT_EQ(Consume("events"), values_);
}

TEST_F(GapTest, IsClosedByALaterLeaderIfTheFirstCouldNotReachTheBucket) {
  CreateTopic("events", {{"min.insync.replicas", "1"}});
  values_ = ProduceAndUpload("events", 10);
  const metadata::Partition record = RecordOf("events");
  const std::string behind = cluster_.NodeName(record.replicas.back().node.value());
  Offset uploaded;
  const auto upload = [&] {
    cluster_.Kill(behind);
    std::ranges::copy(ProduceAndUpload("events", 30), std::back_inserter(values_));
    RunFor(std::chrono::seconds(2));
    uploaded = RemoteLogOf("events").end;
    bucket_->Intercept([](const auto&) { return std::optional(sim::BucketOutcome::kDenied); });
    cluster_.Restart(behind);
  };
  RecoverAfter(upload, record.leader);
  ElectUncleanly();
  cluster_.Kill(behind);
  bucket_->Intercept({});
  cluster_.Restart(behind);
  RunFor(std::chrono::seconds(30));
  values_.resize(uploaded.value());
  EXPECT_EQ(Consume("events"), values_);
}

TEST_F(GapTest, IsReportedIfTheLastObjectIsCorruptAndNoReplicaHasIt) {
  CreateTopic("events", {}, 1);
  AwaitActive("events");
  ManifestEntry last;
  const auto upload = [&] {
    ProduceAndUpload("events", 30);
    RunFor(std::chrono::seconds(2));
    last = ObjectsOf("events").back();
    bucket_->Corrupt(KeyOf(KeysOf("events"), last), 100);
  };
  RecoverAfter(upload, RecordOf("events").leader);
  ElectUncleanly();
  ASSERT_TRUE(Await([&] { return !RootOf("events").damaged.empty(); }));
  EXPECT_EQ(RootOf("events").damaged.front().start, last.base);
}

TEST_F(GapTest, IsClosedAlthoughTheRecoveredObjectsHaveExpired) {
  CreateTopic("events", {{"local.retention.bytes", "1"}, {"retention.ms", "300000"}}, 1);
  Offload();
  RecoverAfter([&] {
    RunFor(std::chrono::seconds(280));
    Offload();
  });
  EXPECT_THAT(Consume("events"), testing::IsSupersetOf(values_));
}

TEST_F(GapTest, IsClosedWhenTieringIsTurnedOnAgain) {
  CreateTopic("events", {{"remote.storage.enable", "false"}}, 1);
  const auto turn_on = [&] {
    Configure("topics/events", {{"remote.storage.enable", "true"}, {"local.retention.bytes", "1"}});
  };
  RecoverAfter([&] {
    turn_on();
    Offload();
  });
  turn_on();
  RunFor(std::chrono::seconds(30));
  EXPECT_EQ(Consume("events"), values_);
}

TEST_F(GapTest, StaysDamagedUntilAnOperatorDiscardsIt) {
  OpenGap(false);
  RunFor(std::chrono::seconds(20));
  EXPECT_THAT(RootOf("events").damaged, testing::ElementsAre(OffsetRange{Offset(14), Offset(28)}));
  admin::v1::DiscardLostRecordsRequest request;
  request.set_name("topics/events");
  request.set_validate_only(true);
  using Response = admin::v1::DiscardLostRecordsResponse;
  const auto lost = Call<Response>(cluster_.admin(), "Tiering/DiscardLostRecords", request);
  EXPECT_EQ(lost.record_count(), 14);
  request.set_validate_only(false);
  *request.mutable_ranges() = lost.ranges();
  Call<Response>(cluster_.admin(), "Tiering/DiscardLostRecords", request);
  values_.erase(values_.begin() + 14, values_.begin() + 28);
  EXPECT_EQ(Consume("events"), values_);
}

}  // namespace
}  // namespace weir::tier
