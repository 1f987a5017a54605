// SPDX-License-Identifier: Apache-2.0
// What leaders upload and commit, judged by the bucket and the metadata.
#include <algorithm>
#include <chrono>
#include <iterator>
#include <set>
#include <string>
#include <tuple>

#include "common/records/batch_builder.h"
#include "common/records/marker.h"
#include "proto/admin/tiering.pb.h"
#include "tests/tiering/tiering_fixture.h"

namespace weir::tier {
namespace {

class UploadTest : public TieringTest {
 protected:
  using State = sim::BucketFaults::State;

  static constexpr const char* kLossWindow = "weir.remote.loss.window.ms";

  // The objects hold each offset of the remote log once, and the totals in the metadata are theirs.
  void ExpectIntact(const std::string& topic) {
    const metadata::RemoteLog remote = RemoteLogOf(topic);
    const std::vector<ManifestEntry> objects = ObjectsOf(topic);
    ASSERT_FALSE(objects.empty());
    EXPECT_LE(objects.front().base, remote.start);
    Offset next = objects.front().base;
    int64_t bytes = 0;
    for (const ManifestEntry& object : objects) {
      EXPECT_EQ(object.base, next);
      EXPECT_LE(object.bytes, kSegmentBytes);
      bytes += object.bytes;
      records::BatchRun run(ContentOf(topic, object).batches);
      for (auto batch = run.Next(); batch && *batch; batch = run.Next()) {
        EXPECT_EQ((*batch)->header.base_offset, next);
        next = (*batch)->header.end_offset();
      }
    }
    EXPECT_EQ(next, remote.end);
    EXPECT_EQ(bytes, remote.bytes);
    EXPECT_EQ(RootOf(topic).object_count, std::ssize(objects));
  }

