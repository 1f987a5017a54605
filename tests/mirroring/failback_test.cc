// SPDX-License-Identifier: Apache-2.0
// Failbacks, which make a topic with records of its own follow a source.
#include <optional>
#include <string>

#include "proto/admin/routes.pb.h"
#include "proto/admin/tiering.pb.h"
#include "tests/mirroring/mirror_fixture.h"
#include "tests/sim/sim_bucket.h"

namespace weir::mirroring {
namespace {

using std::chrono::seconds;
using testing::AllOf;
using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::StartsWith;

class Failback : public MirrorTest {
 protected:
  // The east then has `left_behind` after what both share, and the west a record of its own. The
  // east has a mirror of the west, which does not copy orders yet.
  void FailOverAndTurnAround(const Values& left_behind) {
    StartMirror();
    east_.proxy().Cut();
    east_.Write(kOrders, left_behind);
    FailOver(west_);
    AwaitWritable(west_);
    west_.Write(kOrders, {"west"});
    EXPECT_THAT(CreateMirror(east_, SpecOf(west_)).existing_topics(), testing::Contains(kOrders));
  }
};

class TieredFailback : public Failback {
 protected:
  TieredFailback() {
    east_.Configure("cluster", {{"weir.remote.loss.window.ms", "2000"}});
    east_.Configure("topics/orders", {{"remote.storage.enable", "true"}});
    east_.Write(kOrders, {"shared"});
  }

  // Of the east. Nothing while no remote log is active.
  std::optional<Offset> RemoteEnd(const std::string& topic = kOrders) {
    const PartitionId id{TopicId(east_.topic(topic).id), PartitionIndex(0)};
    const metadata::RemoteLog* log = east_.image().remote_logs.Find(id);
    return log != nullptr && log->is_active ? std::optional(log->end) : std::nullopt;
  }
  bool AwaitUpload(const std::string& topic = kOrders) {
    const Offset end(east_.ReadLog(topic).high_watermark);
    return Eventually([&] { return RemoteEnd(topic) == end; });
  }
  std::string WhyRefused(bool validate_only = false) {
    const auto response = FailBack(east_, 100, validate_only);
    return response ? "it is not refused" : response.error().message;
  }
  // It reads when the leader has the records only in the bucket.
  void ExpectOnlyTheWestsRecords() {
    AwaitCopy(west_, east_);
    east_.Configure("topics/orders",
                    {{"remote.storage.enable", "true"}, {"local.retention.ms", "1"}});
    ASSERT_TRUE(AwaitUpload());
    ASSERT_TRUE(Eventually([&] {
      const auto tiering = east_.Call<v1::TopicTiering>(
          "Tiering/GetTopicTiering", Named<v1::GetTopicTieringRequest>("topics/orders"));
      return Offset(tiering.partitions(0).local_start_offset()) == RemoteEnd();
    }));
    EXPECT_THAT(ValuesOf(east_.Read(kOrders)), ElementsAre("shared", "west"));
  }
};

TEST_F(Failback, PreviewsWhatItRemovesAndCopiesOnlyTheDifference) {
  constexpr size_t kSharedBytes = 2'000'000;
  east_.Write(kOrders, Values(100, std::string(kSharedBytes / 200, 's')));
  FailOverAndTurnAround(Numbered("lost", 3));

  const auto preview = FailBack(east_, 0, /*validate_only=*/true);
  ASSERT_TRUE(preview) << preview.error().message;
  EXPECT_EQ(preview->removed_offsets(), 3);
  ASSERT_EQ(preview->removals_size(), 1);
  EXPECT_EQ(preview->removals(0).start_offset(), 100);
  const auto refused = FailBack(east_, 2);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().reason, "POLICY_VIOLATION");
  EXPECT_EQ(east_.Read(kOrders).size(), 103u);

  const size_t bytes_before = west_.proxy().response_bytes();
  ASSERT_TRUE(FailBack(east_, 3));
  ExpectExactCopy(west_, east_);
  EXPECT_LT(west_.proxy().response_bytes() - bytes_before, kSharedBytes / 4);

