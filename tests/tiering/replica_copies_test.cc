// SPDX-License-Identifier: Apache-2.0
// Records that go from a replica into the bucket to repair it, and back to turn tiering off.
#include <algorithm>
#include <chrono>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "common/records/batch_builder.h"
#include "common/records/marker.h"
#include "proto/admin/tiering.pb.h"
#include "storage/features/tiering/replicas/abort_markers.h"
#include "storage/features/tiering/replicas/gap_batches.h"
#include "tests/tiering/tiering_fixture.h"

namespace weir::tier {
namespace {

using std::chrono::seconds;

class ReplicaCopiesTest : public TieringTest {
 protected:
  void SetUp() override {
    TieringTest::SetUp();
    Configure("cluster",
              {{"weir.remote.loss.window.ms", "4000"}, {"weir.remote.backup.retention.ms", "0"}});
  }

  Values Upload(int count) {
    Values values = Produce("a", count);
    EXPECT_TRUE(AwaitUploaded("a", LeaderOf("a").high_watermark().value()));
    return values;
  }
  partition::Partition& ReplicaOn(NodeId node) {
    return *ShardOf("a", node).partitions()->Find(FirstPartitionOf("a"));
  }
  Offset StartOn(NodeId node) { return ReplicaOn(node).log()->start(); }
  NodeId Leader() { return RecordOf("a").leader; }
  NodeId Follower() {
    const metadata::Partition record = RecordOf("a");
    return record.replicas[record.replicas[0].node == record.leader ? 1 : 0].node;
  }
  // Local retention deletes up to `start` at least, and is then lifted.
  void Offload(int64_t start) {
    Configure("topics/a", {{"local.retention.bytes", "6000"}});
    ASSERT_TRUE(Await([&] { return StartOn(Leader()) >= Offset(start); }));
    Configure("topics/a", {{"local.retention.bytes", "-2"}});
    RunFor(seconds(1));
  }
  // It begins at the remote end.
  NodeId AddReplica() {
    NodeId added(1);
    while (RecordOf("a").ReplicaOn(added) != nullptr) ++added;
    admin::v1::ReassignPartitionsRequest request;
    auto* move = request.add_moves();
    move->set_name("topics/a/partitions/0");
    move->add_replicas(Leader().value());
    move->add_replicas(added.value());
    Call<admin::v1::ReassignPartitionsResponse>(cluster_.admin(), "Partitions/ReassignPartitions",
                                                request);
    EXPECT_TRUE(Await([&] { return RecordOf("a").isr.size() == 2; }));
    EXPECT_GT(StartOn(added), Offset(0));
    return added;
  }
  void AppendTransactional(ProducerId producer = kProducer, int32_t sequence = 0) {
    records::BatchBuilder builder;
    builder.Add(WallNow(), "key", "aborted");
    builder.SetProducer(producer, ProducerEpoch(0), sequence);
    builder.SetAttributes(records::kTransactionalBit);
    AppendAtLeader("a", builder.Build());
  }
  void AppendAbort() {
    AppendAtLeader("a", records::BatchOf({{kProducer, ProducerEpoch(0)}, false}, WallNow()));
  }
  void AppendCommit(ProducerId producer) {
    AppendAtLeader("a", records::BatchOf({{producer, ProducerEpoch(0)}, true}, WallNow()));
  }
  WallTime WallNow() { return cluster_.client_process().host().clock.WallNow(); }

  std::string Finding(const std::string& reason) {
    const auto health = Call<admin::v1::GetHealthResponse>(cluster_.admin(), "Cluster/GetHealth",
                                                           admin::v1::GetHealthRequest());
    const auto found = std::ranges::find(health.findings(), reason, &admin::v1::Finding::reason);
    return found == health.findings().end() ? "" : found->message();
  }
  admin::v1::TopicTiering Tiering() {
    return Call<admin::v1::TopicTiering>(cluster_.admin(), "Tiering/GetTopicTiering",
                                         Named<admin::v1::GetTopicTieringRequest>("topics/a"));
  }

