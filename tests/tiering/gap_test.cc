// SPDX-License-Identifier: Apache-2.0
// Records that are in the bucket, but in neither the remote log nor a replica.
#include <algorithm>
#include <chrono>
#include <functional>
#include <iterator>
#include <random>
#include <string>

#include "common/metadata/tiering.h"
#include "common/records/batch_builder.h"
#include "proto/admin/tiering.pb.h"
#include "tests/cluster/quorum_recovery.h"
#include "tests/tiering/tiering_fixture.h"

namespace weir::tier {
namespace {

class GapTest : public TieringTest {
 protected:
  using TieringTest::TieringTest;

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
  void RecoverAfter(const std::function<void()>& lost, NodeId wiped = kNoNode,
                    Duration settling = std::chrono::seconds(30)) {
    const std::string controller = cluster_.controller_names().front();
    const quorum::MemoryQuorumDisk older = cluster_.quorum_disk(controller);
    lost();
    for (const std::string& node : cluster_.node_names()) cluster_.PowerLoss(node);
    cluster_.PowerLoss(controller);
    if (wiped != kNoNode) cluster_.world().process(cluster_.NodeName(wiped.value())).disk().Wipe();
    cluster_.quorum_disk(controller) = older;
    ASSERT_EQ(cluster::RecoverQuorumOn(cluster_, controller), "");
    for (const std::string& node : cluster_.node_names()) cluster_.Restart(node);
    RunFor(settling);
  }

  void ElectUncleanly() {
    admin::v1::ElectLeadersRequest election;
    election.add_names("topics/events/partitions/0");
    election.set_election(admin::v1::ElectLeadersRequest::ELECTION_UNCLEAN);
    Change("Partitions/ElectLeaders", election);
  }

