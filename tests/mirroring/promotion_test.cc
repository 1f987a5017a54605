// SPDX-License-Identifier: Apache-2.0
// Promotions and failovers.
#include <optional>

#include "common/metadata/mirror.h"
#include "storage/kafka/schema/offset_for_leader_epoch.h"
#include "tests/mirroring/mirror_fixture.h"

namespace weir::mirroring {
namespace {

using metadata::MirrorPhase;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;

class Promotion : public MirrorTest {
 protected:
  enum class Step { kRequested, kSealing, kBatchesAppended, kBatchesCommitted, kPromoted };
  enum class Victim { kLeader, kAllNodes, kController };

  v1::MirrorTopic Orders() { return Describe(west_).topics(0); }

  // Calls `check` with a new topic for each step and each victim.
  void AtEachStep(const std::function<void(const std::string& topic, Step, Victim)>& check) {
    StartMirror();
    int count = 0;
    for (const Step step : {Step::kRequested, Step::kSealing, Step::kBatchesAppended,
                            Step::kBatchesCommitted, Step::kPromoted}) {
      for (const Victim victim : {Victim::kLeader, Victim::kAllNodes, Victim::kController}) {
        const std::string topic = "crash-" + std::to_string(++count);
        SCOPED_TRACE(topic);
        east_.CreateTopic(topic);
        east_.Write(topic, {"a", "b"});
        check(topic, step, victim);
        EXPECT_FALSE(crash_) << "the step was never reached";
        if (HasFailure()) return;
        east_.DeleteTopic(topic);
        west_.DeleteTopic(topic);
      }
    }
  }

  // The west's victims lose power for half a second, as soon as the topic reaches the step.
  void ArmCrash(const std::string& topic, Step step, Victim victim) {
    const std::string leader = west_.LeaderOf(topic);
    crash_ = {{TopicId(west_.topic(topic).id), PartitionIndex(0)},
              leader,
              east_.ReadLog(topic).high_watermark,
              step};
    Values victims = {leader};
    if (victim == Victim::kAllNodes) victims = west_.cluster().node_names();
    if (victim == Victim::kController) victims = west_.cluster().controller_names();
    world_.Observe([this, victims] {
      if (!crash_ || !IsReached(*crash_)) return;
      crash_.reset();
      for (const std::string& name : victims) {
        world_.After({}, [this, name] { west_.cluster().PowerLoss(name); });
        world_.After(std::chrono::milliseconds(500),
                     [this, name] { west_.cluster().Restart(name); });
      }
    });
  }

  // It must not be sealed again once it is writable, which would abort the new transaction.
  void ExpectToGoOn(const std::string& topic, const Values& copied) {
    RunFor(seconds(1));
    west_.Heal();
    auto local = west_.Begin("local", topic, {"local"});
    west_.MoveLeader(topic);
    ASSERT_TRUE(west_.Run(local.Commit()));
    ExpectEqualReplicas(west_, topic);
    Values expected = copied;
    expected.emplace_back("local");
    EXPECT_EQ(ValuesOf(west_.Read(topic)), expected);
  }

 private:
  struct Crash {
    PartitionId id;
    std::string leader;
    int64_t copied_end = 0;
    Step step = Step::kRequested;
  };

  bool IsReached(const Crash& crash) {
    const MirrorPhase phase =
        west_.cluster().metadata().mirrored_topics.Find(crash.id.topic)->phase;
    const ReplicaEnds ends = west_.EndsAt(crash.leader, crash.id).value_or(ReplicaEnds());
    switch (crash.step) {
      case Step::kRequested:
        return phase > MirrorPhase::kCopying;
      case Step::kSealing:
        return phase >= MirrorPhase::kSealing;
      case Step::kBatchesAppended:
        return ends.log_end > crash.copied_end;
      case Step::kBatchesCommitted:
        return ends.high_watermark > crash.copied_end;
      case Step::kPromoted:
        return phase == MirrorPhase::kPromoted;
    }
    std::unreachable();
  }

