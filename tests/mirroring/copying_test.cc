// SPDX-License-Identifier: Apache-2.0
// What a copy contains, and what can be done with it.
#include "common/api/caveats.h"
#include "common/metadata/mirror.h"
#include "proto/admin/queues.pb.h"
#include "proto/admin/routes.pb.h"
#include "proto/admin/tiering.pb.h"
#include "storage/kafka/schema/metadata.h"
#include "tests/mirroring/mirror_fixture.h"

namespace weir::mirroring {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class Copying : public MirrorTest {
 protected:
  static Settings Tiered() {
    return {{"remote.storage.enable", "true"},
            {"internal.segment.bytes", "1000"},
            {"local.retention.bytes", "1"}};
  }
  void AwaitLocalStartAbove(Region& region, int64_t offset) {
    EXPECT_TRUE(Eventually([&] {
      const auto tiering = region.Call<v1::TopicTiering>(
          "Tiering/GetTopicTiering", Named<v1::GetTopicTieringRequest>("topics/orders"));
      return !tiering.partitions().empty() && tiering.partitions(0).local_start_offset() > offset;
    }));
  }
  // Writes 3 records that are committed, and 2 that are aborted around them.
  void InterleaveTransactions() {
    auto aborted = east_.Begin("aborts", kOrders, {"x0", "x1"});
    auto committed = east_.Begin("commits", kOrders, {"c0", "c1", "c2"});
    EXPECT_TRUE(east_.Run(committed.Commit()));
    EXPECT_TRUE(east_.Run(aborted.Abort()));
    RunFor(std::chrono::milliseconds(100));
  }
};

TEST_F(Copying, KeepsCommittedAbortedAndOpenTransactions) {
  InterleaveTransactions();
  auto open = east_.Begin("open", kOrders, {"o0"});
  east_.Write(kOrders, {"behind"});
  StartMirror();
  ExpectExactCopy();
  EXPECT_THAT(ValuesOf(west_.Read(kOrders)), ElementsAre("c0", "c1", "c2"));
  EXPECT_EQ(Status().open_transactions(), 1);

  ASSERT_TRUE(east_.Run(open.Commit()));
  RunFor(seconds(1));
  ExpectExactCopy();
  EXPECT_THAT(ValuesOf(west_.Read(kOrders)), ElementsAre("c0", "c1", "c2", "o0", "behind"));
}

TEST_F(Copying, KeepsTheGapsOfCompaction) {
  east_.Configure("topics/orders", {{"cleanup.policy", "compact"},
                                    {"internal.segment.bytes", "500"},
                                    {"min.cleanable.dirty.ratio", "0.01"}});
  east_.Write(kOrders, {"first"});
  for (int round = 0; round < 5; ++round) {
    ASSERT_TRUE(
        east_.Produce(kOrders, BatchOf({"a", "kept" + std::to_string(round)}, east_.now())));
    east_.Write(kOrders, {"a", "b", "c"});
  }
  east_.Write(kOrders, Numbered("last", 10));
  RunFor(seconds(3));
  ASSERT_EQ(east_.Read(kOrders).size(), 19u);
  StartMirror();
  ExpectExactCopy();
  EXPECT_EQ(Status().skipped_offsets(), 0);

  for (const std::string& node : west_.cluster().node_names()) west_.cluster().PowerLoss(node);
  west_.Heal();
  ExpectExactCopy();
}

TEST_F(Copying, BeginsAtALogStartWithinABatch) {
  east_.Write(kOrders, Numbered("gone", 5));
  ASSERT_TRUE(east_.Produce(kOrders, BatchOf(Numbered("a", 4), east_.now())));
  east_.Write(kOrders, {"b"});
  east_.Trim(kOrders, 7);
  StartMirror();
  ExpectExactCopy();
  EXPECT_EQ(west_.Read(kOrders), (ValuesByOffset{{7, "a2"}, {8, "a3"}, {9, "b"}}));
  EXPECT_EQ(Status().skipped_offsets(), 0);
}

TEST_F(Copying, ContinuesAnEmptiedPartitionInALaterEpoch) {
  east_.Write(kOrders, Numbered("gone", 3));
  east_.MoveLeader(kOrders);
  east_.Write(kOrders, Numbered("gone", 3));
  east_.MoveLeader(kOrders);
  east_.Trim(kOrders, 6);
  StartMirror();
  ExpectExactCopy();
  west_.MoveLeader(kOrders);
  east_.Write(kOrders, {"a"});
  ExpectExactCopy();
  EXPECT_EQ(west_.Read(kOrders), (ValuesByOffset{{6, "a"}}));
}

TEST_F(Copying, KeepsCompressedAndLargeBatches) {
  using enum codec::Compression;
  east_.Configure("topics/orders", {{"max.message.bytes", "3000000"}});
  for (const codec::Compression compression : {kGzip, kSnappy, kLz4, kZstd}) {
    ASSERT_TRUE(east_.Produce(kOrders, BatchOf(Numbered("a", 50), east_.now(), compression)));
  }
  east_.Write(kOrders, {std::string(700'000, 'x'), "behind"});
  // Neither the destination's compression nor its size limit applies to a copy.
  west_.Configure("cluster", {{"compression.type", "gzip"}});
  StartMirror([](v1::MirrorSpec& spec) {
    spec.add_excluded_settings("max.message.bytes");
    spec.add_excluded_settings("compression.type");
  });
  ExpectExactCopy();
  EXPECT_EQ(west_.ReadLog(kOrders).high_watermark, 202);
}

TEST_F(Copying, ReadsASourceThatHasItsRecordsOnlyInItsBucket) {
  east_.Configure("topics/orders", Tiered());
  InterleaveTransactions();
  east_.Write(kOrders, Numbered("a", 60));
  AwaitLocalStartAbove(east_, 30);
  StartMirror();
  AwaitCopy();
  EXPECT_EQ(west_.ReadLog(kOrders), east_.ReadLog(kOrders));
  EXPECT_EQ(west_.Read(kOrders), east_.Read(kOrders));
  EXPECT_EQ(west_.Read(kOrders).size(), 63u);
}

TEST_F(Copying, TiersTheCopyAndGoesOnAfterARestart) {
  east_.Write(kOrders, Numbered("gone", 4));
  east_.Trim(kOrders, 4);
  StartMirror([](v1::MirrorSpec& spec) {
    for (const auto& [key, value] : Tiered()) spec.add_excluded_settings(key);
  });
  west_.Configure("topics/orders", Tiered());
  InterleaveTransactions();
  east_.Write(kOrders, Numbered("a", 60));
  AwaitLocalStartAbove(west_, 30);
  for (const std::string& node : west_.cluster().node_names()) west_.cluster().Kill(node);
  west_.Heal();
  east_.Write(kOrders, {"b"});
  AwaitCopy();
  EXPECT_EQ(west_.ReadLog(kOrders), east_.ReadLog(kOrders));
  EXPECT_EQ(west_.Read(kOrders), east_.Read(kOrders));

  Promote(west_);
  AwaitWritable(west_);
  west_.Write(kOrders, {"local"});
  EXPECT_EQ(west_.Read(kOrders).size(), 65u);
}

TEST_F(Copying, RefusesProducers) {
  east_.Write(kOrders, {"a"});
  StartMirror();
  const Answer<int64_t> refused = west_.Produce(kOrders, BatchOf({"local"}, west_.now()));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::kPolicyViolation);
  EXPECT_THAT(refused.error().message, HasSubstr("weir mirror promote"));

  kafka::coordinated::Transactor local(west_.agent(), "local", seconds(1));
  west_.Run(local.Init());
  EXPECT_FALSE(west_.Run(local.Produce(west_.topic(kOrders), PartitionIndex(0), {{"k", "v"}})));
  // The transaction times out, and its marker must not take an offset of the source's.
  RunFor(seconds(15));
  east_.Write(kOrders, {"b"});
  ExpectExactCopy();
}

TEST_F(Copying, FeedsAQueueAndARoute) {
  StartMirror();
  west_.CreateTopic("routed");
  auto route = Named<v1::CreateRouteRequest>("routes/all");
  route.set_source(kOrders);
  route.set_from_beginning(true);
  route.add_rules()->set_pattern("{}");
  route.mutable_rules(0)->set_target("routed");
  west_.Call<v1::CreateRouteResponse>("Routes/CreateRoute", route);
  west_.Configure("groups/workers", {{"share.auto.offset.reset", "earliest"},
                                     {"share.isolation.level", "read_committed"}});
  InterleaveTransactions();

  auto receive = Named<v1::ReceiveRecordsRequest>("queues/workers");
  receive.set_topic(kOrders);
  Values received;
  EXPECT_TRUE(Eventually([&] {
    const auto got = west_.Try<v1::ReceiveRecordsResponse>("Queues/ReceiveRecords", receive)
                         .value_or(v1::ReceiveRecordsResponse());
    for (const auto& record : got.records()) received.push_back(record.value());
    return received.size() >= 3 && west_.Read("routed").size() >= 3;
  }));
  EXPECT_THAT(received, ElementsAre("c0", "c1", "c2"));
  EXPECT_THAT(ValuesOf(west_.Read("routed")), ElementsAre("c0", "c1", "c2"));
}

TEST_F(Copying, SurvivesPowerFailuresOfLeadersOnBothSides) {
  StartMirror();
  for (int round = 0; round < 6; ++round) {
    Region& region = round % 2 == 0 ? west_ : east_;
    const std::string leader = region.LeaderOf(kOrders);
    // The west loses its leader while that copies.
    world_.After(std::chrono::milliseconds(3 + round), [&] { region.cluster().PowerLoss(leader); });
    if (&region == &east_) RunFor(seconds(8));
    east_.Write(kOrders, Numbered("round" + std::to_string(round) + "-", 10));
    RunFor(std::chrono::milliseconds(20));
    region.Heal();
  }
  ExpectExactCopy();
  EXPECT_EQ(west_.Read(kOrders).size(), 60u);
}

TEST_F(Copying, StaysAboveTheSourcesLeaderEpochs) {
  constexpr int32_t kRaise = 5000;
  StartMirror();
  // The proxy cannot lower the epochs of requests, so the source is told none.
  east_.proxy().Rewrite<kafka::MetadataApi>([](const auto&, auto& response) {
    for (auto& topic : response.topics) {
      for (auto& partition : topic.partitions) partition.leader_epoch = -1;
    }
  });
  RewriteFetched(east_.proxy(), [](FetchedPartition& partition) {
    std::string batch = Join(partition.records.value_or(Pieces())).ToString();
    if (!batch.empty()) records::Stamp(batch.data(), Offset(0), LeaderEpoch(kRaise));
    partition.records = Pieces{Bytes::FromString(batch)};
  });
  UpdateMirror([](v1::MirrorSpec& spec) { spec.set_sync_interval_ms(300); });
  east_.Write(kOrders, {"a"});
  AwaitCopy();
  EXPECT_GE(west_.PartitionOf(kOrders).leader_epoch.value(), kRaise + metadata::kMirrorEpochMargin);
  ExpectEqualReplicas(west_);
}

TEST_F(Copying, FormsAChainWhoseMiddleCanBePromoted) {
  Region& north = AddRegion("north");
  InterleaveTransactions();
  StartMirror();
  CreateMirror(north, SpecOf(west_));
  east_.Begin("open", kOrders, {"o0"});
  east_.Write(kOrders, {"a"});
  AwaitCopy();
  ExpectExactCopy(east_, north);

  FailOver(west_);
  AwaitWritable(west_);
  west_.Write(kOrders, {"west"});
  ExpectExactCopy(west_, north);
  Promote(north);
  AwaitWritable(north);
  north.Write(kOrders, {"north"});
  EXPECT_THAT(ValuesOf(north.Read(kOrders)), ElementsAre("c0", "c1", "c2", "a", "west", "north"));
}

TEST_F(Copying, KeepsToItsThrottle) {
  constexpr int64_t kRate = 50'000;
  StartMirror([](v1::MirrorSpec& spec) { spec.set_bytes_per_second(kRate); });
  const Instant began = world_.now();
  // Each batch has its value twice, so these are 1,000,000 bytes.
  east_.Write(kOrders, Values(100, std::string(5000, 'x')));
  AwaitCopy();
  EXPECT_GT(world_.now() - began, seconds(17));
  EXPECT_LT(world_.now() - began, seconds(23));
  EXPECT_THAT(west_.Health(), testing::Not(HasSubstr("irror")));
}

TEST_F(Copying, WaitsAsLongAsTheSourcesQuotaSays) {
  StartMirror();
  int fetches = 0;
  east_.proxy().Rewrite<kafka::FetchApi>([&](const auto&, auto& response) {
    ++fetches;
    response.throttle_time_ms = 5000;
  });
  RunFor(seconds(12));
  EXPECT_EQ(fetches, 3);
}

TEST_F(Copying, DoesNotKnowItsLagAfterAPauseUntilTheSourceResponds) {
  StartMirror();
  west_.Call<v1::PauseMirrorResponse>("Mirrors/PauseMirror",
                                      Named<v1::PauseMirrorRequest>(kMirror));
  RunFor(seconds(1));
  east_.Write(kOrders, {"a"});
  east_.proxy().Cut();
  west_.Call<v1::ResumeMirrorResponse>("Mirrors/ResumeMirror",
                                       Named<v1::ResumeMirrorRequest>(kMirror));
  EXPECT_TRUE(api::HasCaveat(Status(), "lag", api::kUnknown));
}

TEST_F(Copying, AsksTheSourceNothingWhileItIsPaused) {
  StartMirror();
  west_.Call<v1::PauseMirrorResponse>("Mirrors/PauseMirror",
                                      Named<v1::PauseMirrorRequest>(kMirror));
  RunFor(seconds(1));
  const size_t bytes = east_.proxy().response_bytes();
  east_.Write(kOrders, {"a"});
  RunFor(seconds(15));
  EXPECT_EQ(east_.proxy().response_bytes(), bytes);
  EXPECT_THAT(west_.Read(kOrders), IsEmpty());
  EXPECT_GE(Status().lag_ms(), 15'000);
  west_.Call<v1::ResumeMirrorResponse>("Mirrors/ResumeMirror",
                                       Named<v1::ResumeMirrorRequest>(kMirror));
  ExpectExactCopy();
}

}  // namespace
}  // namespace weir::mirroring