  // Returns the count of its preview.
  int64_t Discard() {
    admin::v1::DiscardLostRecordsRequest request;
    request.set_name("topics/events");
    request.set_validate_only(true);
    using Response = admin::v1::DiscardLostRecordsResponse;
    const auto lost = Call<Response>(cluster_.admin(), "Tiering/DiscardLostRecords", request);
    request.set_validate_only(false);
    EXPECT_EQ(lost.effect().losses().empty() ? 0 : lost.effect().losses(0).count(),
              lost.record_count());
    request.set_consent_token(lost.effect().consent_token());
    Call<Response>(cluster_.admin(), "Tiering/DiscardLostRecords", request);
    return lost.record_count();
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

TEST_F(GapTest, DoesNotOpenIfTieringWasTurnedOffSince) {
  CreateTopic("events", {{"local.retention.bytes", "1"}}, 1);
  Offload();
  RecoverAfter([&] {
    Configure("topics/events", {{"remote.storage.enable", "false"}});
    ASSERT_TRUE(Await([&] { return !RemoteLogOf("events").is_active; }));
    std::erase_if(bucket_->objects(),
                  [](const auto& each) { return each.first.contains("/topics/"); });
  });
  EXPECT_TRUE(RootOf("events").damaged.empty());
  EXPECT_GT(LeaderOf("events").log()->start(), Offset(0));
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
  EXPECT_THAT(RootOf("events").damaged, testing::ElementsAre(OffsetRange{last.base, last.end}));
}

TEST_F(GapTest, IsReportedIfTheLastObjectIsMissingAndNoReplicaHasIt) {
  CreateTopic("events", {}, 1);
  AwaitActive("events");
  ManifestEntry last;
  const auto upload = [&] {
    ProduceAndUpload("events", 30);
    RunFor(std::chrono::seconds(2));
    last = ObjectsOf("events").back();
    bucket_->objects().erase(KeyOf(KeysOf("events"), last));
  };
  RecoverAfter(upload, RecordOf("events").leader);
  ElectUncleanly();
  ASSERT_TRUE(Await([&] { return !RootOf("events").damaged.empty(); }));
  EXPECT_THAT(RootOf("events").damaged, testing::ElementsAre(OffsetRange{last.base, last.end}));
}

TEST_F(GapTest, IsClosedAlthoughADiskIsLostHalfway) {
  CreateTopic("events", {{"local.retention.bytes", "1"}}, 1);
  AwaitActive("events");
  Configure("cluster", {{"weir.remote.backup.retention.ms", "0"}});
  const std::string leader = NameOf(RecordOf("events").leader);
  RecoverAfter([&] {
    Offload();
    RunFor(std::chrono::seconds(2));
    values_.resize(RemoteLogOf("events").end.value());
    const std::string blocked = KeyOf(KeysOf("events"), ObjectsOf("events").at(1));
    bucket_->Intercept([blocked](const sim::BucketRequest& request) {
      return request.key == blocked ? std::optional(sim::BucketOutcome::kDenied) : std::nullopt;
    });
  });
  ASSERT_GT(RemoteLogOf("events").end, Offset(0));
  cluster_.PowerLoss(leader);
  cluster_.world().process(leader).disk().Wipe();
  bucket_->Intercept({});
  cluster_.Restart(leader);
  RunFor(std::chrono::seconds(10));
  ElectUncleanly();
  EXPECT_EQ(Consume("events"), values_);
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
  EXPECT_EQ(Discard(), 14);
  values_.erase(values_.begin() + 14, values_.begin() + 28);
  EXPECT_EQ(Consume("events"), values_);
}

// The recovered metadata has a bucket, and a topic that is not tiered.
class UntieredGapTest : public GapTest {
 protected:
  void CreateUntiered(int replication_factor) {
    CreateTopic("events", {{"remote.storage.enable", "false"}}, replication_factor);
    ASSERT_TRUE(Await([&] { return !cluster_.metadata().bucket.origin.is_nil(); }));
  }
  void TierAndOffload() {
    Configure("topics/events", {{"remote.storage.enable", "true"}, {"local.retention.bytes", "1"}});
    Offload();
    RunFor(std::chrono::seconds(2));
  }
  void ExpectOnDisk() {
    ASSERT_TRUE(Await([&] { return !RemoteLogOf("events").is_active; }));
    EXPECT_EQ(Consume("events"), values_);
  }
};

TEST_F(UntieredGapTest, IsClosedWithoutAnOperator) {
  CreateUntiered(2);
  RecoverAfter([&] { TierAndOffload(); });
  ExpectOnDisk();
}

TEST_F(UntieredGapTest, IsClosedAlthoughTheOnlyReplicaIsLostToo) {
  CreateUntiered(1);
  const auto upload = [&] {
    TierAndOffload();
    values_.resize(RemoteLogOf("events").end.value());
  };
  RecoverAfter(upload, RecordOf("events").leader);
  ElectUncleanly();
  values_.push_back(Produce("events", 1).front());
  ExpectOnDisk();
}

TEST_F(UntieredGapTest, IsReportedIfTheFirstObjectIsMissing) {
  CreateUntiered(1);
  ManifestEntry first;
  RecoverAfter([&] {
    TierAndOffload();
    first = ObjectsOf("events").front();
    bucket_->objects().erase(KeyOf(KeysOf("events"), first));
  });
  EXPECT_THAT(RootOf("events").damaged, testing::ElementsAre(OffsetRange{first.base, first.end}));
}

TEST_F(UntieredGapTest, IsNotSeenWhereRetentionHasDeletedRecords) {
  CreateUntiered(2);
  Configure("topics/events", {{"retention.bytes", "1000"}});
  Offload();
  Configure("topics/events", {{"retention.bytes", "-1"}});
  Produce("events", 3);
  values_ = Consume("events");
  RecoverAfter([] {});
  ExpectOnDisk();
  EXPECT_THAT(bucket_->KeysContaining("/topics/"), testing::IsEmpty());
}

// Anything can happen before the copy of the metadata, after it, and while the gap is closed.
class RandomGapTest : public GapTest, public testing::WithParamInterface<uint64_t> {
 protected:
  RandomGapTest() : GapTest(DefaultShape(), GetParam()), random_(GetParam()) {}

  int Below(int bound) { return static_cast<int>(random_() % bound); }
  void Add(const Values& values) { std::ranges::copy(values, std::back_inserter(values_)); }
  void Tier(bool is_on) {
    Configure("topics/events", {{"remote.storage.enable", is_on ? "true" : "false"},
                                {"local.retention.bytes", "1"}});
  }
  void Reassign() {
    admin::v1::ReassignPartitionsRequest request;
    auto* move = request.add_moves();
    move->set_name("topics/events/partitions/0");
    const int first = Below(3);
    for (int i = Below(2); i >= 0; --i) move->add_replicas(1 + ((first + i) % 3));
    Change("Partitions/ReassignPartitions", request);
  }
  void Disturb() {
    for (int steps = Below(6); steps > 0; --steps) {
      Add(Produce("events", 1 + Below(20)));
      const int step = Below(3);
      if (step == 0) Tier(Below(2) == 0);
      if (step == 1) Reassign();
      if (step == 2) {
        const std::string leader = NameOf(RecordOf("events").leader);
        cluster_.Kill(leader);
        cluster_.Restart(leader);
        RunFor(std::chrono::seconds(2));
      }
      RunFor(std::chrono::milliseconds(Below(5000)));
    }
  }

  std::mt19937_64 random_;
};

TEST_P(RandomGapTest, LosesNothingThatWasUploaded) {
  Configure("cluster",
            {{"weir.remote.backup.retention.ms", "0"}, {"weir.remote.loss.window.ms", "4000"}});
  CreateTopic(
      "events",
      {{"remote.storage.enable", Below(2) == 0 ? "true" : "false"}, {"min.insync.replicas", "1"}},
      1 + Below(2));
  ASSERT_TRUE(Await([&] { return !cluster_.metadata().bucket.origin.is_nil(); }));
  Disturb();
  const WallTime activated_at = RootOf("events").activated_at;
  bool was_turned_off = false;
  const auto lost = [&] {
    Disturb();
    Tier(true);
    Add(Produce("events", 40));
    EXPECT_TRUE(AwaitUploaded("events", std::ssize(values_)));
    RunFor(std::chrono::seconds(Below(20)));
    was_turned_off = activated_at != kNoTime && activated_at != RootOf("events").activated_at;
    bucket_->faults().latency_max = std::chrono::milliseconds(20 + (700 * Below(2)));
  };
  RecoverAfter(lost, Below(2) == 0 ? NodeId(1 + Below(3)) : kNoNode, std::chrono::seconds(2));
  if (!Await([&] { return RecordOf("events").leader != kNoNode; })) ElectUncleanly();
  Disturb();
  bucket_->faults() = {};
  RunFor(std::chrono::seconds(30));
  // If tiering was turned off in between, the recovered objects are swept, and an operator has to
  // accept the later ones.
  for (int i = 0; i < 3 && was_turned_off && !RootOf("events").damaged.empty(); ++i) {
    Discard();
    RunFor(std::chrono::seconds(30));
  }
  EXPECT_EQ(RemoteLogOf("events").is_active,
            metadata::IsTiered(cluster_.metadata(), FirstPartitionOf("events").topic));
  const Values stored = Consume("events");
  ASSERT_EQ(stored.size(), values_.size());
  EXPECT_EQ(stored, values_);
}

INSTANTIATE_TEST_SUITE_P(Seeds, RandomGapTest, testing::Range<uint64_t>(1, 81));

}  // namespace
}  // namespace weir::tier
