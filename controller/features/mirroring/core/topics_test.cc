// SPDX-License-Identifier: Apache-2.0
// Mirrors, and the topics that they create or take over.
#include <limits>
#include <string>
#include <vector>

#include "common/era/era.h"
#include "common/metadata/route_records.h"
#include "common/metadata/share_config.h"
#include "common/metadata/snapshot.h"
#include "controller/features/mirroring/core/mirrors_fixture.h"
#include "controller/features/routes/core/decisions.h"

namespace weir::decide {
namespace {

using metadata::MirrorPhase;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

class Mirrors : public MirrorsFixture {
 protected:
  std::string Setting(const std::string& topic, const std::string& key) const {
    const auto* value =
        image().configs.Find({metadata::ConfigScope::kTopic, Id(topic).ToString(), key});
    return value != nullptr ? *value : "unset";
  }
};

TEST_F(Mirrors, AreRefusedWithABadNameOrSourceOrBeyondTheirLimits) {
  EXPECT_THAT(CreateMirror("old"), StartsWith("DUPLICATE_RESOURCE"));
  EXPECT_THAT(CreateMirror("a b"), HasSubstr("cannot name a mirror"));
  EXPECT_THAT(CreateMirror("self", image().cluster_id.ToString()), HasSubstr("itself"));
  Request large = RequestFor();
  large.mutable_update()->set_spec(std::string(kMirrorDefinitionBytesMax + 1, 'x'));
  EXPECT_THAT(Submit(large), HasSubstr("at most 512 KiB"));
  for (size_t i = 1; i < kClusterMirrorsMax; ++i) ASSERT_EQ(CreateMirror(std::to_string(i)), "OK");
  EXPECT_THAT(CreateMirror("more"), HasSubstr("at most 100 mirrors"));
}

TEST_F(Mirrors, KeepTheirSourceClusterInAnUpdate) {
  metadata::Mirror expected{"old", image().index, now_, "spec", "secret", "source"};
  EXPECT_TRUE(mirror() == expected);
  Request request = RequestFor();
  request.mutable_update()->set_spec(expected.spec = "other spec");
  request.mutable_update()->set_secret(expected.secrets = "other secret");
  request.mutable_update()->set_source_cluster_id("other");
  ASSERT_EQ(Submit(request), "OK");
  EXPECT_TRUE(mirror() == expected);
  ASSERT_EQ(Submit(request), "OK");
  EXPECT_EQ(entries_, 0);
}

TEST_F(Mirrors, AreRemovedOnlyWhenAllTopicsArePromoted) {
  ASSERT_EQ(Sync({Source("a", {0})}), "OK");
  Request request = RequestFor();
  request.set_remove(true);
  EXPECT_THAT(Submit(request), AllOf(HasSubstr("topic a"), HasSubstr("weir mirror promote old")));
  Promote("a");
  ASSERT_EQ(Submit(request), "OK");
  EXPECT_TRUE(image().mirrored_topics.empty());
  EXPECT_NE(image().TopicNamed("a"), nullptr);
  ASSERT_EQ(CreateMirror("old"), "OK");
  EXPECT_THAT(Submit(request), StartsWith("RESOURCE_NOT_FOUND"));
}

TEST_F(Mirrors, CreateAndGrowTopicsAboveTheSourcesEpochs) {
  ASSERT_EQ(Sync({Source("a", {7, -1}), Source("b", {0})}), "OK");
  EXPECT_EQ(entries_, 1);
  EXPECT_EQ(Epoch("a", 0), 1007);
  EXPECT_EQ(Epoch("a", 1), 1000);
  EXPECT_EQ(image().partitions.Find(Id("a", 0))->isr.size(), 3);
  const metadata::MirroredTopic expected{
      "old", Uuid::FromRandom(9, 1), MirrorPhase::kCopying, now_, now_, now_};
  EXPECT_TRUE(Mirrored("a") == expected);

  ASSERT_EQ(Sync({Source("a", {507, -1}), Source("b", {0})}), "OK");
  EXPECT_EQ(entries_, 0);
  const NodeId leader = image().partitions.Find(Id("a", 0))->leader;
  ASSERT_EQ(Sync({Source("a", {508, -1, 3})}), "OK");
  EXPECT_EQ(Epoch("a", 0), 1508);
  EXPECT_EQ(Epoch("a", 2), 1003);
  EXPECT_EQ(image().partitions.Find(Id("a", 0))->leader, leader);
}

TEST_F(Mirrors, LeaveOutWhatTheyCannotCreate) {
  cluster_.Create("local", 1, {});
  ASSERT_EQ(CreateMirror("other"), "OK");
  ASSERT_EQ(Sync({Source("theirs", {0})}, "other"), "OK");
  ASSERT_EQ(Sync({Source("local", {0, 0}), Source("theirs", {0}), Source("__consumer_offsets", {0}),
                  Source("high", {0, std::numeric_limits<int32_t>::max()}), Source("none", {}),
                  Source("a b", {0}), Source("good", {0})}),
            "OK");
  EXPECT_THAT(omissions_,
              ElementsAre(AllOf(StartsWith("local: "), HasSubstr("weir mirror failback old")),
                          StartsWith("theirs: mirror other copies"), HasSubstr("internal"),
                          StartsWith("high: the leader epoch"), HasSubstr("no partitions"),
                          HasSubstr("not allowed")));
  EXPECT_EQ(image().topics.size(), 3);
  EXPECT_EQ(image().PartitionCount(Id("local")), 1);
  EXPECT_TRUE(image().IsMirrored(Id("good")));
}

TEST_F(Mirrors, PinTheSourcesTopicIdOnceItHasOne) {
  ASSERT_EQ(Sync({Source("a", {0}, {}, 0)}), "OK");
  ASSERT_EQ(Sync({Source("a", {0}, {}, 1)}), "OK");
  ASSERT_EQ(Sync({Source("a", {0, 0}, {{"retention.ms", "5"}}, 2)}), "OK");
  EXPECT_THAT(omissions_, ElementsAre(HasSubstr("was created again")));
  EXPECT_EQ(entries_, 0);
}

TEST_F(Mirrors, CopyEachSettingThatIsValid) {
  const auto source = Source("a", {0},
                             {{"retention.ms", "5"},
                              {"segment.ms", "soon"},
                              {"vendor.option", "1"},
                              {"max.compaction.lag.ms", "10"},
                              {"min.compaction.lag.ms", "10"}});
  for (const int64_t entries : {1, 0}) {
    ASSERT_EQ(Sync({source}), "OK");
    EXPECT_EQ(entries_, entries);
    EXPECT_THAT(omissions_, ElementsAre(StartsWith("a: the setting segment.ms is not copied"),
                                        StartsWith("a: the setting vendor.option is not copied")));
  }
  EXPECT_EQ(Setting("a", "retention.ms"), "5");
  // The maximum is valid only after the minimum has fallen.
  const TieredMetadata::Settings lower = {
      {"max.compaction.lag.ms", "2"}, {"min.compaction.lag.ms", "1"}, {"vendor.option", "1"}};
  ASSERT_EQ(Sync({Source("a", {0}, lower)}), "OK");
  EXPECT_EQ(omissions_.size(), 1);
  EXPECT_EQ(Setting("a", "max.compaction.lag.ms"), "2");
}

TEST_F(Mirrors, CreateNoTopicWhilePausedOrFinishedAndLeavePromotedOnesAlone) {
  ASSERT_EQ(Sync({Source("a", {0}), Source("done", {0})}), "OK");
  Promote("done");
  const std::vector grown = {Source("a", {0, 0}), Source("done", {0, 0}), Source("new", {0})};
  ASSERT_EQ(SetPaused(true), "OK");
  ASSERT_EQ(Sync(grown), "OK");
  EXPECT_EQ(entries_, 0);
  ASSERT_EQ(SetPaused(false), "OK");
  ASSERT_EQ(SetPhase(Phase::PHASE_PROMOTING, {}), "OK");
  ASSERT_EQ(Sync(grown), "OK");
  EXPECT_THAT(omissions_, IsEmpty());
  EXPECT_EQ(Mirrored("new").phase, MirrorPhase::kPromoting);
  EXPECT_EQ(image().PartitionCount(Id("done")), 1);
  // Its promotion would lose the records of a partition that it lacks.
  EXPECT_EQ(image().PartitionCount(Id("a")), 2);
  ASSERT_EQ(SetPhase(Phase::PHASE_SEALING, {"a", "new"}), "OK");
  ASSERT_EQ(Sync({Source("too-late", {0})}), "OK");
  EXPECT_EQ(image().TopicNamed("too-late"), nullptr);
}

TEST_F(Mirrors, SpreadManyPartitionsOverSeveralEntries) {
  const std::vector<int32_t> epochs(4000, 0);
  const std::vector topics = {Source("a", epochs), Source("b", epochs), Source("c", epochs)};
  ASSERT_EQ(Sync(topics), "OK");
  EXPECT_EQ(entries_, 2);
  EXPECT_EQ(image().partitions.size(), 12'000);
  ASSERT_EQ(Hold(topics), "OK");
  EXPECT_EQ(entries_, 2);
  for (const char* topic : {"a", "b", "c"}) EXPECT_EQ(Epoch(topic, 3999), 2000);
}

TEST_F(Mirrors, HoldOrdinaryPromotedAndTheirOwnTopics) {
  cluster_.Create("local", 1, {});
  ASSERT_EQ(Sync({Source("own", {0}), Source("promoted", {0})}), "OK");
  ASSERT_EQ(Skip("own", 5, 9), "OK");
  Promote("promoted");
  ASSERT_EQ(SetPhase(Phase::PHASE_PROMOTING, {}), "OK");
  now_ = {2000};
  const std::vector topics = {Source("local", {30, 4}, {}, 2), Source("own", {0}, {}, 2),
                              Source("promoted", {5000}, {}, 2)};
  ASSERT_EQ(Hold(topics), "OK");
  EXPECT_FALSE(mirror().is_finished);
  metadata::MirroredTopic expected{"old", Uuid::FromRandom(9, 2), MirrorPhase::kHeld, now_,
                                   now_,  {now_.ms - 1}};
  EXPECT_TRUE(Mirrored("local") == expected);
  EXPECT_TRUE(Mirrored("promoted") == expected);
  expected.caught_up_at = {1000};
  EXPECT_TRUE(Mirrored("own") == expected);
  EXPECT_TRUE(Mirrored("own", 0) == metadata::MirroredPartition());
  EXPECT_TRUE(Mirrored("promoted", 0) == metadata::MirroredPartition());
  EXPECT_THAT((std::vector{Epoch("local"), Epoch("local", 1), Epoch("own"), Epoch("promoted")}),
              ElementsAre(1030, 1004, 2001, 6000));
  ASSERT_EQ(Hold(topics), "OK");
  EXPECT_EQ(entries_, 0);
}

TEST_F(Mirrors, HoldAllTopicsOrNone) {
  cluster_.Create("fits", 1, {});
  cluster_.Create("wide", 3, {});
  ASSERT_EQ(CreateMirror("other"), "OK");
  ASSERT_EQ(Sync({Source("theirs", {0})}, "other"), "OK");
  const auto fits = Source("fits", {0});
  EXPECT_THAT(Hold({fits, Source("wide", {0, 0})}), HasSubstr("3 partitions here and 2"));
  EXPECT_THAT(Hold({fits, Source("theirs", {0})}), HasSubstr("mirror other copies it"));
  EXPECT_THAT(Hold({fits, Source("absent", {0})}), StartsWith("UNKNOWN_TOPIC_OR_PARTITION"));
  EXPECT_THAT(Hold({fits, fits}), HasSubstr("twice"));
  EXPECT_FALSE(image().IsMirrored(Id("fits")));
}

TEST_F(Mirrors, NeitherHoldNorCreateTheTargetOfARoute) {
  for (const char* topic : {"in", "out", "invalid"}) cluster_.Create(topic, 1, {});
  cluster_.Write(metadata::ToRecord(metadata::Route{.name = "sorter",
                                                    .created_in = image().index + 1,
                                                    .source = "in",
                                                    .source_id = Id("in"),
                                                    .rules = {{"{}", "out"}, {"{}", "deleted"}},
                                                    .invalid_target = "invalid",
                                                    .is_paused = true}));
  for (const char* target : {"out", "invalid"}) {
    EXPECT_THAT(Hold({Source("in", {0}), Source(target, {0})}),
                AllOf(StartsWith("POLICY_VIOLATION"), HasSubstr("weir route delete sorter")));
  }
  EXPECT_TRUE(image().mirrored_topics.empty());
  EXPECT_EQ(Hold({Source("in", {0})}), "OK");
  ASSERT_EQ(Sync({Source("deleted", {0})}), "OK");
  EXPECT_THAT(omissions_, ElementsAre(StartsWith("deleted: route sorter writes to it")));

  cluster_.Write(metadata::ToRemoveRouteRecord("sorter"));
  EXPECT_EQ(Hold({Source("out", {0})}), "OK");
  ASSERT_EQ(Sync({Source("deleted", {0})}), "OK");
  EXPECT_TRUE(image().IsMirrored(Id("deleted")));
}

TEST_F(Mirrors, HoldNoWritableTopicThatGetsDeadLetters) {
  const TieredMetadata::Settings accepts = {{metadata::kAcceptsDeadLetters, "true"}};
  const auto send_to = [&](const std::string& topic) {
    return cluster_.Submit(UpdateConfigs{.scope = metadata::ConfigScope::kGroup,
                                         .resource = "workers",
                                         .set = {{metadata::kDeadLetterTopicKey, topic}}});
  };
  for (const char* topic : {"dlq.dead", "dlq.default"}) cluster_.Create(topic, 1, accepts);
  ASSERT_TRUE(send_to("dlq.dead"));
  ASSERT_TRUE(cluster_.Configure("", {{"group.errors.deadletterqueue.topic.name", "dlq.default"}}));
  EXPECT_THAT(Hold({Source("dlq.dead", {0})}), HasSubstr("dead letters of group workers"));
  EXPECT_THAT(Hold({Source("dlq.default", {0})}), HasSubstr("dead letters of the cluster"));

  ASSERT_TRUE(send_to("dlq.copy"));
  EXPECT_EQ(Hold({Source("dlq.dead", {0})}), "OK");
  ASSERT_EQ(Sync({Source("dlq.copy", {0}, accepts)}), "OK");
  EXPECT_EQ(Hold({Source("dlq.copy", {0})}), "OK");
}

TEST_F(Mirrors, AloneAddPartitionsToTheirTopics) {
  ASSERT_EQ(Sync({Source("a", {0})}), "OK");
  const AddPartitions command{.topic = "a", .partition_count = 2};
  EXPECT_THAT(cluster_.Submit(command).error().message, HasSubstr("at the source"));
  Promote("a");
  EXPECT_TRUE(cluster_.Submit(command));
}

TEST_F(Mirrors, AreNoTargetOfARoute) {
  cluster_.Create("local", 1, {});
  ASSERT_EQ(Sync({Source("a", {0})}), "OK");
  const auto create = [&](const std::string& source, const std::string& target) {
    return cluster_.Submit(ChangeRoute{CreateRoute{{.name = source,
                                                    .source = source,
                                                    .source_id = Id(source),
                                                    .rules = {{R"({"value":[1]})", target}},
                                                    .owner = {"User:ANONYMOUS"}}}});
  };
  EXPECT_THAT(create("local", "a").error().message, HasSubstr("read-only"));
  EXPECT_TRUE(create("a", "local"));
}

TEST_F(Mirrors, SurviveASnapshotWithEveryField) {
  ASSERT_EQ(Sync({Source("a", {0}), Source("b", {0})}), "OK");
  ASSERT_EQ(Skip("a", 0, 9), "OK");
  Promote("b");
  EXPECT_EQ(metadata::JudgeSnapshot(metadata::WriteSnapshot(image())).value(), image());
}

class AfterARecovery : public Mirrors {
 protected:
  static constexpr int32_t kFirstEpoch = era::kEpochs;

  // Partition 0 of the topic awaits the longest log.
  void Recover(const std::string& topic) {
    metadata::Image recovered = image();
    recovered.index = era::FirstIndex(era::Era(1));
    metadata::Partition partition = *recovered.partitions.Find(Id(topic, 0));
    partition.leader = kNoNode;
    partition.isr.clear();
    partition.leader_epoch = LeaderEpoch(kFirstEpoch);
    recovered.partitions.Set(Id(topic, 0), partition);
    cluster_.Replace(recovered);
  }
  bool Awaits(const std::string& topic) const {
    return era::AwaitsLongestLog(image(), *image().partitions.Find(Id(topic, 0)));
  }
};

TEST_F(AfterARecovery, AMirrorLeavesTheEpochThatAwaitsTheLongestLog) {
  ASSERT_EQ(Sync({Source("a", {0})}), "OK");
  ASSERT_EQ(Skip("a", 5, 9), "OK");
  Recover("a");
  ASSERT_EQ(Sync({Source("a", {3 * kFirstEpoch})}), "OK");
  EXPECT_THAT(Hold({Source("a", {0})}), StartsWith("LEADER_NOT_AVAILABLE"));
  ASSERT_EQ(FailOver({"a"}), "OK");
  EXPECT_TRUE(Awaits("a"));
}

TEST_F(AfterARecovery, NoMirroredPartitionCanReachThatEpochFromBelow) {
  cluster_.Create("local", 1, {});
  Recover("local");
  ASSERT_EQ(Sync({Source("a", {kFirstEpoch - 1001, kFirstEpoch - 1000, 5})}), "OK");
  EXPECT_THAT((std::vector{Epoch("a", 0), Epoch("a", 1), Epoch("a", 2)}),
              ElementsAre(kFirstEpoch + 1, kFirstEpoch + 1, 1005));
}

TEST_F(AfterARecovery, TheLongestLogLeadsAboveItsOwnBatches) {
  ASSERT_EQ(Sync({Source("a", {0}), Source("b", {0})}), "OK");
  Recover("a");
  Recover("b");
  ASSERT_TRUE(cluster_.Submit(
      ElectLongest{{{Id("a", 0), NodeId(1)}, {Id("b", 0), NodeId(1)}},
                   {{Id("a", 0), LeaderEpoch(3 * kFirstEpoch)}, {Id("b", 0), LeaderEpoch(7)}}}));
  EXPECT_EQ(Epoch("a"), 3 * kFirstEpoch + 1000);
  EXPECT_EQ(Epoch("b"), kFirstEpoch + 1);
}

}  // namespace
}  // namespace weir::decide