  Promote(east_);
  AwaitWritable(east_);
  east_.Write(kOrders, {"east"});
  const ValuesByOffset records = east_.Read(kOrders);
  EXPECT_EQ(ValuesByOffset(records.find(101), records.end()),
            (ValuesByOffset{{101, "west"}, {103, "east"}}));
}

TEST_F(Failback, IsRefusedWhileARouteWritesToTheTopic) {
  FailOverAndTurnAround({"lost"});
  east_.CreateTopic("inbox");
  auto route = Named<v1::CreateRouteRequest>("routes/all");
  route.set_source("inbox");
  route.add_rules()->set_pattern("{}");
  route.mutable_rules(0)->set_target(kOrders);
  east_.Call<v1::CreateRouteResponse>("Routes/CreateRoute", route);
  for (const bool validate_only : {true, false}) {
    const auto refused = FailBack(east_, 100, validate_only);
    ASSERT_FALSE(refused);
    EXPECT_THAT(refused.error().message, HasSubstr("weir route delete all"));
  }
  east_.Write("inbox", {"routed"});
  EXPECT_TRUE(Eventually([&] { return east_.Read(kOrders).size() == 2; }));

  east_.Call<v1::DeleteRouteResponse>("Routes/DeleteRoute",
                                      Named<v1::DeleteRouteRequest>("routes/all"));
  ASSERT_TRUE(FailBack(east_, 100));
  AwaitCopy(west_, east_);
  EXPECT_THAT(ValuesOf(east_.Read(kOrders)), ElementsAre("west"));
}

TEST_F(Failback, WaitsForAReplicaThatIsDown) {
  east_.Write(kOrders, {"shared"});
  FailOverAndTurnAround(Numbered("lost", 5));
  const std::string absent = east_.FollowerOf(kOrders);
  east_.cluster().Kill(absent);
  RunFor(seconds(10));
  const auto response = FailBack(east_, 5);
  ASSERT_TRUE(response) << response.error().message;
  EXPECT_TRUE(Eventually([&] { return east_.Health().contains("every replica has truncated"); }))
      << east_.Health();
  EXPECT_THAT(ValuesOf(east_.Read(kOrders)), ElementsAre("shared"));

  east_.Heal();
  ExpectExactCopy(west_, east_);
  while (east_.LeaderOf(kOrders) != absent) east_.MoveLeader(kOrders);
  EXPECT_THAT(ValuesOf(east_.Read(kOrders)), ElementsAre("shared", "west"));
}

TEST_F(Failback, TruncatesAReplicaThatWasDownAlsoIfTheLeaderRemovesNothing) {
  west_.CreateTopic(kOrders);
  west_.Write(kOrders, Numbered("west", 3));
  CreateMirror(west_, SpecOf(east_));
  west_.cluster().Kill(west_.FollowerOf(kOrders));
  RunFor(seconds(10));
  ASSERT_TRUE(FailBack(west_, 3));
  RunFor(seconds(1));
  // The second failback replaces the truncation that still waits for the replica.
  east_.DeleteTopic(kOrders);
  east_.CreateTopic(kOrders);
  east_.Write(kOrders, Numbered("east", 5));
  ASSERT_TRUE(FailBack(west_, 0));
  RunFor(seconds(5));
  west_.Heal();
  ExpectExactCopy();
}

TEST_F(Failback, CanBeGivenUpByAFailoverWhileAReplicaIsDown) {
  east_.Write(kOrders, {"shared"});
  FailOverAndTurnAround(Numbered("lost", 5));
  east_.cluster().Kill(east_.FollowerOf(kOrders));
  RunFor(seconds(10));
  ASSERT_TRUE(FailBack(east_, 5));
  RunFor(seconds(1));
  FailOver(east_);
  AwaitWritable(east_);
  east_.Write(kOrders, Numbered("east", 8));
  ExpectEqualReplicas(east_);
  EXPECT_EQ(east_.Read(kOrders).size(), 9u);
}

TEST_F(Failback, ComparesRecordsWhereBothSidesHaveTheSameEpoch) {
  // Otherwise the comparison of the front would find the difference too.
  east_.Configure("topics/orders", {{"cleanup.policy", "compact"}});
  west_.CreateTopic(kOrders);
  const Bytes shared = BatchOf({"s0", "s1"}, east_.now());
  ASSERT_TRUE(east_.Produce(kOrders, shared));
  ASSERT_TRUE(west_.Produce(kOrders, shared));
  east_.Write(kOrders, Numbered("east", 6));
  west_.Write(kOrders, Numbered("west", 4));
  ASSERT_EQ(east_.PartitionOf(kOrders).leader_epoch, west_.PartitionOf(kOrders).leader_epoch);

  CreateMirror(west_, SpecOf(east_));
  const auto response = FailBack(west_, 6);
  ASSERT_TRUE(response) << response.error().message;
  EXPECT_GE(response->removed_offsets(), 4);
  ExpectExactCopy();
}

TEST_F(Failback, CopiesACompactedTopicAgain) {
  east_.Configure("topics/orders", {{"cleanup.policy", "compact,delete"},
                                    {"internal.segment.bytes", "500"},
                                    {"min.cleanable.dirty.ratio", "0.01"}});
  ASSERT_TRUE(east_.Produce(kOrders, BatchOf({"gone", "kept"}, east_.now())));
  east_.Trim(kOrders, 1);
  east_.Write(kOrders, Numbered("key", 10));
  // The east's compaction removes the shared records in favour of these, which the west never gets.
  Values left_behind = Numbered("key", 10);
  for (const std::string& value : Numbered("other", 10)) left_behind.push_back(value);
  FailOverAndTurnAround(left_behind);
  ASSERT_TRUE(Eventually([&] { return !east_.Read(kOrders).contains(2); }));

  const auto response = FailBack(east_, 100);
  ASSERT_TRUE(response) << response.error().message;
  EXPECT_TRUE(response->removals(0).is_copied_again());
  AwaitCopy(west_, east_);
  // The copy's log start offset follows after its first batch, which the trim has divided.
  ASSERT_TRUE(Eventually([&] { return !east_.Read(kOrders).contains(0); }));
  EXPECT_EQ(east_.Read(kOrders), west_.Read(kOrders));
  EXPECT_EQ(east_.Read(kOrders).size(), 12u);
}

TEST_F(Failback, CopiesATopicAgainThatWasCompactedBeforeItWasTiered) {
  east_.Configure("topics/orders", {{"cleanup.policy", "compact"},
                                    {"internal.segment.bytes", "500"},
                                    {"min.cleanable.dirty.ratio", "0.01"}});
  east_.Write(kOrders, Numbered("key", 10));
  FailOverAndTurnAround(Numbered("key", 20));
  ASSERT_TRUE(Eventually([&] { return !east_.Read(kOrders).contains(0); }));
  buckets_.at("east")->faults().state = sim::BucketFaults::State::kDown;
  east_.Configure("topics/orders", {{"remote.storage.enable", "true"}});
  ASSERT_TRUE(Eventually([&] { return !east_.image().remote_logs.empty(); }));

  const auto response = FailBack(east_, 100);
  ASSERT_TRUE(response) << response.error().message;
  AwaitCopy(west_, east_);
  EXPECT_EQ(east_.Read(kOrders).size(), 11U);
}

TEST_F(Failback, EmptiesNoTopicWhileAReplicaIsOffline) {
  east_.Configure("topics/orders", {{"cleanup.policy", "compact"}});
  east_.Write(kOrders, {"shared"});
  FailOverAndTurnAround({"lost"});
  east_.cluster().Kill(east_.FollowerOf(kOrders));
  RunFor(seconds(15));
  const auto refused = FailBack(east_, 100);
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("is offline"));
  east_.Heal();
  EXPECT_TRUE(FailBack(east_, 100));
}

