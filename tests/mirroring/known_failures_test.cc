// SPDX-License-Identifier: Apache-2.0
// Each of these has gone wrong in another implementation of mirroring (docs/design/simulation.md).
#include "common/records/batch_builder.h"
#include "tests/mirroring/mirror_fixture.h"

namespace weir::mirroring {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;
using testing::IsEmpty;

using KnownFailure = MirrorTest;

Bytes IdempotentBatch(const std::string& value, int64_t producer, int16_t epoch, WallTime now) {
  records::BatchBuilder batch;
  batch.SetProducer(ProducerId(producer), ProducerEpoch(epoch), 0);
  batch.Add(now, value, value);
  return batch.Build();
}

// redpanda#31659
TEST_F(KnownFailure, CollidingProducerIdsLoseNoWriteAfterAFailover) {
  for (const int64_t producer : {0, 1, 2}) {
    ASSERT_TRUE(east_.Produce(kOrders, IdempotentBatch("east", producer, 0, east_.now())));
  }
  ASSERT_TRUE(east_.Produce(kOrders, IdempotentBatch("east", 3, 9, east_.now())));
  StartMirror();
  FailOver(west_);
  AwaitWritable(west_);
  const auto produce = [&](int64_t producer) {
    return west_.Produce(kOrders, IdempotentBatch("west", producer, 0, west_.now())).value_or(-1);
  };
  EXPECT_EQ(produce(0), 5);
  west_.MoveLeader(kOrders);
  EXPECT_EQ(produce(1), 6);
  for (const std::string& node : west_.cluster().node_names()) west_.cluster().PowerLoss(node);
  west_.Heal();
  EXPECT_EQ(produce(2), 7);
  EXPECT_EQ(produce(3), 8) << "a copied producer's epoch fences a new one";
  EXPECT_EQ(produce(0), 5) << "a new producer's retry is written twice";
}

// redpanda#30785
TEST_F(KnownFailure, ALeaderChangeDeletesNoRecordThatTheSourceStillHas) {
  east_.Write(kOrders, Numbered("a", 10));
  east_.Trim(kOrders, 2);
  StartMirror([](v1::MirrorSpec& spec) { spec.set_follow_deletions(true); });
  for (int round = 0; round < 3; ++round) {
    west_.MoveLeader(kOrders);
    east_.Write(kOrders, {"b"});
    east_.MoveLeader(kOrders);
    ExpectExactCopy();
  }
  EXPECT_EQ(west_.Read(kOrders).size(), 11u);
}

// redpanda#30996
TEST_F(KnownFailure, AnIdlePartitionFollowsTheSourcesLogStart) {
  east_.Write(kOrders, Numbered("a", 10));
  StartMirror([](v1::MirrorSpec& spec) { spec.set_follow_deletions(true); });
  for (const int64_t start : {4, 10}) {
    east_.Trim(kOrders, start);
    // ReadLog cannot follow a log start that moves while it reads.
    RunFor(seconds(5));
    EXPECT_EQ(west_.ReadLog(kOrders).start, start);
  }
}

// redpanda#29861. A mirror has no start time, and this is the nearest to one.
TEST_F(KnownFailure, AStartAtTheEndCopiesNothing) {
  east_.Write(kOrders, Numbered("a", 10));
  east_.Trim(kOrders, 10);
  StartMirror();
  Promote(west_);
  AwaitWritable(west_);
  EXPECT_THAT(west_.Read(kOrders), IsEmpty());
  EXPECT_EQ(west_.ReadLog(kOrders).start, 10);
  EXPECT_EQ(west_.Produce(kOrders, BatchOf({"local"}, west_.now())), 11);
}

// redpanda#31300
TEST_F(KnownFailure, AnIdlePartitionHasNoNegativeLag) {
  east_.Write(kOrders, Numbered("a", 5));
  east_.CreateTopic("busy", 3);
  StartMirror();
  east_.proxy().Rewrite<kafka::FetchApi>([](const auto& request, auto&) {
    EXPECT_EQ(request.session_epoch, -1) << "a session would leave idle partitions out";
  });
  for (int round = 0; round < 9; ++round) {
    east_.Write("busy", {"b"}, round % 3);
    RunFor(seconds(1));
    EXPECT_EQ(Status().lag(), 0);
    EXPECT_EQ(Status().source_high_watermark(), 5);
    EXPECT_LT(Status().lag_ms(), 1500);
  }
  // A new leader's high watermark can be below what was copied from the old one.
  RewriteFetched(east_.proxy(), [](FetchedPartition& partition) { partition.high_watermark = 3; });
  RunFor(seconds(1));
  EXPECT_EQ(Status().lag(), 0);
}

// redpanda#27749. A mirror asks for no session, but a source may still respond with these.
TEST_F(KnownFailure, AnInvalidFetchSessionDoesNotStallTheCopy) {
  StartMirror();
  std::vector errors = {ErrorCode::kFetchSessionIdNotFound, ErrorCode::kInvalidFetchSessionEpoch};
  east_.proxy().Rewrite<kafka::FetchApi>([&](const auto&, auto& response) {
    if (errors.empty()) return;
    response = {.error_code = std::to_underlying(errors.back())};
    errors.pop_back();
  });
  east_.Write(kOrders, {"a"});
  EXPECT_TRUE(Eventually([&] { return west_.Read(kOrders).size() == 1; }, seconds(2)));
  EXPECT_THAT(errors, IsEmpty());
}

// Confluent's Cluster Linking
TEST_F(KnownFailure, NoTransactionHangsAfterAFailover) {
  east_.Begin("first", kOrders, {"x"});
  east_.Write(kOrders, {"a"});
  east_.Begin("second", kOrders, {"y"});
  StartMirror();
  EXPECT_THAT(west_.Read(kOrders), IsEmpty());
  FailOver(west_);
  EXPECT_EQ(AwaitWritable(west_).open_transactions(), 2);
  EXPECT_THAT(ValuesOf(west_.Read(kOrders)), ElementsAre("a"));
  // It has the id that "first" had in the east, and must not commit that one's record.
  ASSERT_TRUE(west_.Run(west_.Begin("first", kOrders, {"b"}).Commit()));
  west_.MoveLeader(kOrders);
  RunFor(seconds(1));
  EXPECT_THAT(ValuesOf(west_.Read(kOrders)), ElementsAre("a", "b"));
}

// kafka#22610
TEST_F(KnownFailure, AnActiveGroupIsNotRewound) {
  east_.Write(kOrders, Numbered("a", 10));
  east_.Commit("billing", kOrders, {2});
  StartMirror();
  ASSERT_TRUE(Eventually([&] { return west_.Committed("billing", kOrders).offset == 2; }));
  const auto member = kafka::coordinated::Member::Make(
      west_.agent(),
      {.group = "billing", .topic = west_.topic(kOrders), .session_timeout = seconds(30)});
  ASSERT_TRUE(Eventually([&] { return west_.Run(member->Beat()) && !member->owned().empty(); }));
  ASSERT_EQ(west_.Run(member->Commit(member->standing(), {PartitionIndex(0), Offset(8)})),
            ErrorCode::kNone);

  east_.Commit("billing", kOrders, {3});
  RunFor(seconds(3));
  EXPECT_EQ(west_.Committed("billing", kOrders).offset, 8);
  EXPECT_THAT(Describe(west_).mirror().sync().active_groups(), ElementsAre("billing"));
  Promote(west_);
  AwaitWritable(west_);
  EXPECT_EQ(west_.Committed("billing", kOrders).offset, 8);
}

// kafka#13178
TEST_F(KnownFailure, AGroupIsNotPlacedBeyondTheEnd) {
  east_.Write(kOrders, Numbered("a", 3));
  StartMirror();
  RewriteFetched(east_.proxy(), [](FetchedPartition& partition) { partition.records = Pieces(); });
  east_.Write(kOrders, Numbered("b", 7));
  east_.Commit("billing", kOrders, {9});
  RunFor(seconds(3));
  EXPECT_EQ(west_.Committed("billing", kOrders).offset, 3);
  east_.proxy().Reset();
  EXPECT_TRUE(Eventually([&] { return west_.Committed("billing", kOrders).offset == 9; }));
}

// kafka#22380
TEST_F(KnownFailure, RecordsOfAPurgedOrRecreatedTopicAreNotSkippedSilently) {
  east_.CreateTopic("invoices");
  for (const char* topic : {kOrders, "invoices"}) east_.Write(topic, Numbered("a", 3));
  StartMirror();
  AwaitCopy("invoices");
  east_.proxy().Cut();
  east_.Write(kOrders, Numbered("purged", 3));
  east_.Trim(kOrders, 6);
  east_.DeleteTopic("invoices");
  east_.CreateTopic("invoices");
  for (const char* topic : {kOrders, "invoices"}) east_.Write(topic, Numbered("b", 5));
  east_.proxy().Reset();

  AwaitProblem(v1::MirrorProblem::CAUSE_EXPIRED, "offsets from 3 to 5");
  EXPECT_TRUE(Eventually([&] { return west_.Health().contains("created again"); }));
  for (const char* topic : {kOrders, "invoices"}) {
    EXPECT_EQ(ValuesOf(west_.Read(topic)), Numbered("a", 3));
  }
}

}  // namespace
}  // namespace weir::mirroring