  void AppendTransactional(ProducerId producer, int32_t sequence) {
    records::BatchBuilder builder;
    builder.Add(WallNow(), "key", "value");
    builder.SetProducer(producer, ProducerEpoch(0), sequence);
    builder.SetAttributes(records::kTransactionalBit);
    AppendAtLeader("events", builder.Build());
  }
  WallTime WallNow() { return cluster_.client_process().host().clock.WallNow(); }
};

TEST_F(UploadTest, UploadsClosedSegmentsAndLeavesTheActiveOne) {
  PreventBackups();
  CreateTopic("events");
  Produce("events", 100);
  const std::vector<log::ClosedSegment> closed = LeaderOf("events").log()->ClosedSegments();
  ASSERT_TRUE(AwaitUploaded("events", closed.back().end.value()));
  RunFor(std::chrono::seconds(5));
  EXPECT_EQ(RemoteLogOf("events").end, closed.back().end);
  EXPECT_EQ(RemoteLogOf("events").last_epoch, RecordOf("events").leader_epoch);
  EXPECT_EQ(ObjectsOf("events").size(), closed.size());
  ExpectIntact("events");
  const UploadStatus status = UploadStatusOf("events");
  EXPECT_GT(status.pending_bytes, 0);
  EXPECT_LE(status.pending_bytes, kSegmentBytes);
  EXPECT_EQ(status.error, std::nullopt);
}

TEST_F(UploadTest, UploadsTheRestWithinTheLossWindowAndIsThenIdle) {
  PreventBackups();
  Configure("cluster", {{kLossWindow, "20000"}});
  CreateTopic("events");
  Produce("events", 2);
  const WallTime produced_at = WallNow();
  EXPECT_FALSE(AwaitUploaded("events", 1, std::chrono::seconds(9)));
  ASSERT_TRUE(AwaitUploaded("events", 2, std::chrono::seconds(2)));
  EXPECT_GT(RootOf("events").complete_until, produced_at);

  const metadata::RemoteLog before = RemoteLogOf("events");
  const std::string folder = KeysOf("events").Folder();
  bucket_->Observe([&](const sim::BucketRequest& request) {
    EXPECT_FALSE(request.key.starts_with(folder)) << request.key;
  });
  RunFor(std::chrono::seconds(70));
  EXPECT_EQ(RemoteLogOf("events"), before);
  EXPECT_EQ(UploadStatusOf("events").pending_bytes, 0);
  EXPECT_EQ(UploadStatusOf("events").pending_since, std::nullopt);
}

TEST_F(UploadTest, ANewLeaderKnowsHowLongRecordsHaveWaited) {
  PreventBackups();
  Configure("cluster", {{kLossWindow, "60000"}});
  CreateTopic("events");
  RunFor(std::chrono::seconds(20));
  Produce("events", 2);
  const Instant deadline = cluster_.world().now() + std::chrono::seconds(30);
  RunFor(std::chrono::seconds(12));
  FailOver("events");
  EXPECT_FALSE(
      AwaitUploaded("events", 1, deadline - cluster_.world().now() - std::chrono::seconds(2)));
  EXPECT_TRUE(AwaitUploaded("events", 2, std::chrono::seconds(4)));
}

TEST_F(UploadTest, ANewLeaderContinuesTheObjectsAndTheirProducerState) {
  CreateTopic("events");
  ProduceAndUpload("events", 20);
  FailOver("events");
  ProduceAndUpload("events", 20);
  ExpectIntact("events");
  const DataObject last = ContentOf("events", ObjectsOf("events").back());
  // Each call of Produce is a producer of its own, and the first has no batch in the last object.
  const auto& live = LeaderOf("events").log()->producers().by_id();
  const auto& first =
      *std::ranges::min_element(live, {}, [](const auto& each) { return each.second.last; });
  ASSERT_LT(first.second.last, last.index.base);
  EXPECT_THAT(last.producers.by_id(), testing::Contains(first));
  EXPECT_GT(RemoteLogOf("events").last_epoch, LeaderEpoch(0));
}

TEST_F(UploadTest, StopsAtAnOpenTransactionAndIndexesItsAbort) {
  CreateTopic("events");
  Produce("events", 7);
  const ProducerId producer(4711);
  AppendTransactional(producer, 0);
  Produce("events", 30);
  RunFor(std::chrono::seconds(3));
  EXPECT_LE(RemoteLogOf("events").end, Offset(7));

  AppendAtLeader("events", records::BatchOf({{producer, ProducerEpoch(0)}, false}, WallNow()));
  ProduceAndUpload("events", 20);
  for (const ManifestEntry& object : ObjectsOf("events")) {
    const auto aborted = ContentOf("events", object).index.aborted;
    ASSERT_EQ(aborted.size(), object.end > Offset(7) && object.base <= Offset(38) ? 1 : 0);
    if (aborted.empty()) continue;
    EXPECT_EQ(aborted[0].first, Offset(7));
    EXPECT_EQ(aborted[0].marker, Offset(38));
  }
}

// Whether the transaction commits, and whether the elected replica has its record.
class LostMarkerTest : public UploadTest,
                       public testing::WithParamInterface<std::tuple<bool, bool>> {};

TEST_P(LostMarkerTest, IsAppendedAgainAfterAnUncleanElection) {
  const auto [commits, has_record] = GetParam();
  Configure("cluster", {{kLossWindow, "2000"}});
  CreateTopic("events", {{"min.insync.replicas", "1"}, {"unclean.leader.election.enable", "true"}});
  const std::string leader = NameOf(RecordOf("events").leader);
  const std::string follower = NameOf(RecordOf("events").replicas.back().node);
  const ProducerId decided(1);
  if (!has_record) cluster_.Kill(follower);
  AppendTransactional(decided, 0);
  if (has_record) cluster_.Kill(follower);
  AppendTransactional(ProducerId(2), 0);
  AppendAtLeader("events", records::BatchOf({{decided, ProducerEpoch(0)}, commits}, WallNow()));
  ASSERT_TRUE(AwaitUploaded("events", 1));
  cluster_.Kill(leader);
  cluster_.Restart(follower);
  RunFor(std::chrono::seconds(10));

  ASSERT_EQ(RemoteLogOf("events").end, Offset(2));
  const Bytes last = ContentOf("events", ObjectsOf("events").back()).batches;
  const auto marker = records::MarkerIn(records::ParseHeader(last.view()).value(),
                                        last.view().substr(records::kHeaderBytes));
  EXPECT_EQ(marker, (records::Marker{{decided, ProducerEpoch(0)}, commits, LeaderEpoch(0)}));
}

INSTANTIATE_TEST_SUITE_P(Cases, LostMarkerTest, testing::Combine(testing::Bool(), testing::Bool()));

TEST_F(UploadTest, UploadsSeveralObjectsOfOnePartitionAtOnce) {
  CreateTopic("events", {{"remote.storage.enable", "false"}});
  Produce("events", 100);
  bucket_->faults().latency_min = bucket_->faults().latency_max = std::chrono::milliseconds(500);
  Configure("topics/events", {{"remote.storage.enable", "true"}});
  EXPECT_TRUE(Await([&] { return bucket_->pending_writes() >= 10; }));
  ASSERT_TRUE(AwaitUploaded("events", 90));
  ExpectIntact("events");
}

TEST_F(UploadTest, KeepsRecordsAndSaysWhyWhileTheBucketRefusesThem) {
  CreateTopic("events", {{"local.retention.bytes", "1"}});
  AwaitActive("events");
  bucket_->faults().state = State::kReadOnly;
  const Values values = Produce("events", 50);
  RunFor(std::chrono::seconds(20));
  EXPECT_EQ(LeaderOf("events").log()->start(), Offset(0));
  const UploadStatus status = UploadStatusOf("events");
  ASSERT_TRUE(status.error);
  EXPECT_EQ(status.error->kind, Error::Kind::kReadOnly);
  EXPECT_GT(status.pending_bytes, 50 * 500);
  EXPECT_TRUE(status.pending_since);

  bucket_->Heal();
  ASSERT_TRUE(AwaitUploaded("events", 49));
  ExpectIntact("events");
  RunFor(std::chrono::seconds(1));
  EXPECT_EQ(UploadStatusOf("events").error, std::nullopt);
  EXPECT_EQ(Consume("events"), values);
}

TEST_F(UploadTest, UsesEachNameOnceAndLeavesFailedUploadsBelowTheFloor) {
  CreateTopic("events");
  AwaitActive("events");
  const std::string folder = KeysOf("events").Folder();
  std::set<std::string> keys;
  int puts = 0;
  bucket_->Intercept([&](const sim::BucketRequest& request) -> std::optional<sim::BucketOutcome> {
    if (request.operation != sim::BucketOperation::kPut || !request.key.starts_with(folder)) {
      return std::nullopt;
    }
    EXPECT_TRUE(keys.insert(request.key).second) << request.key;
    return ++puts % 5 == 0 ? sim::BucketOutcome::kCutShort : sim::BucketOutcome::kServed;
  });
  ProduceAndUpload("events", 100);
  RunFor(std::chrono::seconds(10));
  ExpectIntact("events");
  EXPECT_GT(RootOf("events").discard_count, 0);
  for (const std::string& key : keys) {
    EXPECT_TRUE(ParseKey(key).value().id.serial < RootOf("events").floor) << key;
  }
}

TEST_F(UploadTest, KeepsTheFloorBelowAnUploadInFlight) {
  CreateTopic("events", {{"remote.log.copy.disable", "true"}});
  AwaitActive("events");
  Produce("events", 25);
  bucket_->faults().timeout = std::chrono::seconds(10);
  std::optional<ParsedKey> slow;
  bucket_->Intercept([&](const sim::BucketRequest& request) -> std::optional<sim::BucketOutcome> {
    const auto key = ParseKey(request.key);
    if (slow || !key || key->base != Offset(7)) return std::nullopt;
    slow = key;
    return sim::BucketOutcome::kHeld;
  });
  Configure("topics/events", {{"remote.log.copy.disable", "false"}});
  RunFor(std::chrono::seconds(5));
  ASSERT_TRUE(slow);
  EXPECT_EQ(RemoteLogOf("events").end, Offset(7));
  EXPECT_TRUE(RootOf("events").floor <= slow->id.serial);

  ASSERT_TRUE(AwaitUploaded("events", 21));
  bucket_->LandHeldRequests();
  EXPECT_TRUE(RootOf("events").floor > slow->id.serial);
  ExpectIntact("events");
}

TEST_F(UploadTest, ObjectsForgetProducersThatHaveExpired) {
  Configure("cluster", {{"producer.id.expiration.ms", "10000"}});
  CreateTopic("events");
  Produce("events", 8);
  ASSERT_TRUE(AwaitUploaded("events", 7));
  const log::Producers first = ContentOf("events", ObjectsOf("events").back()).producers;
  ASSERT_EQ(first.size(), 1);
  // The log counts a producer's age from a later append.
  RunFor(std::chrono::seconds(1));
  Produce("events", 1);
  // Long enough for the leader to release the state, which it then loads from the bucket.
  RunFor(std::chrono::seconds(40));
  ProduceAndUpload("events", 20);
  const log::Producers last = ContentOf("events", ObjectsOf("events").back()).producers;
  EXPECT_GT(last.size(), 0);
  EXPECT_FALSE(last.by_id().contains(first.by_id().begin()->first));
}

TEST_F(UploadTest, ALostObjectDoesNotStopLaterUploads) {
  CreateTopic("events");
  Produce("events", 8);
  ASSERT_TRUE(AwaitUploaded("events", 7));
  bucket_->objects().erase(KeyOf(KeysOf("events"), ObjectsOf("events").back()));
  FailOver("events");
  ProduceAndUpload("events", 20);
  EXPECT_GE(RemoteLogOf("events").end, Offset(28));
}

// Each shard has less memory than a batch.
class TightUploadTest : public TieringTest {
 protected:
  TightUploadTest() : TieringTest(TightShape()) {}