TEST_F(Failback, EndsATransactionThatWasOpenAtTheOldSourceAsTheCopyDid) {
  auto open = east_.Begin("open", kOrders, {"undecided"});
  FailOverAndTurnAround({});
  ASSERT_TRUE(east_.Run(open.Commit()));
  EXPECT_TRUE(Eventually([&] { return east_.Read(kOrders).size() == 1; }));
  ASSERT_FALSE(FailBack(east_, 1));
  ASSERT_TRUE(FailBack(east_, 2));
  ExpectExactCopy(west_, east_);
  EXPECT_THAT(ValuesOf(east_.Read(kOrders)), ElementsAre("west"));
}

TEST_F(Failback, SurvivesAPowerFailureWhileItTruncates) {
  east_.Write(kOrders, {"shared"});
  FailOverAndTurnAround(Numbered("lost", 5));
  ASSERT_TRUE(FailBack(east_, 5));
  for (const std::string& node : east_.cluster().node_names()) east_.cluster().PowerLoss(node);
  east_.Heal();
  ExpectExactCopy(west_, east_);
  const auto refused = east_.Produce(kOrders, BatchOf({"east"}, east_.now()));
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("read-only"));
}

TEST_F(TieredFailback, NamesEachTopicThatDiffersInTheBucketAndChangesNone) {
  east_.CreateTopic("payments", 1, {{"remote.storage.enable", "true"}});
  east_.CreateTopic("local");
  FailOverAndTurnAround({"lost"});
  for (const char* topic : {"payments", "local"}) east_.Write(topic, {"lost"});
  ASSERT_TRUE(AwaitUpload());
  ASSERT_TRUE(AwaitUpload("payments"));
  for (const bool validate_only : {true, false}) {
    EXPECT_THAT(WhyRefused(validate_only),
                AllOf(StartsWith("orders-0"), HasSubstr("remote.storage.enable=false"),
                      EndsWith("The same holds for payments")));
  }
  EXPECT_TRUE(east_.image().mirrored_topics.empty());
  EXPECT_THAT(ValuesOf(east_.Read("local")), ElementsAre("lost"));
}

