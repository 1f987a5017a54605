// SPDX-License-Identifier: Apache-2.0
// A promotion, failover, failback or verification reports only what it has checked.
#include <string>

#include "proto/admin/coordinators.pb.h"
#include "storage/kafka/schema/list_groups.h"
#include "tests/cluster/security_admin.h"
#include "tests/kafka/coordinated/member.h"
#include "tests/kafka/queues/topic_messages.h"
#include "tests/mirroring/mirror_fixture.h"

namespace weir::mirroring {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

class Cutover : public MirrorTest {
 protected:
  Cutover() { east_.Write(kOrders, Numbered("a", 10)); }

  static Values ItemsOf(const v1::MirrorAccount& account) {
    Values items;
    for (const auto& each : account.items()) {
      items.push_back((each.is_missing() ? "missing " : "left out ") + each.kind() + " " +
                      each.name());
    }
    return items;
  }
  Values Unverified() {
    const auto request = Named<v1::VerifyMirrorRequest>(kMirror);
    return ItemsOf(west_.Call<v1::VerifyMirrorResponse>("Mirrors/VerifyMirror", request).account());
  }
  void Pause() {
    west_.Call<v1::PauseMirrorResponse>("Mirrors/PauseMirror",
                                        Named<v1::PauseMirrorRequest>(kMirror));
    RunFor(seconds(1));
  }
  bool Reaches(const std::string& group, int64_t offset) {
    return Eventually([&] { return west_.Committed(group, kOrders).offset == offset; });
  }
  // Deletes a key, and waits until compaction has removed the tombstone too.
  void ExpireTombstone(Region& region) {
    region.Configure("topics/orders", {{"delete.retention.ms", "5000"},
                                       {"internal.segment.bytes", "500"},
                                       {"min.cleanable.dirty.ratio", "0.01"}});
    const kafka::queues::Message tombstone{.key = "a1"};
    const auto offset = region.Produce(
        kOrders, kafka::queues::BatchOf({tombstone}, region.now(), codec::Compression::kNone));
    ASSERT_TRUE(offset && Eventually([&] {
                  region.Write(kOrders, {"filler"});
                  RunFor(seconds(1));
                  return !region.Read(kOrders).contains(*offset);
                }));
  }
  void TurnAround() {
    FailOver(west_, {kOrders});
    AwaitWritable(west_);
    west_.Write(kOrders, Numbered("w", 9));
    CreateMirror(east_, SpecOf(west_));
  }
};

TEST_F(Cutover, VerifiesOnlyACompleteCopy) {
  StartMirror();
  EXPECT_THAT(Unverified(), IsEmpty());
  Pause();
  east_.Write(kOrders, {"late"});
  east_.Commit("billing", kOrders, {3});
  for (const char* topic : {"new", "_schemas"}) east_.CreateTopic(topic);
  EXPECT_THAT(Unverified(), ElementsAre("missing topic new", "missing partition orders/0",
                                        "missing group billing", "left out topic _schemas"));
}

TEST_F(Cutover, NamesAFilterThatMatchesNoTopic) {
  StartMirror([](v1::MirrorSpec& spec) {
    for (const char* filter : {"ord*", "paymnets*"}) spec.add_topics(filter);
  });
  EXPECT_THAT(Unverified(), ElementsAre("left out topic paymnets*"));
}

TEST_F(Cutover, PromotesATopicThatIsYoungerThanTheLastRound) {
  StartMirror([](v1::MirrorSpec& spec) { spec.set_sync_interval_ms(3'600'000); });
  RunFor(seconds(1));
  east_.CreateTopic("refunds");
  east_.Write("refunds", {"r"});
  Promote(west_);
  AwaitWritable(west_);
  ASSERT_TRUE(west_.Has("refunds"));
  AwaitWritable(west_, "refunds");
  EXPECT_THAT(Unverified(), IsEmpty());
}

TEST_F(Cutover, PromotesNothingWhileATopicWouldStayBehind) {
  for (Region* region : {&east_, &west_}) region->CreateTopic("taken");
  StartMirror();
  const auto refused = west_.Try<v1::PromoteMirrorResponse>(
      "Mirrors/PromoteMirror", Named<v1::PromoteMirrorRequest>(kMirror));
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("topic taken would stay behind"));
  EXPECT_EQ(Describe(west_).topics(0).state(), v1::MirrorTopic::STATE_MIRRORING);
  UpdateMirror([](v1::MirrorSpec& spec) { spec.add_excluded_topics("taken"); });
  Promote(west_);
  AwaitWritable(west_);
}