  std::optional<Crash> crash_;
};

TEST_F(Promotion, WaitsForTheSourceOpenTransactionsAndTheLastOffsets) {
  StartMirror();
  east_.proxy().Cut();
  east_.Write(kOrders, {"a"});
  auto open = east_.Begin("open", kOrders, {"b"});
  Promote(west_);
  RunFor(seconds(3));
  EXPECT_EQ(Orders().state(), v1::MirrorTopic::STATE_PROMOTING);

  east_.proxy().Reset();
  AwaitCopy();
  EXPECT_TRUE(Eventually([&] { return Orders().waiting_for().contains("transaction"); }))
      << Orders().DebugString();
  EXPECT_FALSE(west_.Produce(kOrders, BatchOf({"early"}, west_.now())));

  east_.Commit("billing", kOrders, {2});
  ASSERT_TRUE(east_.Run(open.Commit()));
  const v1::MirrorTopic promoted = AwaitWritable(west_);
  EXPECT_EQ(promoted.state(), v1::MirrorTopic::STATE_PROMOTED);
  EXPECT_EQ(promoted.open_transactions(), 0);
  EXPECT_EQ(Status().copied_end_offset(), 3);
  EXPECT_EQ(west_.Committed("billing", kOrders).offset, 2);
  west_.Write(kOrders, {"c"});
  EXPECT_EQ(west_.Read(kOrders), (ValuesByOffset{{0, "a"}, {1, "b"}, {4, "c"}}));
}

TEST_F(Promotion, WaitsForRecordsThatAreNotCopiedYet) {
  StartMirror();
  RewriteFetched(east_.proxy(), [](FetchedPartition& partition) { partition.records = Pieces(); });
  east_.Write(kOrders, {"a"});
  Promote(west_);
  RunFor(seconds(3));
  EXPECT_EQ(Orders().state(), v1::MirrorTopic::STATE_PROMOTING);
  east_.proxy().Reset();
  AwaitWritable(west_);
  EXPECT_THAT(ValuesOf(west_.Read(kOrders)), ElementsAre("a"));
}

TEST_F(Promotion, OfSomeTopicsLeavesTheOthersMirrored) {
  east_.CreateTopic("invoices");
  StartMirror();
  AwaitCopy("invoices");
  Promote(west_, {kOrders});
  AwaitWritable(west_);
  EXPECT_EQ(west_.Produce(kOrders, BatchOf({"local"}, west_.now())), 0);
  EXPECT_FALSE(west_.Produce("invoices", BatchOf({"local"}, west_.now())));
  east_.Write("invoices", {"a"});
  ExpectExactCopy("invoices");
}

TEST_F(Promotion, WarnsOfAProducerThatStillWritesToTheSource) {
  // Health would also name a topic that is not tiered.
  west_.Configure("cluster", {{"remote.storage.enable", "true"}});
  east_.Write(kOrders, {"a"});
  east_.Commit("billing", kOrders, {0});
  StartMirror();
  Promote(west_);
  AwaitWritable(west_);
  RunFor(seconds(20));
  EXPECT_THAT(west_.Health(), testing::Not(HasSubstr(kOrders)));

  east_.Write(kOrders, {"forgotten"});
  east_.Commit("billing", kOrders, {1});
  EXPECT_TRUE(Eventually([&] { return west_.Health().contains(kOrders); }));
  const v1::Mirror mirror = Describe(west_).mirror();
  ASSERT_EQ(mirror.problems_size(), 1);
  EXPECT_EQ(mirror.problems(0).cause(), v1::MirrorProblem::CAUSE_SOURCE_WRITTEN);
  EXPECT_THAT(ValuesOf(west_.Read(kOrders)), ElementsAre("a"));
  EXPECT_EQ(west_.Committed("billing", kOrders).offset, 0);
}

// Java's consumer ignores metadata with a lower epoch than its offset's, and then asks where that
// epoch ends.
TEST_F(Promotion, LetsAConsumerWithACommittedLeaderEpochReadOn) {
  for (int i = 0; i < 3; ++i) east_.MoveLeader(kOrders);
  east_.Write(kOrders, Numbered("a", 5));
  const int32_t epoch = east_.PartitionOf(kOrders).leader_epoch.value();
  east_.Commit("billing", kOrders, {5, epoch});
  StartMirror();
  Promote(west_);
  AwaitWritable(west_);
  west_.Write(kOrders, {"local"});

  const CommittedOffset committed = west_.Committed("billing", kOrders);
  EXPECT_EQ(committed.offset, 5);
  EXPECT_LT(committed.leader_epoch, west_.PartitionOf(kOrders).leader_epoch.value());
  const kafka::OffsetForLeaderEpochRequest request{.topics = {{kOrders, {{0, -1, epoch}}}}};
  const auto reply = west_.Run(west_.agent().Insist<kafka::OffsetForLeaderEpochApi>(
      {kafka::coordinated::Addressee::kLeader, kOrders, PartitionIndex(0)}, request, 4,
      [](const auto& response) { return response.topics.at(0).partitions.at(0).error_code; }));
  EXPECT_EQ(reply.response.topics[0].partitions[0].leader_epoch, epoch);
  EXPECT_EQ(reply.response.topics[0].partitions[0].end_offset, 5);
}

TEST_F(Promotion, SurvivesACrashAtEachStep) {
  AtEachStep([&](const std::string& topic, Step step, Victim victim) {
    AwaitCopy(topic);
    east_.Write(topic, {"c"});
    east_.Commit("billing", topic, {3});
    ArmCrash(topic, step, victim);
    Promote(west_, {topic});
    EXPECT_EQ(AwaitWritable(west_, topic).state(), v1::MirrorTopic::STATE_PROMOTED);
    ExpectToGoOn(topic, {"a", "b", "c"});
    EXPECT_EQ(Describe(west_, topic).partitions(0).copied_end_offset(), 3);
    EXPECT_EQ(west_.Committed("billing", topic).offset, 3);
  });
}

TEST_F(Promotion, ByFailoverSurvivesACrashAtEachStep) {
  AtEachStep([&](const std::string& topic, Step step, Victim victim) {
    east_.Begin(topic, topic, {"open"});
    east_.Write(topic, {"c"});
    AwaitCopy(topic);
    east_.proxy().Cut();
    ArmCrash(topic, step, victim);
    FailOver(west_, {topic});
    EXPECT_EQ(AwaitWritable(west_, topic).open_transactions(), 1);
    ExpectToGoOn(topic, {"a", "b", "c"});
    EXPECT_EQ(Describe(west_, topic).partitions(0).copied_end_offset(), 4);
    east_.proxy().Reset();
  });
}

TEST_F(Promotion, ByFailoverCountsAbortsThatCloseASegment) {
  StartMirror([](v1::MirrorSpec& spec) { spec.add_excluded_settings("internal.segment.bytes"); });
  west_.Configure("topics/orders", {{"internal.segment.bytes", "100"}});
  for (const char* id : {"first", "second", "third"}) east_.Begin(id, kOrders, {"open"});
  AwaitCopy();
  FailOver(west_);
  EXPECT_EQ(AwaitWritable(west_).open_transactions(), 3);
}

TEST_F(Promotion, ByFailoverKnowsWhereTheCopyEndsAlthoughItTakesLong) {
  east_.CreateTopic("wide", 2);
  east_.Begin("open", "wide", {"a", "b"});
  StartMirror();
  AwaitCopy("wide");
  west_.Configure("cluster", {{"weir.remote.loss.window.ms", "2000"}});
  west_.Configure("topics/wide", {{"remote.storage.enable", "true"}, {"local.retention.ms", "1"}});
  // The other partition cannot be sealed while its only replica is down.
  const NodeId down = west_.PartitionOf("wide").replicas.back().node;
  v1::ReassignPartitionsRequest request;
  auto* move = request.add_moves();
  move->set_name("topics/wide/partitions/1");
  move->add_replicas(down.value());
  west_.Call<v1::ReassignPartitionsResponse>("Partitions/ReassignPartitions", request);
  RunFor(seconds(2));
  west_.cluster().Kill(west_.cluster().NodeName(down.value()));
  RunFor(seconds(2));
  FailOver(west_, {"wide"});
  RunFor(seconds(60));
  west_.Heal();
  EXPECT_EQ(AwaitWritable(west_, "wide").open_transactions(), 1);
  EXPECT_EQ(Describe(west_, "wide").partitions(0).copied_end_offset(), 2);
}

TEST_F(Promotion, ByFailoverSaysWhatStaysBehind) {
  east_.Write(kOrders, Numbered("a", 5));
  StartMirror();
  // The mirror hears of the next records, and never gets them.
  RewriteFetched(east_.proxy(), [](FetchedPartition& partition) { partition.records = Pieces(); });
  east_.Write(kOrders, Numbered("lost", 7));
  RunFor(std::chrono::milliseconds(100));
  for (const std::string& node : east_.cluster().node_names()) east_.cluster().PowerLoss(node);
  RunFor(seconds(10));

  const v1::FailOverMirrorResponse response = FailOver(west_);
  ASSERT_EQ(response.topics_size(), 1);
  EXPECT_EQ(response.topics(0).lag(), 7);
  EXPECT_NEAR(response.topics(0).lag_ms(), 10'500, 1000);
  const v1::MirrorTopic after = AwaitWritable(west_);
  EXPECT_EQ(after.state(), v1::MirrorTopic::STATE_FAILED_OVER);
  EXPECT_EQ(after.lag(), 7);
  EXPECT_NEAR(after.lag_ms(), 10'500, 1000);

  east_.proxy().Reset();
  east_.Heal();
  RunFor(seconds(5));
  EXPECT_EQ(ValuesOf(west_.Read(kOrders)), Numbered("a", 5));
}

}  // namespace
}  // namespace weir::mirroring