TEST_F(TieredFailback, SucceedsOnceTieringIsOff) {
  FailOverAndTurnAround(Numbered("lost", 2));
  ASSERT_TRUE(AwaitUpload());
  east_.Configure("topics/orders", {{"remote.storage.enable", "false"}});
  ASSERT_TRUE(Eventually([&] { return !RemoteEnd(); }));
  ASSERT_TRUE(FailBack(east_, 2));
  ExpectOnlyTheWestsRecords();
}

TEST_F(TieredFailback, IsReplacedByAFreshCopyOfADeletedTopic) {
  FailOverAndTurnAround(Numbered("lost", 2));
  ASSERT_TRUE(AwaitUpload());
  east_.DeleteTopic(kOrders);
  ExpectOnlyTheWestsRecords();
}

TEST_F(TieredFailback, RemovesWhatIsNotUploadedYet) {
  ASSERT_TRUE(AwaitUpload());
  east_.Configure("topics/orders", {{"remote.log.copy.disable", "true"}});
  FailOverAndTurnAround(Numbered("lost", 2));
  const std::string absent = east_.FollowerOf(kOrders);
  east_.cluster().Kill(absent);
  ASSERT_TRUE(FailBack(east_, 2));
  east_.Configure("topics/orders", {{"remote.log.copy.disable", "false"}});
  RunFor(seconds(15));
  EXPECT_EQ(RemoteEnd(), Offset(1));
  east_.Heal();
  ExpectOnlyTheWestsRecords();
}

TEST_F(TieredFailback, RemovesNothingIfAnUploadOvertakesItsPreview) {
  ASSERT_TRUE(AwaitUpload());
  east_.Configure("topics/orders", {{"remote.log.copy.disable", "true"}});
  FailOverAndTurnAround(Numbered("lost", 2));
  west_.proxy().Delay(seconds(2));
  auto request = Named<v1::FailBackMirrorRequest>(kMirror);
  request.set_max_removed_offsets(2);
  std::optional<client::Outcome<v1::FailBackMirrorResponse>> outcome;
  client::Admin other(east_.agent().host(), east_.cluster().routing(), {kPatience, kPatience});
  other.Call<v1::FailBackMirrorResponse>("Mirrors/FailBackMirror", request,
                                         [&](auto got) { outcome = std::move(got); });
  ASSERT_TRUE(Eventually([&] { return !east_.image().mirrored_topics.empty(); }));
  east_.Configure("topics/orders", {{"remote.log.copy.disable", "false"}});
  ASSERT_TRUE(Eventually([&] { return outcome.has_value(); }));
  ASSERT_FALSE(*outcome);
  EXPECT_THAT(outcome->error().message, AllOf(HasSubstr("in the bucket"), HasSubstr("HELD")));
  west_.proxy().Reset();
  RunFor(seconds(5));
  EXPECT_THAT(ValuesOf(east_.Read(kOrders)), ElementsAre("shared", "lost0", "lost1"));
  EXPECT_EQ(Describe(east_).topics(0).state(), v1::MirrorTopic::STATE_HELD);

  east_.Configure("topics/orders", {{"remote.storage.enable", "false"}});
  ASSERT_TRUE(Eventually([&] { return !RemoteEnd(); }));
  ASSERT_TRUE(FailBack(east_, 2));
  ExpectOnlyTheWestsRecords();
}

}  // namespace
}  // namespace weir::mirroring
