// SPDX-License-Identifier: Apache-2.0
// Sources that fail. None corrupts or silently shortens the copy, and health says what to do.
#include <algorithm>

#include "common/codec/big_endian.h"
#include "storage/kafka/schema/metadata.h"
#include "tests/kafka/queues/topic_messages.h"
#include "tests/mirroring/mirror_fixture.h"

namespace weir::mirroring {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using Causes = v1::MirrorProblem;

class SourceFault : public MirrorTest {
 protected:
  void SetUp() override { east_.Write(kOrders, Numbered("a", 3)); }

  void ExpectOnlyTheFirstRecords() { EXPECT_EQ(ValuesOf(west_.Read(kOrders)), Numbered("a", 3)); }
  void ExpectRecovery() {
    ExpectExactCopy();
    EXPECT_TRUE(Eventually([&] { return !west_.Health().contains("weir mirror"); }))
        << west_.Health();
  }
  void Recreate(int count) {
    east_.DeleteTopic(kOrders);
    east_.CreateTopic(kOrders);
    east_.Write(kOrders, Numbered("new", count));
  }
  // The source loses two records that the copy has, unnoticed.
  void LoseRecords() {
    const std::string survivor = east_.FollowerOf(kOrders);
    east_.cluster().Kill(survivor);
    RunFor(seconds(10));
    east_.Write(kOrders, {"lost0", "lost1"});
    AwaitCopy();
    east_.proxy().Cut();
    east_.ElectUncleanly(kOrders, survivor);
  }
  // The source deletes all below offset 8 before the mirror has seen it, and keeps "b5".
  void Overtake() {
    east_.proxy().Cut();
    east_.Write(kOrders, Numbered("b", 6));
    east_.Trim(kOrders, 8);
    east_.proxy().Reset();
  }
  // `change` gets the batches of each response that has any.
  void RewriteBatches(std::function<void(std::string&)> change) {
    RewriteFetched(east_.proxy(), [change = std::move(change)](FetchedPartition& partition) {
      std::string batches = Join(partition.records.value_or(Pieces())).ToString();
      if (!batches.empty()) change(batches);
      partition.records = Pieces{Bytes::FromString(std::move(batches))};
    });
  }
  void LimitFetchVersion(int16_t version_max) {
    east_.proxy().Rewrite<kafka::ApiVersionsApi>([version_max](const auto&, auto& response) {
      for (auto& api : response.api_keys) {
        if (api.api_key == kafka::FetchRequest::kMessage.api_key) api.max_version = version_max;
      }
    });
  }
  void RemoveEpochs() {
    LimitFetchVersion(11);
    east_.proxy().Rewrite<kafka::MetadataApi>([](const auto&, auto& response) {
      for (auto& topic : response.topics) {
        for (auto& partition : topic.partitions) partition.leader_epoch = -1;
      }
    });
    RewriteBatches([](std::string& batches) {
      for (size_t at = 0; at < batches.size();) {
        const auto header = records::ParseHeader(std::string_view(batches).substr(at)).value();
        records::Stamp(&batches[at], header.base_offset, kNoLeaderEpoch);
        at += header.size();
      }
    });
  }
  void SetPaused(bool is_paused) {
    const std::string method = is_paused ? "Mirrors/PauseMirror" : "Mirrors/ResumeMirror";
    west_.Call<v1::PauseMirrorResponse>(method, Named<v1::PauseMirrorRequest>(kMirror));
  }
};

TEST_F(SourceFault, DownLetsTheLagInSecondsGrow) {
  StartMirror();
  RunFor(seconds(5));
  EXPECT_LT(Status().lag_ms(), 1500);
  for (const std::string& node : east_.cluster().node_names()) east_.cluster().PowerLoss(node);
  RunFor(seconds(10));
  EXPECT_NEAR(Status().lag_ms(), 10'500, 1000);
  RunFor(seconds(10));
  EXPECT_NEAR(Describe(west_).mirror().lag_ms(), 20'500, 1000);
  const auto problem = AwaitProblem(Causes::CAUSE_SOURCE_UNAVAILABLE, "weir mirror failover dr");
  EXPECT_FALSE(problem.needs_action());
  // A new leader has never heard the source, and must not take that for being up to date.
  west_.MoveLeader(kOrders);
  EXPECT_GE(Status().lag_ms(), 20'000);
  ExpectOnlyTheFirstRecords();

  east_.Heal();
  east_.Write(kOrders, {"b"});
  ExpectRecovery();
  EXPECT_LT(Status().lag_ms(), 1500);
}

TEST_F(SourceFault, ADeposedLeaderThatStillRespondsDoesNotHideTheLag) {
  StartMirror();
  const std::string deposed = east_.LeaderOf(kOrders);
  for (const auto& names : {east_.cluster().node_names(), east_.cluster().controller_names()}) {
    for (const std::string& other : names) {
      if (other != deposed) world_.network().Cut(deposed, other, sim::CutKind::kBreaks);
    }
  }
  // The mirror does not hear of the new leader.
  const LeaderEpoch epoch = east_.PartitionOf(kOrders).leader_epoch;
  const NodeId leader = east_.PartitionOf(kOrders).leader;
  bool is_hidden = true;
  east_.proxy().Rewrite<kafka::MetadataApi>([&](const auto&, auto& response) {
    const bool is_deposed = response.controller_id == leader.value();
    if (is_hidden && !is_deposed) response.topics.clear();
  });
  ASSERT_TRUE(Eventually([&] { return east_.PartitionOf(kOrders).leader_epoch > epoch; }));
  RunFor(seconds(4));
  EXPECT_GE(Status().lag_ms(), 4000);

  is_hidden = false;
  EXPECT_TRUE(Eventually([&] { return Status().lag_ms() < 1500; }, seconds(3)));
  east_.proxy().Reset();
}

TEST_F(SourceFault, SlowIsCopiedAndSilentIsReported) {
  StartMirror();
  east_.proxy().Delay(seconds(3));
  east_.Write(kOrders, {"b"});
  AwaitCopy();
  EXPECT_GE(Status().lag_ms(), 3000);

  east_.proxy().Delay(std::chrono::minutes(10));
  east_.Write(kOrders, {"c"});
  AwaitProblem(Causes::CAUSE_SOURCE_UNAVAILABLE, "weir mirror failover dr");
  // Its old connections stay silent.
  east_.proxy().Delay({});
  ExpectRecovery();
}

TEST_F(SourceFault, ADeletedTopicStaysHere) {
  StartMirror();
  east_.DeleteTopic(kOrders);
  EXPECT_TRUE(AwaitProblem(Causes::CAUSE_TOPIC_GONE, "has no topic orders").needs_action());
  ExpectOnlyTheFirstRecords();
  FailOver(west_, {kOrders});
  AwaitWritable(west_);
  west_.Write(kOrders, {"local"});
}

TEST_F(SourceFault, ARecreatedTopicIsCopiedOnlyAfterTheOldCopyIsDeleted) {
  StartMirror();
  east_.proxy().Cut();
  Recreate(6);
  east_.proxy().Reset();
  AwaitProblem(Causes::CAUSE_TOPIC_GONE, "created again");
  ExpectOnlyTheFirstRecords();
  west_.DeleteTopic(kOrders);
  ExpectRecovery();
}

TEST_F(SourceFault, AFreshCopyIsNotTakenForThatOfTheDeletedTopic) {
  // Each node leads a partition of the old copy and of the new one.
  east_.CreateTopic("events", 3);
  StartMirror();
  AwaitCopy("events");
  const auto is_gone = [&] { return Describe(west_, "events").DebugString().contains("_GONE"); };
  for (int round = 0; round < 3; ++round) {
    east_.DeleteTopic("events");
    ASSERT_TRUE(Eventually(is_gone));
    RunFor(std::chrono::seconds(5));
    west_.DeleteTopic("events");
    east_.CreateTopic("events", 3);
    ASSERT_FALSE(Eventually(is_gone, std::chrono::seconds(3)));
    east_.Write("events", {"a"});
    AwaitCopy("events");
  }
}

// Kafka 2.8 and 3.0 have topic ids in their metadata, but not in their fetches.
TEST_F(SourceFault, ARecreatedTopicIsNoticedWhereFetchesHaveNoTopicIds) {
  LimitFetchVersion(12);
  StartMirror();
  SetPaused(true);
  Recreate(6);
  SetPaused(false);
  AwaitProblem(Causes::CAUSE_TOPIC_GONE, "created again");
  ExpectOnlyTheFirstRecords();
}

TEST_F(SourceFault, ATruncatedLogStopsTheCopyUntilAFailback) {
  StartMirror();
  LoseRecords();
  east_.proxy().Reset();
  EXPECT_THAT(AwaitProblem(Causes::CAUSE_DIVERGED, "has lost records").next_step(),
              HasSubstr("weir mirror failback dr"));
  east_.Write(kOrders, Numbered("b", 4));
  west_.MoveLeader(kOrders);
  RunFor(seconds(3));
  EXPECT_THAT(ValuesOf(west_.Read(kOrders)), ElementsAre("a0", "a1", "a2", "lost0", "lost1"));

  const auto response = FailBack(west_, 2);
  ASSERT_TRUE(response) << response.error().message;
  EXPECT_EQ(response->removed_offsets(), 2);
  ExpectRecovery();
}

TEST_F(SourceFault, ATruncatedLogIsNoticedAfterItHasGrownAgain) {
  StartMirror();
  LoseRecords();
  east_.Write(kOrders, Numbered("b", 4));
  east_.proxy().Reset();
  // Without a last batch to compare, only the epochs tell.
  RewriteBatches([](std::string& batches) { batches.clear(); });
  AwaitProblem(Causes::CAUSE_DIVERGED, "has lost records");
  FailOver(west_);
  AwaitWritable(west_);
  EXPECT_THAT(ValuesOf(west_.Read(kOrders)), ElementsAre("a0", "a1", "a2", "lost0", "lost1"));
}

TEST_F(SourceFault, RetentionStopsTheCopyUntilItMaySkip) {
  StartMirror();
  Overtake();
  EXPECT_THAT(AwaitProblem(Causes::CAUSE_EXPIRED, "offsets from 3 to 7").next_step(),
              HasSubstr("--skip-expired"));
  ExpectOnlyTheFirstRecords();

  UpdateMirror([](v1::MirrorSpec& spec) { spec.set_skip_expired(true); });
  AwaitCopy();
  EXPECT_EQ(west_.Read(kOrders), (ValuesByOffset{{0, "a0"}, {1, "a1"}, {2, "a2"}, {8, "b5"}}));
  west_.MoveLeader(kOrders);
  EXPECT_EQ(Status().skipped_offsets(), 5);
  ExpectEqualReplicas(west_);
}

// The source deletes a record several times while the replicas truncate to the gap's start.
TEST_F(SourceFault, ACopyOvertakesRetentionThatKeepsDeleting) {
  StartMirror([](v1::MirrorSpec& spec) { spec.set_skip_expired(true); });
  Overtake();
  int64_t start = 8;
  for (; start < 60; ++start) {
    east_.Write(kOrders, {"c"});
    east_.Trim(kOrders, start + 1);
    RunFor(std::chrono::milliseconds(150));
  }
  EXPECT_EQ(Status().high_watermark(), start + 1);
  EXPECT_EQ(Status().skipped_offsets() + std::ssize(west_.Read(kOrders)), start + 1);
  ExpectEqualReplicas(west_);
}

TEST_F(SourceFault, RetentionOfATransactionsMarkerLeavesNoneHanging) {
  auto open = east_.Begin("open", kOrders, {"undecided"});
  StartMirror([](v1::MirrorSpec& spec) { spec.set_skip_expired(true); });
  east_.proxy().Cut();
  ASSERT_TRUE(east_.Run(open.Abort()));
  RunFor(seconds(1));
  east_.Write(kOrders, {"gone"});
  east_.Trim(kOrders, 6);
  east_.proxy().Reset();
  AwaitCopy();
  EXPECT_EQ(Status().open_transactions(), 0);
  EXPECT_EQ(Status().skipped_offsets(), 2);
  east_.Write(kOrders, {"b"});
  AwaitCopy();
  EXPECT_THAT(ValuesOf(west_.Read(kOrders)), ElementsAre("a0", "a1", "a2", "b"));
  ExpectEqualReplicas(west_);
}

TEST_F(SourceFault, RetentionOfAllRecordsOfAPartitionThatWasEmptyIsReported) {
  Recreate(0);
  StartMirror();
  east_.proxy().Cut();
  east_.Write(kOrders, Numbered("b", 6));
  east_.Trim(kOrders, 4);
  east_.proxy().Reset();
  AwaitProblem(Causes::CAUSE_EXPIRED, "offsets from 0 to 3");
  UpdateMirror([](v1::MirrorSpec& spec) { spec.set_skip_expired(true); });
  ExpectExactCopy();
  EXPECT_EQ(Status().skipped_offsets(), 4);
}

TEST_F(SourceFault, ANewLeaderKnowsThatTheSourceWasEmpty) {
  Recreate(0);
  StartMirror();
  east_.proxy().Cut();
  west_.MoveLeader(kOrders);
  east_.Write(kOrders, Numbered("b", 6));
  east_.Trim(kOrders, 4);
  east_.proxy().Reset();
  AwaitProblem(Causes::CAUSE_EXPIRED, "offsets from 0 to 3");
}

// Each of Kafka's replicas applies retention for itself, so a new leader may begin earlier.
TEST_F(SourceFault, ALogStartThatFallsAgainLeavesNoGap) {
  StartMirror();
  east_.proxy().Cut();
  east_.Write(kOrders, Numbered("b", 6));
  east_.proxy().Reset();
  bool has_risen = false;
  RewriteFetched(east_.proxy(), [&](FetchedPartition& partition) {
    if (std::exchange(has_risen, true)) return;
    partition.log_start_offset = 6;
    partition.records = Pieces();
  });
  ExpectExactCopy();
}

TEST_F(SourceFault, CompactionDuringALongAbsenceStopsTheCopy) {
  east_.Configure("topics/orders", {{"cleanup.policy", "compact"},
                                    {"delete.retention.ms", "5000"},
                                    {"internal.segment.bytes", "500"},
                                    {"min.cleanable.dirty.ratio", "0.01"}});
  StartMirror();
  east_.proxy().Cut();
  const kafka::queues::Message tombstone{.key = "a1"};
  ASSERT_TRUE(east_.Produce(
      kOrders, kafka::queues::BatchOf({tombstone}, east_.now(), codec::Compression::kNone)));
  ASSERT_TRUE(Eventually([&] {
    east_.Write(kOrders, {"filler"});
    RunFor(seconds(1));
    return !east_.Read(kOrders).contains(3);
  }));
  east_.proxy().Reset();
  AwaitProblem(Causes::CAUSE_EXPIRED, "delete.retention.ms");
  ExpectOnlyTheFirstRecords();
}

TEST_F(SourceFault, AnotherLastBatchInTheSameEpochStopsTheCopy) {
  StartMirror();
  east_.proxy().Cut();
  RunFor(seconds(40));
  east_.proxy().Reset();
  RewriteBatches([this](std::string& batches) {
    const auto header = records::ParseHeader(batches).value();
    batches = BatchOf({"other"}, east_.now()).ToString();
    records::Stamp(batches.data(), header.base_offset, header.leader_epoch);
  });
  EXPECT_TRUE(Eventually([&] { return Status().problem().cause() == Causes::CAUSE_DIVERGED; }));
}

TEST_F(SourceFault, AnotherClusterAtTheAddressIsNotCopied) {
  Region& stranger = AddRegion("north");
  stranger.CreateTopic(kOrders);
  stranger.CreateTopic("foreign");
  stranger.Write(kOrders, Numbered("foreign", 6));
  StartMirror();
  east_.proxy().Retarget(stranger.proxy().targets());
  EXPECT_TRUE(AwaitProblem(Causes::CAUSE_OTHER_CLUSTER, "weir mirror update dr").needs_action());
  ExpectOnlyTheFirstRecords();
  EXPECT_FALSE(west_.Has("foreign"));

  east_.proxy().Reset();
  east_.Write(kOrders, {"b"});
  ExpectRecovery();
}

TEST_F(SourceFault, ABatchThatCannotBeStoredStopsTheCopyAtItsOffset) {
  constexpr size_t kMagicAt = 16;
  const std::vector<std::function<void(std::string&)>> damages = {
      [](std::string& batches) { batches[records::kHeaderBytes] ^= 1; },
      [](std::string& batches) { batches[kMagicAt] = 1; },
      [](std::string& batches) { codec::StoreBigEndian<int32_t>(200 << 20, &batches[8]); },
      [](std::string& batches) { records::Stamp(batches.data(), Offset(1000), LeaderEpoch(0)); },
      [](std::string& batches) { records::Stamp(batches.data(), Offset(0), LeaderEpoch(0)); },
  };
  StartMirror();
  int64_t end = 3;
  for (const auto& damage : damages) {
    RewriteBatches(damage);
    east_.Write(kOrders, {"b"});
    AwaitProblem(Causes::CAUSE_INVALID_BATCH, "offset " + std::to_string(end));
    EXPECT_EQ(west_.ReadLog(kOrders).high_watermark, end++);
    east_.proxy().Reset();
    AwaitCopy();
  }
  ExpectRecovery();
}

TEST_F(SourceFault, ABatchThatIsCutShortIsFetchedAgain) {
  east_.Write(kOrders, Numbered("b", 5));
  RewriteBatches([](std::string& batches) {
    const size_t first = records::ParseHeader(batches)->size();
    batches.resize(std::min(batches.size(), first + 30 + (batches.size() % 35)));
  });
  StartMirror();
  ExpectExactCopy();
}

TEST_F(SourceFault, GarbageInsteadOfResponsesIsReported) {
  StartMirror();
  const std::vector<std::function<void(std::string&)>> garbage = {
      [](std::string& frame) { frame = "HTTP/1.1 400 Bad Request\r\n\r\n"; },
      [](std::string& frame) { std::fill(frame.begin() + 8, frame.end(), '\xff'); },
      [](std::string& frame) { frame = std::string(4, '\0'); },
  };
  for (const auto& replace : garbage) {
    east_.proxy().Corrupt<kafka::FetchApi>(replace);
    east_.Write(kOrders, {"b"});
    AwaitProblem(Causes::CAUSE_SOURCE_UNAVAILABLE, "east-proxy");
    east_.proxy().Reset();
    ExpectRecovery();
  }
}

// Not every byte of a response is under a checksum, so the copy may stop. It may not differ.
TEST_F(SourceFault, FlippedBitsNeverReachAConsumer) {
  StartMirror();
  const auto flip = [this](std::string& frame) {
    sim::Chance& chance = world_.chance();
    if (chance.Coin()) return;
    frame[8 + chance.Below(frame.size() - 8)] ^= static_cast<char>(1 << chance.Below(8));
  };
  // Values are under a checksum, so the copy must get past the rounds in which only they are hit.
  east_.proxy().Corrupt<kafka::FetchApi>([this](std::string& frame) {
    const size_t value = frame.rfind("round");
    if (value != std::string::npos && world_.chance().Coin()) frame[value] ^= 1;
  });
  for (int round = 0; round < 130; ++round) {
    if (round == 30) east_.proxy().Corrupt<kafka::FetchApi>(flip);
    east_.Write(kOrders, Numbered("round" + std::to_string(round) + "-", 3));
    // A change of the mirror ends its backoff.
    UpdateMirror([&](v1::MirrorSpec& spec) { spec.set_sync_interval_ms(1000 + round); });
    RunFor(std::chrono::milliseconds(30));
  }
  east_.proxy().Reset();
  RunFor(seconds(20));
  const Values copied = ValuesOf(west_.Read(kOrders));
  ValuesByOffset expected = east_.Read(kOrders);
  if (Status().has_problem()) expected.erase(expected.find(std::ssize(copied)), expected.end());
  EXPECT_EQ(west_.Read(kOrders), expected);
  EXPECT_GT(copied.size(), 30u);
}

TEST_F(SourceFault, WithoutEpochsIsCopiedAndPromoted) {
  RemoveEpochs();
  StartMirror();
  east_.MoveLeader(kOrders);
  west_.MoveLeader(kOrders);
  east_.Write(kOrders, {"b"});
  AwaitCopy();
  ExpectEqualReplicas(west_);
  EXPECT_EQ(west_.Read(kOrders), east_.Read(kOrders));
  EXPECT_THAT(west_.Health(), Not(HasSubstr("weir mirror")));
  Promote(west_);
  AwaitWritable(west_);
  EXPECT_EQ(west_.Produce(kOrders, BatchOf({"local"}, west_.now())), 5);
}

TEST_F(SourceFault, WithoutEpochsStaysStoppedOnceItWasShorter) {
  RemoveEpochs();
  StartMirror();
  LoseRecords();
  east_.proxy().Reset();
  RemoveEpochs();
  AwaitProblem(Causes::CAUSE_DIVERGED, "has lost records");
  east_.Write(kOrders, Numbered("b", 4));
  west_.MoveLeader(kOrders);
  RunFor(seconds(3));
  EXPECT_THAT(ValuesOf(west_.Read(kOrders)), ElementsAre("a0", "a1", "a2", "lost0", "lost1"));
}

TEST_F(SourceFault, AQuotaIsNoOutage) {
  StartMirror();
  east_.proxy().Rewrite<kafka::FetchApi>(
      [](const auto&, auto& response) { response = {.throttle_time_ms = 300}; });
  RunFor(seconds(5));
  EXPECT_FALSE(Status().has_problem());
}

TEST_F(SourceFault, ATopicThatIsRecreatedBetweenTwoFetchesByNameIsNotMixedIn) {
  LimitFetchVersion(12);
  StartMirror();
  east_.proxy().Rewrite<kafka::MetadataApi>([](const auto&, auto& response) {
    for (auto& topic : response.topics) topic.topic_id = Uuid::FromRandom(1, 2);
  });
  east_.Write(kOrders, {"new"});
  AwaitProblem(v1::MirrorProblem::CAUSE_TOPIC_GONE, "created again");
  EXPECT_EQ(west_.ReadLog(kOrders).high_watermark, east_.ReadLog(kOrders).high_watermark - 1);
}

}  // namespace
}  // namespace weir::mirroring