  static constexpr ProducerId kProducer{4711};
};

class RepairTest : public ReplicaCopiesTest {
 protected:
  ManifestEntry Lose(size_t index) {
    const ManifestEntry object = ObjectsOf("a").at(index);
    bucket_->objects().erase(KeyOf(KeysOf("a"), object));
    return object;
  }
  void FailReads(sim::BucketOutcome outcome, std::function<bool(const std::string&)> has_key) {
    bucket_->Intercept([outcome, has_key = std::move(has_key)](const sim::BucketRequest& request) {
      const bool fails = request.operation == sim::BucketOperation::kGet && has_key(request.key);
      return fails ? std::optional(outcome) : std::nullopt;
    });
  }
  // As a later compaction would leave it, which older metadata does not know.
  void PutMergedObject(Serial serial = {LeaderEpoch(0), 1000}) {
    const std::vector<ManifestEntry> objects = ObjectsOf("a");
    ObjectBuilder merged(objects[0].base);
    for (const size_t i : {0U, 1U, 2U}) ASSERT_TRUE(merged.Add(ContentOf("a", objects[i]).batches));
    const BuiltObject built = std::move(merged).Finish(objects[2].end, {}, {}, {1});
    bucket_->objects()[KeysOf("a").DataKey(objects[0].base, {serial, 1})] = Join(built.content);
  }
  void Scrub() {
    Call<admin::v1::StartScrubResponse>(cluster_.admin(), "Tiering/StartScrub",
                                        admin::v1::StartScrubRequest());
    ASSERT_TRUE(Await([&] { return !RootOf("a").damaged.empty(); }));
    ASSERT_TRUE(changes_.AwaitNodes());
  }
  void AwaitRepaired() {
    ASSERT_TRUE(Await([&] { return RootOf("a").damaged.empty(); }));
    RunFor(seconds(10));
    EXPECT_EQ(Finding("damaged_objects"), "");
    for (const ManifestEntry& object : ObjectsOf("a")) ContentOf("a", object);
  }
  admin::v1::DiscardLostRecordsResponse Discard(bool validate_only) {
    auto request = Named<admin::v1::DiscardLostRecordsRequest>("topics/a");
    request.set_validate_only(validate_only);
    if (!validate_only) *request.mutable_ranges() = Discard(true).ranges();
    return Call<admin::v1::DiscardLostRecordsResponse>(cluster_.admin(),
                                                       "Tiering/DiscardLostRecords", request);
  }
  void CreateTopicWithLargeObjects() {
    Configure("cluster", {{"weir.remote.loss.window.ms", "60000"}});
    CreateTopic("a", {{"internal.segment.bytes", "16777216"}, {"local.retention.ms", "1"}});
    AwaitActive("a");
  }
  void AppendBlock(char letter, size_t bytes = kBlockBytes / 2) {
    records::BatchBuilder builder;
    builder.Add(WallNow(), "key", std::string(bytes, letter));
    AppendAtLeader("a", builder.Build());
  }
  void DiscardSecondBlock() {
    const Offset end = LeaderOf("a").high_watermark();
    ASSERT_TRUE(Await([&] { return std::min(StartOn(Leader()), StartOn(Follower())) == end; },
                      seconds(120)));
    const ManifestEntry object = ObjectsOf("a").front();
    ASSERT_EQ(ContentOf("a", object).index.blocks.size(), 3U);
    bucket_->Corrupt(KeyOf(KeysOf("a"), object), kBlockBytes * 3 / 4);
    Scrub();
    Discard(false);
    AwaitRepaired();
  }
};

TEST_F(RepairTest, KeepsTheLastCopyUntilItIsUploadedAgain) {
  CreateTopic("a");
  const Values values = Upload(40);
  Lose(1);
  bucket_->Intercept([](const sim::BucketRequest& request) {
    const bool is_upload =
        request.operation == sim::BucketOperation::kPut && request.key.contains("/data/");
    return is_upload ? std::optional(sim::BucketOutcome::kThrottled) : std::nullopt;
  });
  Scrub();
  Configure("topics/a", {{"local.retention.bytes", "1"}});
  FailOver("a");
  RunFor(seconds(15));
  bucket_->Intercept(nullptr);
  AwaitRepaired();
  EXPECT_GT(StartOn(Leader()), Offset(30));
  EXPECT_EQ(Consume("a"), values);
}

TEST_F(RepairTest, UploadsAnUnreadableObjectAgain) {
  CreateTopic("a");
  const Values values = Upload(40);
  const Values keys = {KeyOf(KeysOf("a"), ObjectsOf("a").at(1)),
                       KeyOf(KeysOf("a"), ObjectsOf("a").at(2))};
  FailReads(sim::BucketOutcome::kDenied,
            [keys](const std::string& key) { return std::ranges::count(keys, key) > 0; });
  Scrub();
  AwaitRepaired();
  Configure("topics/a", {{"local.retention.ms", "1"}});
  ASSERT_TRUE(Await([&] { return StartOn(Leader()) == Offset(40); }));
  EXPECT_EQ(Consume("a"), values);
}

TEST_F(RepairTest, KeepsTheOnlyReadableCopyWhileEveryObjectIsArchived) {
  CreateTopic("a");
  const Values values = Upload(40);
  FailReads(sim::BucketOutcome::kArchived,
            [](const std::string& key) { return key.contains("/data/"); });
  Scrub();
  Configure("topics/a", {{"local.retention.bytes", "1"}});
  RunFor(seconds(30));
  EXPECT_THAT(Finding("damaged_objects"), testing::HasSubstr("unreadable"));
  EXPECT_EQ(Finding("bucket_unavailable"), "");
  EXPECT_EQ(StartOn(Leader()), Offset(0));
  EXPECT_EQ(Consume("a"), values);
}

TEST_F(RepairTest, NeverDropsAnArchivedObjectThatNoReplicaHas) {
  CreateTopic("a");
  const Values values = Upload(40);
  Offload(20);
  const Values keys = {KeyOf(KeysOf("a"), ObjectsOf("a").at(1)),
                       KeysOf("a").ManifestKey(RootOf("a").manifest.value())};
  FailReads(sim::BucketOutcome::kArchived,
            [keys](const std::string& key) { return std::ranges::count(keys, key) > 0; });
  Scrub();
  RunFor(seconds(30));
  EXPECT_THAT(Finding("damaged_objects"), testing::HasSubstr("unreadable"));
  bucket_->Intercept(nullptr);
  AwaitRepaired();
  EXPECT_EQ(Consume("a"), values);
}

TEST_F(RepairTest, AnUncleanLeaderThatIsBehindTheBucketKeepsTheLastCopy) {
  CreateTopic("a", {{"min.insync.replicas", "1"}, {"unclean.leader.election.enable", "true"}});
  Values values = Upload(40);
  const std::string follower = NameOf(Follower());
  cluster_.Kill(follower);
  std::ranges::move(Upload(20), std::back_inserter(values));
  Offload(30);
  Lose(1);
  Scrub();
  cluster_.Kill(NameOf(Leader()));
  cluster_.Restart(follower);
  AwaitRepaired();
  EXPECT_EQ(Consume("a"), values);
}

TEST_F(RepairTest, TakesRecordsAndAbortedTransactionsFromAFollower) {
  CreateTopic("a", {{"min.insync.replicas", "1"}}, 1);
  AppendTransactional();
  AppendAbort();
  Upload(30);
  const NodeId holder = Leader();
  const NodeId added = AddReplica();
  cluster_.Kill(NameOf(holder));
  ASSERT_TRUE(Await([&] { return Leader() == added; }));
  const DataObject before = ContentOf("a", ObjectsOf("a").front());
  Lose(0);
  ASSERT_TRUE(Await([&] { return !RootOf("a").damaged.empty(); }, seconds(120)));
  RunFor(seconds(1));
  EXPECT_THAT(Discard(true).unavailable_nodes(), testing::ElementsAre(holder.value()));
  // The holder falls so far behind that it has to restart its log.
  Upload(30);
  cluster_.Restart(NameOf(holder));
  AwaitRepaired();
  const DataObject after = ContentOf("a", ObjectsOf("a").front());
  EXPECT_EQ(after.batches, before.batches);
  EXPECT_THAT(after.index.aborted, testing::SizeIs(1));
  EXPECT_EQ(RecordOf("a").isr.size(), 2u);
}

TEST_F(RepairTest, ReplacesAManifestsPageAndItsRootObject) {
  CreateTopic("a");
  const Values values = Upload(80);
  for (const bool loses_root : {false, true}) {
    const std::string root = KeysOf("a").ManifestKey(RootOf("a").manifest.value());
    const auto entries = DecodeManifest(bucket_->objects().at(root).view()).value().entries;
    const auto page = std::ranges::find_if(entries, &ManifestEntry::is_page);
    ASSERT_TRUE(loses_root || page != entries.end());
    bucket_->objects().erase(loses_root ? root : KeyOf(KeysOf("a"), *page));
    Scrub();
    AwaitRepaired();
  }
  Configure("topics/a", {{"local.retention.ms", "1"}});
  ASSERT_TRUE(Await([&] { return StartOn(Leader()) == Offset(80); }));
  EXPECT_EQ(Consume("a"), values);
}

TEST_F(RepairTest, RebuildsAManifestFromTheObjects) {
  CreateTopic("a");
  const Values values = Upload(80);
  Offload(60);
  const auto keys = [&] {
    Values all;
    for (const ManifestEntry& object : ObjectsOf("a")) all.push_back(KeyOf(KeysOf("a"), object));
    return all;
  };
  const Values before = keys();
  for (const bool loses_root : {false, true}) {
    const std::string root = KeysOf("a").ManifestKey(RootOf("a").manifest.value());
    const auto entries = DecodeManifest(bucket_->objects().at(root).view()).value().entries;
    const auto page = std::ranges::find_if(entries, &ManifestEntry::is_page);
    ASSERT_TRUE(loses_root || page != entries.end());
    bucket_->objects().erase(loses_root ? root : KeyOf(KeysOf("a"), *page));
    Scrub();
    ASSERT_NO_FATAL_FAILURE(AwaitRepaired());
  }
  EXPECT_EQ(keys(), before);
  EXPECT_EQ(Consume("a"), values);
}

TEST_F(RepairTest, GivesUpOnlyTheObjectThatWasLostWithTheManifest) {
  CreateTopic("a");
  Values values = Upload(40);
  Offload(20);
  const ManifestEntry lost = Lose(1);
  bucket_->objects().erase(KeysOf("a").ManifestKey(RootOf("a").manifest.value()));
  Scrub();
  RunFor(seconds(10));
  EXPECT_THAT(Finding("damaged_objects"), testing::HasSubstr("weir bucket discard a"));
  EXPECT_EQ(Discard(false).record_count(), lost.end - lost.base);
  AwaitRepaired();
  values.erase(values.begin() + lost.base.value(), values.begin() + lost.end.value());
  EXPECT_EQ(Consume("a"), values);
}

TEST_F(RepairTest, DiscardsOnlyTheCorruptBlockOfAnObject) {
  CreateTopicWithLargeObjects();
  for (const char letter : {'a', 'b', 'c'}) AppendBlock(letter);
  DiscardSecondBlock();
  std::string letters;
  for (const std::string& value : Consume("a")) letters += value.front();
  EXPECT_EQ(letters, "ac");
}

TEST_F(RepairTest, DiscardsNothingThatAnUnlistedObjectHas) {
  CreateTopic("a");
  const Values values = Upload(40);
  Offload(20);
  Configure("cluster", {{"weir.remote.loss.window.ms", "3600000"}});
  PutMergedObject();
  Lose(1);
  Scrub();
  Discard(false);
  AwaitRepaired();
  EXPECT_EQ(Consume("a"), values);
}

TEST_F(RepairTest, DiscardsNothingBelowAReplicasStartThatTheObjectsHave) {
  CreateTopic("a");
  const Values values = Upload(40);
  Offload(20);
  Configure("cluster", {{"weir.remote.loss.window.ms", "3600000"}});
  // It stands in for a lost one, so no rebuild has the totals of the manifest.
  PutMergedObject(RootOf("a").manifest.value().serial);
  Lose(1);
  bucket_->objects().erase(KeysOf("a").ManifestKey(RootOf("a").manifest.value()));
  Scrub();
  Discard(false);
  AwaitRepaired();
  EXPECT_EQ(Consume("a"), values);
}

TEST_F(RepairTest, AnOperatorGivesUpOnlyWhatNoReplicaHasOfACompactedTopic) {
  CreateTopic("a", {{"cleanup.policy", "compact"}, {"min.compaction.lag.ms", "3600000"}});
  Values values = Upload(40);
  Offload(20);
  const ManifestEntry lost = Lose(1);
  Scrub();
  RunFor(seconds(10));
  EXPECT_THAT(Finding("damaged_objects"), testing::HasSubstr("weir bucket discard a"));
  EXPECT_EQ(Discard(true).record_count(), lost.end - lost.base);
  EXPECT_EQ(ObjectsOf("a")[1], lost);

  EXPECT_EQ(Discard(false).record_count(), lost.end - lost.base);
  AwaitRepaired();
  values.erase(values.begin() + lost.base.value(), values.begin() + lost.end.value());
  EXPECT_EQ(Consume("a"), values);
  Configure("topics/a", {{"remote.storage.enable", "false"}});
  ASSERT_TRUE(Await([&] { return !RemoteLogOf("a").is_active; }));
  FailOver("a");
  EXPECT_EQ(Consume("a"), values);
}

TEST_F(RepairTest, TransactionsKeepTheirOutcomesWhenTheirMarkersAreDiscarded) {
  CreateTopic("a", {{"min.insync.replicas", "1"}}, 1);
  AppendTransactional();
  AppendTransactional(kProducer + 1);
  Produce("a", 10);
  AppendAbort();
  AppendCommit(kProducer + 1);
  Upload(30);
  Offload(20);
  const ManifestEntry lost = Lose(1);
  ASSERT_TRUE((OffsetRange{lost.base, lost.end}).Contains({Offset(12), Offset(14)}));
  Scrub();
  Discard(false);
  Configure("topics/a", {{"remote.storage.enable", "false"}});
  ASSERT_TRUE(Await([&] { return !RemoteLogOf("a").is_active; }));
  log::Transactions copied;
  for (Offset next; next < lost.end;) {
    std::optional<Result<Bytes>> read;
    LeaderOf("a").settled_log()->Read(next, lost.end, 1,
                                      [&](Result<Bytes> batch) { read = std::move(batch); });
    ASSERT_TRUE(Await([&] { return read.has_value(); }));
    const auto header = records::ParseBatch(read->value().view());
    ASSERT_TRUE(header) << "no batch carries a reader from " << next << " to " << lost.end;
    copied.Apply(*header, read->value().view().substr(records::kHeaderBytes));
    next = header->end_offset();
  }
  EXPECT_THAT(copied.facts().open, testing::IsEmpty());
  EXPECT_THAT(copied.facts().aborted,
              testing::ElementsAre(testing::Field(&log::AbortedTransaction::producer, kProducer)));
}

TEST_F(RepairTest, AnObjectThatIsUploadedAgainKeepsItsOpenTransactions) {
  CreateTopic("a");
  AppendTransactional();
  Produce("a", 20);
  AppendCommit(kProducer);
  Upload(10);
  const log::Producers before = ContentOf("a", ObjectsOf("a")[1]).producers;
  ASSERT_TRUE(before.by_id().at(kProducer).is_in_transaction);
  Lose(1);
  Scrub();
  AwaitRepaired();
  EXPECT_EQ(ContentOf("a", ObjectsOf("a")[1]).producers, before);
}

TEST_F(RepairTest, AnObjectThatIsUploadedAgainKeepsTheBatchesThatMayBeRetried) {
  CreateTopic("a");
  for (const int32_t sequence : {0, 1}) {
    AppendTransactional(kProducer, sequence);
    Produce("a", 10);
  }
  Produce("a", 20);
  AppendCommit(kProducer);
  Upload(10);
  const log::Producers before = ContentOf("a", ObjectsOf("a")[2]).producers;
  Lose(2);
  Scrub();
  AwaitRepaired();
  EXPECT_EQ(ContentOf("a", ObjectsOf("a")[2]).producers, before);
}

TEST_F(RepairTest, APartOfAnUnlistedObjectKeepsItsOpenTransactions) {
  CreateTopic("a");
  AppendTransactional();
  Produce("a", 20);
  AppendCommit(kProducer);
  Upload(20);
  Offload(20);
  Configure("cluster", {{"weir.remote.loss.window.ms", "3600000"}});
  PutMergedObject();
  Lose(1);
  Scrub();
  Discard(false);
  AwaitRepaired();
  EXPECT_THAT(ContentOf("a", ObjectsOf("a")[1]).producers.by_id(),
              testing::Contains(testing::Pair(
                  kProducer, testing::Field(&log::Producers::Producer::is_in_transaction, true))));
}

TEST_F(RepairTest, ADiscardLeavesNoMarkerToAnObjectThatMayBePutBack) {
  CreateTopic("a");
  for (const int i : {0, 1}) AppendTransactional(kProducer + i);
  for (const char letter : {'a', 'b', 'c'}) AppendBlock(letter, 3000);
  for (const int i : {0, 1}) AppendCommit(kProducer + i);
  Upload(40);
  Offload(20);
  const ManifestEntry small = Lose(1);
  ASSERT_EQ(small.end - small.base, 1);
  Scrub();
  RunFor(seconds(5));
  const ManifestEntry next = Lose(2);
  EXPECT_EQ(Discard(false).record_count(), 0);
  EXPECT_EQ(Discard(false).record_count(), next.end - small.base);
  AwaitRepaired();
}

TEST_F(RepairTest, ADiscardReportsAPreviousObjectThatIsLostToo) {
  CreateTopic("a");
  Upload(60);
  Offload(30);
  const ManifestEntry later = Lose(2);
  Scrub();
  RunFor(seconds(5));
  const ManifestEntry earlier = Lose(1);
  EXPECT_EQ(Discard(false).record_count(), 0);
  EXPECT_EQ(Discard(false).record_count(), later.end - earlier.base);
  AwaitRepaired();
}

TEST_F(RepairTest, ASmallDiscardedBlockGetsTheMarkerThatItHad) {
  CreateTopicWithLargeObjects();
  for (int i = 0; i < 5; ++i) AppendTransactional(kProducer + i);
  AppendBlock('a');
  AppendBlock('b');
  AppendCommit(kProducer + 2);
  AppendBlock('c');
  for (const int i : {0, 1, 3, 4}) AppendCommit(kProducer + i);
  DiscardSecondBlock();
  const Bytes gap = ContentOf("a", ObjectsOf("a").at(1)).batches;
  EXPECT_EQ(records::ParseBatch(gap.view()).value().producer_id, kProducer + 2);
}

TEST(GapBatches, SpendScarceOffsetsOnTheCommitsThatAreLost) {
  DataObject before;
  before.index.end = Offset(3);
  for (const int64_t id : {0, 1, 2}) {
    before.producers.Apply({.base_offset = Offset(id),
                            .attributes = records::kTransactionalBit,
                            .producer_id = ProducerId(id),
                            .count = 1});
  }
  const auto marker = [](int64_t id, bool commits) {
    return records::BatchOf({{ProducerId(id), ProducerEpoch(0)}, commits}, {1});
  };
  const DataObject next{
      .batches = Join(Pieces{marker(0, true), marker(1, false), marker(1, true), marker(2, true)})};
  const Bytes gap =
      GapBatches(before, {Offset(3), Offset(4)}, LeaderEpoch(0), CommittingProducers(next));
  const records::BatchHeader header = records::ParseBatch(gap.view()).value();
  EXPECT_EQ(header.size(), gap.size());
  EXPECT_EQ(header.producer_id, ProducerId(1));
}

TEST(AbortMarkers, EmptyAnAbortedBatchWhoseMarkerIsLost) {
  records::BatchBuilder builder;
  builder.Add({1}, "key", "aborted");
  builder.SetProducer(ProducerId(1), ProducerEpoch(0), 0);
  builder.SetAttributes(records::kTransactionalBit);
  std::vector<log::AbortedTransaction> aborted{{ProducerId(1), Offset(0), Offset(5), Offset(6)}};
  const Bytes kept = Join(AbortMarkers().WithoutUnmarked(builder.Build(), aborted));
  EXPECT_EQ(records::ParseBatch(kept.view()).value().count, 0);
  EXPECT_THAT(aborted, testing::IsEmpty());
}

TEST(AbortMarkers, AreNotThoseOfALaterTransactionAtTheSameOffset) {
  AbortMarkers markers;
  // A download that starts again finds them twice.
  for (int round = 0; round < 2; ++round) {
    for (const auto& [offset, commits] : {std::pair(3, true), {5, false}}) {
      std::string marker =
          records::BatchOf({{ProducerId(1), ProducerEpoch(0)}, commits}, {1}).ToString();
      records::Stamp(marker.data(), Offset(offset), LeaderEpoch(1));
      markers.Find(Bytes::FromString(marker));
    }
    EXPECT_FALSE(markers.Has({ProducerId(1), Offset(0), Offset(5), Offset(6)}));
    EXPECT_TRUE(markers.Has({ProducerId(1), Offset(4), Offset(5), Offset(6)}));
  }
}

class TurningOffTest : public ReplicaCopiesTest {
 protected:
  void TurnOff(bool deletes) {
    Configure("topics/a", {{"remote.storage.enable", "false"},
                           {"remote.log.delete.on.disable", deletes ? "true" : "false"}});
  }
  void AwaitOff() {
    ASSERT_TRUE(Await([&] { return !RemoteLogOf("a").is_active; }));
    ASSERT_TRUE(changes_.AwaitNodes());
  }
};

TEST_F(TurningOffTest, EveryReplicaDownloadsWhatOnlyTheBucketHas) {
  CreateTopic("a", {}, 3);
  Values values = Upload(60);
  Offload(40);
  TurnOff(false);
  std::ranges::move(Produce("a", 30), std::back_inserter(values));
  AwaitOff();
  RestartAllNodes();
  for (const metadata::Replica& replica : RecordOf("a").replicas) {
    EXPECT_EQ(StartOn(replica.node), Offset(0));
  }
  FailOver("a");
  EXPECT_EQ(Consume("a"), values);
}

TEST_F(TurningOffTest, DeletionKeepsWhatTheLeaderHasOnDiskEvenWithoutTheBucket) {
  CreateTopic("a", {}, 1);
  const Values values = Upload(60);
  Offload(20);
  Values kept(values.begin() + StartOn(Leader()).value(), values.end());
  AddReplica();
  bucket_->faults().state = sim::BucketFaults::State::kDown;
  TurnOff(true);
  AwaitOff();
  bucket_->Heal();
  FailOver("a");
  FailOver("a");
  EXPECT_THAT(kept, testing::Not(testing::IsEmpty()));
  EXPECT_EQ(Consume("a"), kept);
}

TEST_F(TurningOffTest, WaitsForAnOfflineReplicaAndSaysSo) {
  CreateTopic("a");
  const Values values = Upload(40);
  Offload(20);
  const NodeId offline = Follower();
  cluster_.Kill(NameOf(offline));
  TurnOff(false);
  RunFor(seconds(30));
  EXPECT_THAT(Finding("bucket_download_stalled"),
              testing::HasSubstr("node " + std::to_string(offline.value()) + " cannot be asked"));
  EXPECT_EQ(Tiering().state(), admin::v1::TopicTiering::STATE_TURNING_OFF);
  EXPECT_EQ(Tiering().partitions(0).download_lag_offsets(), 40);
  cluster_.Restart(NameOf(offline));
  AwaitOff();
  RunFor(seconds(10));
  EXPECT_EQ(Finding("bucket_download_stalled"), "");
  FailOver("a");
  EXPECT_EQ(Consume("a"), values);
}

TEST_F(TurningOffTest, CanBeCalledOffHalfWay) {
  CreateTopic("a");
  Values values = Upload(80);
  Offload(60);
  TurnOff(false);
  ASSERT_TRUE(Await([&] { return StartOn(Leader()) < Offset(40); }));
  Configure("topics/a", {{"remote.storage.enable", "true"}, {"local.retention.bytes", "1"}});
  std::ranges::move(Upload(20), std::back_inserter(values));
  EXPECT_TRUE(Await([&] { return StartOn(Follower()) > Offset(80); }));
  EXPECT_EQ(Consume("a"), values);
}

}  // namespace
}  // namespace weir::tier