TEST_F(Cutover, NamesAGroupThatWentBackToTheSource) {
  StartMirror();
  west_.Commit("billing", kOrders, {2});
  east_.Commit("billing", kOrders, {8});
  Promote(west_);
  AwaitWritable(west_);
  EXPECT_THAT(Unverified(), ElementsAre("left out group billing"));
}

TEST_F(Cutover, NamesAGroupInEachTopicWhereItDiffers) {
  east_.CreateTopic("payments");
  east_.Commit("billing", kOrders, {8});
  StartMirror();
  for (const char* topic : {"orders", "payments"}) west_.Commit("billing", topic, {0});
  EXPECT_THAT(Unverified(), ElementsAre("left out group billing", "left out group billing"));
}

TEST_F(Cutover, FailsOverWithWhatItLastSaw) {
  east_.CreateTopic("_schemas");
  for (Region* region : {&east_, &west_}) region->CreateTopic("taken");
  StartMirror();
  RunFor(seconds(1));
  east_.proxy().Cut();
  RunFor(seconds(30));
  const v1::MirrorAccount account = FailOver(west_).account();
  EXPECT_THAT(ItemsOf(account), ElementsAre("left out topic _schemas", "left out topic taken"));
  EXPECT_NEAR(static_cast<double>(account.age_ms()), 30'000, 1000);
}

TEST_F(Cutover, NamesInAFailoverWhatHasChangedHereSinceTheSourceWasLost) {
  east_.CreateTopic("ledger");
  east_.Commit("billing", kOrders, {3});
  StartMirror();
  ASSERT_TRUE(Reaches("billing", 3));
  RunFor(seconds(2));
  east_.proxy().Cut();
  west_.Commit("billing", kOrders, {9});
  west_.Configure("topics/orders", {{"retention.ms", "3600000"}});
  west_.Call<v1::DeleteTopicResponse>("Topics/DeleteTopic",
                                      Named<v1::DeleteTopicRequest>("topics/ledger"));
  RunFor(seconds(1));
  EXPECT_THAT(ItemsOf(FailOver(west_).account()),
              UnorderedElementsAre("left out topic ledger", "left out group billing",
                                   "left out setting orders retention.ms"));
}

TEST_F(Cutover, RemembersThroughAnOutageThatATopicWasRecreated) {
  StartMirror();
  east_.Call<v1::DeleteTopicResponse>("Topics/DeleteTopic",
                                      Named<v1::DeleteTopicRequest>("topics/orders"));
  RunFor(seconds(1));
  east_.CreateTopic(kOrders);
  RunFor(seconds(10));
  east_.proxy().Cut();
  RunFor(seconds(60));
  EXPECT_THAT(ItemsOf(FailOver(west_).account()),
              UnorderedElementsAre("left out topic orders", "left out partition orders/0"));
}

TEST_F(Cutover, KeepsASettingThatWasEqualToThisClustersDefault) {
  east_.Configure("topics/orders", {{"retention.ms", "604800000"}});
  StartMirror();
  Promote(west_);
  AwaitWritable(west_);
  west_.Configure("cluster", {{"retention.ms", "3600000"}});
  RunFor(seconds(1));
  EXPECT_EQ(west_.SettingOf(kOrders, "retention.ms"), "604800000");
}

TEST_F(Cutover, DoubtsWhatItSawWithOtherFilters) {
  east_.CreateTopic("payments");
  StartMirror([](v1::MirrorSpec& spec) { spec.add_topics(kOrders); });
  Pause();
  UpdateMirror([](v1::MirrorSpec& spec) { spec.add_topics("payments"); });
  EXPECT_THAT(ItemsOf(FailOver(west_).account()), testing::Contains("left out topic "));
}

TEST_F(Cutover, CopiesOffsetsRightAfterAFailbackAndNamesThoseThatStay) {
  for (const char* group : {"billing", "deleted"}) east_.Commit(group, kOrders, {3});
  StartMirror([](v1::MirrorSpec& spec) { spec.set_sync_interval_ms(3'600'000); });
  RunFor(seconds(6));
  FailOver(west_);
  AwaitWritable(west_);
  west_.Commit("billing", kOrders, {9});
  east_.Call<v1::DeleteGroupResponse>("Groups/DeleteGroup",
                                      Named<v1::DeleteGroupRequest>("groups/deleted"));
  ASSERT_TRUE(FailBack(west_, 100));
  RunFor(seconds(20));
  EXPECT_THAT(ItemsOf(FailOver(west_).account()), ElementsAre("left out group deleted"));
  EXPECT_EQ(west_.Committed("billing", kOrders).offset, 3);
}

TEST_F(Cutover, ErasesOnlyTheOffsetsOfAGroupThatTheSourceHasDeleted) {
  for (const char* group : {"deleted", "unlisted"}) east_.Commit(group, kOrders, {3});
  StartMirror();
  west_.Commit("local", kOrders, {4});
  ASSERT_TRUE(Reaches("deleted", 3) && Reaches("unlisted", 3));
  east_.proxy().Rewrite<kafka::ListGroupsApi>(
      [](const auto&, auto& response) { response.groups.clear(); });
  east_.Call<v1::DeleteGroupResponse>("Groups/DeleteGroup",
                                      Named<v1::DeleteGroupRequest>("groups/deleted"));
  EXPECT_TRUE(Reaches("deleted", -1));
  EXPECT_TRUE(Reaches("unlisted", 3) && Reaches("local", 4));
}

TEST_F(Cutover, KeepsItsRecordsFromASettingUntilTheOperatorConsents) {
  StartMirror();
  for (const auto& [key, value] : Settings{{"retention.ms", "3600000"},
                                           {"retention.bytes", "9999999"},
                                           {"cleanup.policy", "compact,delete"}}) {
    east_.Configure("topics/orders", {{key, value}});
    const std::string change = key + "=" + value;
    EXPECT_TRUE(Eventually([&] { return west_.Health().contains(change); })) << change;
    EXPECT_NE(west_.SettingOf(kOrders, key), value);
    west_.Configure("topics/orders", {{key, value}});
    EXPECT_TRUE(Eventually([&] { return !west_.Health().contains("would delete"); }));
  }
}

TEST_F(Cutover, EndsTheSourcesControlOverATopicsAcls) {
  security::Settings enforced;
  enforced.authorization.mode = security::AuthorizationMode::kEnforce;
  enforced.authorization.super_users = {"User:ANONYMOUS"};
  Region& source = AddRegion("north", enforced);
  Region& destination = AddRegion("south", enforced);
  const auto reads = [](const char* user, const char* topic) {
    return cluster::Allow(user, security::Operation::kRead, security::Resource::Topic(topic));
  };
  for (const char* topic : {kOrders, "later"}) source.CreateTopic(topic);
  cluster::SecurityAdmin at_source(source.cluster());
  ASSERT_TRUE(at_source.AddAcls({reads("User:a", kOrders), reads("User:b", "*")}));
  CreateMirror(destination, SpecOf(source));
  AwaitCopy(source, destination);
  Promote(destination, {kOrders});
  AwaitWritable(destination);
  ASSERT_TRUE(at_source.RemoveAcls({reads("User:a", kOrders), reads("User:b", "*")}));
  ASSERT_TRUE(at_source.AddAcls({reads("User:c", kOrders), reads("User:d", "*")}));
  RunFor(seconds(2));
  Values rights;
  for (const auto& each : destination.image().security.acls)
    rights.push_back(each.first.principal + " " + each.first.resource_name);
  EXPECT_THAT(rights, UnorderedElementsAre("User:a orders", "User:b orders", "User:d later"));
  const auto verified = destination.Call<v1::VerifyMirrorResponse>(
      "Mirrors/VerifyMirror", Named<v1::VerifyMirrorRequest>(kMirror));
  EXPECT_THAT(ItemsOf(verified.account()), testing::Contains(HasSubstr("User:a")));

  Promote(destination);
  AwaitWritable(destination, "later");
  destination.Call<v1::DeleteMirrorResponse>("Mirrors/DeleteMirror",
                                             Named<v1::DeleteMirrorRequest>(kMirror));
  CreateMirror(destination, SpecOf(source));
  RunFor(seconds(2));
  EXPECT_EQ(destination.image().security.acls.size(), 3U);
}

TEST_F(Cutover, NamesASettingThatEachClusterChooses) {
  east_.Configure("topics/orders", {{"min.insync.replicas", "3"}});
  StartMirror();
  EXPECT_THAT(Unverified(), ElementsAre("left out setting orders min.insync.replicas"));
}

TEST_F(Cutover, NamesInAFailoverWhatAVerificationNames) {
  east_.Configure("topics/orders", {{"min.insync.replicas", "3"}});
  StartMirror([](v1::MirrorSpec& spec) {
    spec.add_topics(kOrders);
    spec.add_topics("hidden");
  });
  west_.Commit("drill", kOrders, {10});
  RunFor(seconds(15));
  const Values verified = Unverified();
  EXPECT_EQ(verified.size(), 3U);
  EXPECT_THAT(ItemsOf(FailOver(west_).account()), testing::UnorderedElementsAreArray(verified));
}

TEST_F(Cutover, TakesNoLongerTombstoneRetentionBeforeAFailbackHasCaughtUp) {
  east_.Configure("topics/orders",
                  {{"cleanup.policy", "compact"}, {"delete.retention.ms", "5000"}});
  StartMirror();
  TurnAround();
  ExpireTombstone(west_);
  west_.Configure("topics/orders", {{"delete.retention.ms", "86400000"}});
  ASSERT_TRUE(FailBack(east_, 100));
  RunFor(seconds(10));
  EXPECT_EQ(east_.SettingOf(kOrders, "delete.retention.ms"), "5000");
  EXPECT_EQ(Describe(east_).mirror().state(), v1::Mirror::STATE_STUCK);
}

TEST_F(Cutover, NamesALogThatAFailbackCannotCompare) {
  StartMirror();
  Pause();
  east_.Write(kOrders, {"lost"});
  TurnAround();
  west_.Trim(kOrders, 11);
  EXPECT_THAT(ItemsOf(FailBack(east_, 100).value().account()),
              ElementsAre("left out partition orders/0"));
}

TEST_F(Cutover, MovesAGroupBackWhenAFailoverInterruptsAFailback) {
  east_.Configure("topics/orders", {{"cleanup.policy", "compact"}});
  StartMirror();
  Pause();
  east_.Write(kOrders, {"lost"});
  east_.Commit("billing", kOrders, {10});
  TurnAround();
  east_.Call<v1::PauseMirrorResponse>("Mirrors/PauseMirror",
                                      Named<v1::PauseMirrorRequest>(kMirror));
  ASSERT_TRUE(FailBack(east_, 100));
  RunFor(seconds(3));
  FailOver(east_);
  AwaitWritable(east_);
  EXPECT_EQ(east_.Committed("billing", kOrders).offset, 0);
}

TEST_F(Cutover, ServesItsEmptyBatchFromDiskToAFetchOfOneByte) {
  StartMirror();
  FailOver(west_);
  AwaitWritable(west_);
  for (const std::string& node : west_.cluster().node_names()) west_.cluster().Kill(node);
  west_.Heal();
  kafka::FetchRequest request;
  request.topics.push_back({.topic = kOrders});
  request.topics[0].partitions.push_back({.fetch_offset = 10, .partition_max_bytes = 1});
  const auto reply = west_.Run(west_.agent().Insist<kafka::FetchApi>(
      {kafka::coordinated::Addressee::kLeader, kOrders, PartitionIndex(0)}, request, 12,
      [](const auto& response) { return response.responses.at(0).partitions.at(0).error_code; }));
  EXPECT_EQ(SizeOf(reply.response.responses.at(0).partitions.at(0).records.value_or(Pieces())),
            records::kHeaderBytes);
}

TEST_F(Cutover, NamesTheFrontThatOnlyTheSourceHas) {
  StartMirror();
  east_.Trim(kOrders, 5);
  TurnAround();
  EXPECT_THAT(ItemsOf(FailBack(east_, 0).value().account()),
              ElementsAre("left out partition orders/0"));
  AwaitCopy(west_, east_);
  EXPECT_THAT(ItemsOf(FailOver(east_).account()), testing::Contains("left out partition orders/0"));
}

TEST_F(Cutover, NamesInAFailoverATopicThatWasCutOverEarlier) {
  StartMirror();
  TurnAround();
  east_.Write(kOrders, {"late"});
  RunFor(seconds(3));
  EXPECT_THAT(ItemsOf(FailOver(west_).account()), testing::Contains("left out topic orders"));
}

TEST_F(Cutover, FailsBackNoTopicToItsOwnCopy) {
  east_.CreateTopic("payments");
  StartMirror();
  AwaitCopy("payments");
  Pause();
  east_.Write("payments", {"live"});
  TurnAround();
  const auto done = FailBack(east_, 100);
  ASSERT_TRUE(done) << done.error().message;
  EXPECT_THAT(done->topics(), ElementsAre(kOrders));
  EXPECT_THAT(ItemsOf(done->account()), ElementsAre("left out topic payments"));
  EXPECT_EQ(east_.Produce("payments", BatchOf({"next"}, east_.now())), 1);
}

TEST_F(Cutover, ListsACommittedTransactionThatAFailbackAborts) {
  auto open = east_.Begin("shop", kOrders, {"paid"});
  StartMirror();
  Pause();
  ASSERT_TRUE(east_.Run(open.Commit()));
  TurnAround();
  const auto preview = FailBack(east_, 0, /*validate_only=*/true);
  ASSERT_TRUE(preview && preview->removals_size() == 1);
  EXPECT_EQ(preview->removals(0).start_offset(), 10);
}

TEST_F(Cutover, MovesAGroupBackFromBeyondTheShortenedLog) {
  StartMirror();
  Pause();
  east_.Write(kOrders, Numbered("lost", 5));
  east_.Commit("ahead", kOrders, {15});
  east_.Commit("behind", kOrders, {4});
  TurnAround();
  const auto done = FailBack(east_, 100);
  ASSERT_TRUE(done) << done.error().message;
  EXPECT_THAT(done->rewound_groups(), ElementsAre("ahead"));
  RunFor(seconds(25));
  EXPECT_EQ(east_.Committed("ahead", kOrders).offset, 10);
  EXPECT_EQ(east_.Committed("behind", kOrders).offset, 4);
}

TEST_F(Cutover, RemembersWhichMirrorBroughtATopic) {
  StartMirror();
  FailOver(west_);
  AwaitWritable(west_);
  west_.Call<v1::DeleteMirrorResponse>("Mirrors/DeleteMirror",
                                       Named<v1::DeleteMirrorRequest>(kMirror));
  const auto request = Named<v1::GetTopicRequest>("topics/orders");
  EXPECT_EQ(west_.Call<v1::GetTopicResponse>("Topics/GetTopic", request).topic().origin_mirror(),
            "dr");
}

TEST_F(Cutover, StopsAFailbackThatHasMissedATombstone) {
  east_.Configure("topics/orders", {{"cleanup.policy", "compact"}});
  StartMirror();
  TurnAround();
  ExpireTombstone(west_);
  ASSERT_TRUE(FailBack(east_, 100));
  EXPECT_TRUE(Eventually([&] { return east_.Health().contains("removed tombstones"); }));
}

TEST_F(Cutover, JudgesAGapByTheSourcesOwnDeleteRetention) {
  east_.Configure("topics/orders", {{"cleanup.policy", "compact"}});
  StartMirror([](v1::MirrorSpec& spec) { spec.add_excluded_settings("delete.retention.ms"); });
  east_.proxy().Cut();
  ExpireTombstone(east_);
  east_.proxy().Reset();
  AwaitProblem(v1::MirrorProblem::CAUSE_EXPIRED, "removed tombstones");
  EXPECT_THAT(ItemsOf(FailOver(west_).account()), ElementsAre("left out partition orders/0"));
}

TEST_F(Cutover, StaysStoppedUnderANewLeaderAfterDeleteRetentionIsRaised) {
  east_.Configure("topics/orders",
                  {{"cleanup.policy", "compact"}, {"delete.retention.ms", "5000"}});
  StartMirror();
  east_.proxy().Cut();
  ExpireTombstone(east_);
  east_.Configure("topics/orders", {{"delete.retention.ms", "86400000"}});
  east_.proxy().Reset();
  RunFor(seconds(10));
  west_.MoveLeader(kOrders);
  RunFor(seconds(10));
  AwaitProblem(v1::MirrorProblem::CAUSE_EXPIRED, "removed tombstones");
  UpdateMirror([](v1::MirrorSpec& spec) { spec.set_skip_expired(true); });
  EXPECT_TRUE(
      Eventually([&] { return west_.SettingOf(kOrders, "delete.retention.ms") == "86400000"; }));
}

TEST_F(Cutover, TakesNoResetAfterAbortMarkersForCompaction) {
  east_.Configure("topics/orders", {{"delete.retention.ms", "1"}});
  east_.Begin("shop", kOrders, {"open"});
  StartMirror();
  TurnAround();
  ASSERT_TRUE(FailBack(east_, 100));
  AwaitCopy(west_, east_);
}

TEST_F(Cutover, TakesNoProducerResetForCompaction) {
  east_.Configure("topics/orders", {{"delete.retention.ms", "1"}, {"cleanup.policy", "compact"}});
  StartMirror();
  TurnAround();
  ASSERT_TRUE(FailBack(east_, 100));
  AwaitCopy(west_, east_);
}

TEST_F(Cutover, KeepsEverythingWhileAnotherCleanupPolicyWaits) {
  StartMirror();
  east_.Configure("topics/orders", {{"cleanup.policy", "compact"}});
  EXPECT_TRUE(Eventually([&] { return west_.Health().contains("cleanup.policy=compact"); }));
  EXPECT_EQ(west_.SettingOf(kOrders, "cleanup.policy"), "");
  east_.Configure("topics/orders", {{"retention.ms", "60000"}});
  EXPECT_TRUE(Eventually([&] { return west_.Health().contains("retention.ms=60000"); }));
}

TEST_F(Cutover, CompactsNothingThatWasWrittenAfterTheSourceStoppedCompacting) {
  east_.Configure("topics/orders", {{"cleanup.policy", "compact"},
                                    {"internal.segment.bytes", "500"},
                                    {"min.cleanable.dirty.ratio", "0.01"}});
  StartMirror([](v1::MirrorSpec& spec) { spec.set_sync_interval_ms(300'000); });
  RunFor(seconds(6));
  east_.Configure("topics/orders", {{"cleanup.policy", "delete"}});
  RunFor(seconds(1));
  for (int i = 0; i < 30; ++i) east_.Write(kOrders, {"same"});
  RunFor(seconds(40));
  Promote(west_);
  AwaitWritable(west_);
  EXPECT_EQ(west_.Read(kOrders).size(), 40U);
}

TEST_F(Cutover, CountsTheRecordsThatWaitForNewCompactionSettingsAsLag) {
  east_.Configure("topics/orders", {{"cleanup.policy", "compact"}});
  StartMirror([](v1::MirrorSpec& spec) { spec.set_sync_interval_ms(300'000); });
  RunFor(seconds(6));
  east_.Configure("topics/orders", {{"cleanup.policy", "delete"}});
  RunFor(seconds(1));
  east_.Write(kOrders, Numbered("late", 3));
  RunFor(seconds(20));
  EXPECT_EQ(FailOver(west_).topics(0).lag(), 3);
}

// The east has compacted by mistake, and only the west still has all 40 records.
class CompactionMistake : public Cutover {
 protected:
  CompactionMistake() {
    east_.Configure("topics/orders", {{"cleanup.policy", "compact"},
                                      {"internal.segment.bytes", "500"},
                                      {"min.compaction.lag.ms", "86400000"}});
    for (int i = 0; i < 30; ++i) east_.Write(kOrders, {"same"});
    StartMirror();
    east_.Configure("topics/orders", {{"min.compaction.lag.ms", "0"}});
    EXPECT_TRUE(Eventually([&] { return east_.Read(kOrders).size() < 30; }));
    east_.Configure("topics/orders", {{"min.compaction.lag.ms", "86400000"}});
    TurnAround();
  }
};

TEST_F(CompactionMistake, IsUndoneByAFailback) {
  ASSERT_TRUE(FailBack(east_, 100));
  AwaitCopy(west_, east_);
  EXPECT_EQ(east_.Read(kOrders), west_.Read(kOrders));
}

TEST_F(CompactionMistake, CountsInTheFailbackThatWouldCopyIt) {
  const auto preview = FailBack(west_, 0, /*validate_only=*/true);
  ASSERT_TRUE(preview);
  EXPECT_EQ(preview->removals(0).start_offset(), 10);
}

class CopyRetention : public Cutover, public testing::WithParamInterface<const char*> {
 protected:
  CopyRetention() {
    east_.Configure("topics/orders", {{"retention.ms", "30000"}});
    StartMirror();
    west_.Configure("topics/orders", {{"remote.storage.enable", GetParam()}});
  }
};
INSTANTIATE_TEST_SUITE_P(Tiered, CopyRetention, testing::Values("false", "true"));

TEST_P(CopyRetention, KeepsWhatTheSourceKeepsUnseen) {
  Pause();
  east_.Configure("topics/orders", {{"retention.ms", "-1"}});
  RunFor(seconds(90));
  west_.MoveLeader(kOrders);
  EXPECT_EQ(west_.Read(kOrders).size(), 10U);
}

TEST_P(CopyRetention, RemovesWhatTheSourceHasRemoved) {
  RunFor(seconds(90));
  EXPECT_THAT(west_.Read(kOrders), IsEmpty());
  ExpectEqualReplicas(west_);
}

TEST_P(CopyRetention, NeedsNoSourceIfItIsTheCopysOwn) {
  UpdateMirror([](v1::MirrorSpec& spec) { spec.add_excluded_settings("retention.ms"); });
  Pause();
  RunFor(seconds(90));
  EXPECT_THAT(west_.Read(kOrders), IsEmpty());
}

TEST_F(Cutover, ErasesADeletedGroupAlsoAfterADrill) {
  east_.Commit("billing", kOrders, {3});
  StartMirror();
  ASSERT_TRUE(Reaches("billing", 3));
  FailOver(west_, {kOrders});
  AwaitWritable(west_);
  ASSERT_TRUE(FailBack(west_, 100));
  RunFor(seconds(5));
  east_.Call<v1::DeleteGroupResponse>("Groups/DeleteGroup",
                                      Named<v1::DeleteGroupRequest>("groups/billing"));
  EXPECT_TRUE(Reaches("billing", -1));
}

TEST_F(Cutover, NamesAGroupThatIsAheadOfTheSource) {
  StartMirror();
  west_.Commit("billing", kOrders, {8});
  east_.Commit("billing", kOrders, {2});
  EXPECT_THAT(Unverified(), ElementsAre("left out group billing"));
}

TEST_F(Cutover, VerifiesNoCopyThatItsSourceHasLeftBehindAgain) {
  StartMirror();
  TurnAround();
  ASSERT_TRUE(FailBack(east_, 100));
  AwaitCopy(west_, east_);
  EXPECT_THAT(Unverified(), ElementsAre("left out topic orders"));
  Promote(east_);
  AwaitWritable(east_);
  east_.Write(kOrders, {"later"});
  EXPECT_THAT(Unverified(), ElementsAre("missing partition orders/0"));
}

TEST_F(Cutover, NamesAnOffsetThatTheSourceLacksOrNeverReached) {
  StartMirror();
  west_.Commit("beyond", kOrders, {30});
  east_.Commit("beyond", kOrders, {2});
  west_.Commit("local", kOrders, {3});
  EXPECT_THAT(Unverified(), ElementsAre("left out group beyond", "left out group local"));
}

TEST_F(Cutover, ShortensNoLogThatAMemberReads) {
  StartMirror();
  Pause();
  east_.Write(kOrders, {"lost"});
  TurnAround();
  const auto member = kafka::coordinated::Member::Make(
      east_.agent(),
      {.group = "busy", .topic = east_.topic(kOrders), .session_timeout = seconds(30)});
  ASSERT_TRUE(Eventually([&] { return east_.Run(member->Beat()) && !member->owned().empty(); }));
  const auto refused = FailBack(east_, 100);
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("group busy"));
  east_.Run(member->Leave());
  EXPECT_TRUE(FailBack(east_, 100));
}

TEST_F(Cutover, LetsNoTransactionCommitWhatAFailbackHasRemoved) {
  StartMirror();
  TurnAround();
  auto open = east_.Begin("shop", kOrders, {"lost"});
  ASSERT_TRUE(FailBack(east_, 100));
  EXPECT_FALSE(east_.Run(open.Commit()));
}

TEST_F(Cutover, NamesACompactedTopicThatMaySkipTombstones) {
  east_.Configure("topics/orders", {{"cleanup.policy", "compact"}});
  StartMirror([](v1::MirrorSpec& spec) { spec.set_skip_expired(true); });
  EXPECT_THAT(Unverified(), ElementsAre("left out topic orders"));
  EXPECT_THAT(ItemsOf(FailOver(west_).account()), testing::Contains("left out topic orders"));
}

TEST_F(Cutover, ErasesNoOffsetOfAGroupThatHasMovedHere) {
  east_.Commit("moved", kOrders, {3});
  west_.CreateTopic("own");
  StartMirror();
  ASSERT_TRUE(Reaches("moved", 3));
  west_.Commit("moved", "own", {0});
  east_.Call<v1::DeleteGroupResponse>("Groups/DeleteGroup",
                                      Named<v1::DeleteGroupRequest>("groups/moved"));
  RunFor(seconds(25));
  EXPECT_EQ(west_.Committed("moved", kOrders).offset, 3);
}

}  // namespace
}  // namespace weir::mirroring