  static cluster::ClusterShape TightShape() {
    cluster::ClusterShape shape = DefaultShape();
    shape.place_node = [](const std::string&, host::Host host, storage::StorageNodeConfig& config) {
      config.features.tiering.upload_bytes = 600;
      return host;
    };
    return shape;
  }
};

TEST_F(TightUploadTest, EachBatchGetsAnObjectOfItsOwn) {
  CreateTopic("events");
  Produce("events", 10);
  ASSERT_TRUE(AwaitUploaded("events", 10));
  EXPECT_EQ(ObjectsOf("events").size(), 10);
}

TEST_F(UploadTest, CommitsWhatItUploadedWhileThereWasNoController) {
  CreateTopic("events");
  AwaitActive("events");
  bucket_->faults().latency_min = bucket_->faults().latency_max = std::chrono::seconds(1);
  Produce("events", 30);
  cluster_.Kill("controller-1");
  RunFor(std::chrono::seconds(15));
  cluster_.Restart("controller-1");
  ASSERT_TRUE(cluster_.RunUntilHealthy(kPatience));
  ASSERT_TRUE(AwaitUploaded("events", 28));
  ExpectIntact("events");
}

TEST_F(UploadTest, RetentionBytesCountsEachOffsetOnceAcrossAFailover) {
  constexpr int64_t kLimit = 10 * kSegmentBytes;
  CreateTopic("events", {{"retention.bytes", std::to_string(kLimit)}});
  ProduceAndUpload("events", 50);
  FailOver("events");
  RunFor(std::chrono::seconds(3));
  EXPECT_EQ(RemoteLogOf("events").start, Offset(0));

  ProduceAndUpload("events", 200);
  RunFor(std::chrono::seconds(3));
  const int64_t total = RemoteLogOf("events").bytes + UploadStatusOf("events").pending_bytes;
  EXPECT_GE(total, kLimit);
  EXPECT_LT(total, kLimit + 2 * kSegmentBytes);
  ExpectIntact("events");
}

TEST_F(UploadTest, RetentionMsExpiresObjectsAndThenRecordsThatWereNotUploaded) {
  CreateTopic("events", {{"retention.ms", "30000"}});
  Produce("events", 14);
  RunFor(std::chrono::seconds(15));
  Produce("events", 16);
  ASSERT_TRUE(Await([&] { return RemoteLogOf("events").start > Offset(0); }));
  RunFor(std::chrono::seconds(5));
  EXPECT_EQ(RemoteLogOf("events").start, Offset(14));

  Configure("topics/events", {{"remote.log.copy.disable", "true"}});
  ASSERT_TRUE(Await([&] { return RemoteLogOf("events").start == Offset(30); }));
  EXPECT_EQ(RemoteLogOf("events").bytes, 0);
  EXPECT_EQ(RootOf("events").manifest, std::nullopt);
}

TEST_F(UploadTest, DeletesRecordsWithoutTheBucketAndTrimsTheManifestLater) {
  CreateTopic("events");
  ProduceAndUpload("events", 60);
  bucket_->faults().state = State::kDown;
  Produce("events", 20);
  DeleteRecords("events", 30);
  EXPECT_EQ(RemoteLogOf("events").start, Offset(30));
  EXPECT_EQ(ObjectsOf("events").front().base, Offset(0));

  bucket_->Heal();
  ASSERT_TRUE(AwaitUploaded("events", 80));
  EXPECT_GT(ObjectsOf("events").front().end, Offset(30));
  ExpectIntact("events");
}

TEST_F(UploadTest, RetentionGoesOnAfterARestartWhileTheBucketIsDown) {
  CreateTopic("events", {{"retention.ms", "30000"}});
  ProduceAndUpload("events", 20);
  bucket_->faults().state = State::kDown;
  Produce("events", 30);
  const Offset end = LeaderOf("events").high_watermark();
  RestartAllNodes();
  EXPECT_TRUE(Await([&] { return RemoteLogOf("events").start == end; }, std::chrono::seconds(120)));
  EXPECT_TRUE(Await([&] { return LeaderOf("events").log()->start() == end; }));
}

TEST_F(UploadTest, ASegmentWithAFutureTimestampLeavesTheDisk) {
  CreateTopic("events", {{"local.retention.ms", "2000"}});
  Send("events", {"early"}, "key", -3'000'000);
  ProduceAndUpload("events", 30);
  EXPECT_TRUE(Await([&] { return LeaderOf("events").log()->start() >= Offset(28); }));
}

TEST_F(UploadTest, WaitsAtAMissingManifestUntilItsRecordsAreDeleted) {
  CreateTopic("events");
  ProduceAndUpload("events", 30);
  RunFor(std::chrono::seconds(60));
  const Offset end = RemoteLogOf("events").end;
  ASSERT_EQ(bucket_->objects().erase(KeysOf("events").ManifestKey(*RootOf("events").manifest)), 1U);
  Produce("events", 30);
  ASSERT_TRUE(Await([&] { return UploadStatusOf("events").error.has_value(); }));
  EXPECT_EQ(UploadStatusOf("events").error->kind, Error::Kind::kNotFound);
  EXPECT_EQ(RemoteLogOf("events").end, end);

  DeleteRecords("events", end.value());
  ASSERT_TRUE(AwaitUploaded("events", end.value() + 20));
  EXPECT_EQ(ObjectsOf("events").front().base, end);
  ExpectIntact("events");
}

TEST_F(UploadTest, GoesOnAfterDeleteRecordsHasPassedUploadsInFlight) {
  CreateTopic("events");
  ProduceAndUpload("events", 10);
  bucket_->faults().latency_min = bucket_->faults().latency_max = std::chrono::seconds(1);
  Produce("events", 30);
  DeleteRecords("events", 40);
  EXPECT_TRUE(RemoteLogOf("events").is_empty());
  ProduceAndUpload("events", 20);
  EXPECT_EQ(ObjectsOf("events").front().base, Offset(40));
  ExpectIntact("events");
}

TEST_F(UploadTest, DelaysASegmentByTheCopyLag) {
  PreventBackups();
  CreateTopic("events", {{"remote.copy.lag.ms", "20000"}});
  Produce("events", 10);
  EXPECT_FALSE(AwaitUploaded("events", 1, std::chrono::seconds(18)));
  EXPECT_TRUE(AwaitUploaded("events", 7, std::chrono::seconds(4)));
}

TEST_F(UploadTest, AReassignmentUploadsWhatIsPending) {
  CreateTopic("events");
  AwaitActive("events");
  Produce("events", 3);
  NodeId spare(1);
  while (RecordOf("events").ReplicaOn(spare) != nullptr) ++spare;
  cluster_.world().process(NameOf(spare)).disk(0).speed().sync_max = std::chrono::seconds(1);
  admin::v1::ReassignPartitionsRequest request;
  auto* move = request.add_moves();
  move->set_name("topics/events/partitions/0");
  move->add_replicas(RecordOf("events").leader.value());
  move->add_replicas(spare.value());
  Call<admin::v1::ReassignPartitionsResponse>(cluster_.admin(), "Partitions/ReassignPartitions",
                                              request);
  EXPECT_TRUE(AwaitUploaded("events", 3, std::chrono::seconds(3)));
}

TEST_F(UploadTest, DisablingCopiesKeepsTheObjects) {
  CreateTopic("events");
  ProduceAndUpload("events", 20);
  RunFor(std::chrono::seconds(2));
  Configure("topics/events", {{"remote.log.copy.disable", "true"}});
  const metadata::RemoteLog before = RemoteLogOf("events");
  Produce("events", 30);
  RunFor(std::chrono::seconds(5));
  EXPECT_EQ(RemoteLogOf("events"), before);
  EXPECT_EQ(UploadStatusOf("events").pending_since, std::nullopt);

  Configure("topics/events", {{"remote.log.copy.disable", "false"}});
  ASSERT_TRUE(AwaitUploaded("events", 50));
  ExpectIntact("events");
}

TEST_F(UploadTest, CanBeTurnedOffAndOnAgain) {
  CreateTopic("events");
  ProduceAndUpload("events", 20);
  const Root before = RootOf("events");
  Configure("topics/events",
            {{"remote.storage.enable", "false"}, {"remote.log.delete.on.disable", "true"}});
  ASSERT_TRUE(Await([&] { return !RemoteLogOf("events").is_active; }));
  EXPECT_EQ(RootOf("events").manifest, std::nullopt);
  EXPECT_GT(RootOf("events").discard_count, before.discard_count);

  Configure("topics/events", {{"remote.storage.enable", "true"}});
  ProduceAndUpload("events", 20);
  ExpectIntact("events");
  EXPECT_EQ(RemoteLogOf("events").start, Offset(0));
  EXPECT_TRUE(ObjectsOf("events").front().id.serial >= before.floor);
}

TEST_F(UploadTest, ManyPartitionsShareTheirCommits) {
  CreateTopic("events", {{"remote.storage.enable", "false"}}, 1, 300);
  ASSERT_TRUE(Await([&] { return !cluster_.metadata().bucket.origin.is_nil(); }));
  RunFor(std::chrono::seconds(2));
  const LogIndex before = cluster_.metadata().index;
  Configure("topics/events", {{"remote.storage.enable", "true"}});
  ASSERT_TRUE(Await([&] { return cluster_.metadata().remote_logs.size() == 300; }));
  EXPECT_LT(cluster_.metadata().index - before, 30);
  EXPECT_THAT(bucket_->KeysContaining("/topics/"), testing::IsEmpty());
}

}  // namespace
}  // namespace weir::tier
