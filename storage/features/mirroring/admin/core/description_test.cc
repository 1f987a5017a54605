// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/admin/core/description.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "storage/features/mirroring/core/lag_caveats.h"
#include "storage/features/mirroring/core/problem.h"

namespace weir::mirror {
namespace {

using admin::v1::MirrorTopic;
using metadata::MirrorPhase;
using MirrorMessage = admin::v1::Mirror;

class Description : public testing::Test {
 protected:
  // It has two partitions, and was last caught up 7 seconds ago.
  TopicId AddTopic(const std::string& name, MirrorPhase phase = MirrorPhase::kCopying) {
    const TopicId id(Uuid::FromRandom(1, image_.topics.size() + 1));
    image_.topics.Set(id, {.id = id, .name = name});
    metadata::Partition partition;
    partition.leader = NodeId(1);
    for (const int index : {0, 1}) image_.partitions.Set({id, PartitionIndex(index)}, partition);
    image_.mirrored_topics.Set(id, {.mirror = "m",
                                    .phase = phase,
                                    .phase_since = {5000},
                                    .caught_up_at = {3000},
                                    .is_failover = name == "failed"});
    return id;
  }
  admin::v1::MirrorPartition& Report(const TopicId& topic, int index, int64_t lag) {
    auto& partition = *observed_.copies[{topic, PartitionIndex(index)}].mutable_partition();
    partition.set_lag(lag);
    partition.set_lag_ms(lag * 10);
    return partition;
  }
  void ReportProblem(const std::string& name, Cause cause) {
    const TopicId topic = AddTopic(name);
    for (const int index : {0, 1}) {
      *Report(topic, index, 0).mutable_problem() = MessageOf({cause, ""}, "m", name, {});
    }
  }
  admin::v1::GetMirrorResponse Describe(const std::string& topic = "") const {
    return DescribeMirror(image_, mirror_, observed_, topic);
  }

  metadata::Image image_;
  metadata::Mirror mirror_{.name = "m", .secrets = "hunter2"};
  MirrorObservation observed_{.at = {10'000}};
};

TEST_F(Description, NeverShowsAnOldLagAsZero) {
  const TopicId idle = AddTopic("idle");
  for (const int index : {0, 1}) AddLagCaveats({.age_ms = 60'000}, Report(idle, index, 0));
  EXPECT_TRUE(api::HasCaveat(Describe().mirror(), "lag", api::kUnknown));

  const TopicId busy = AddTopic("busy");
  for (const int index : {0, 1}) AddLagCaveats({.is_paused = true}, Report(busy, index, 4));
  const auto described = Describe("idle");
  EXPECT_TRUE(api::HasCaveat(described.partitions(0), "lag", api::kUnknown));
  EXPECT_EQ(described.mirror().lag(), 8);
  ASSERT_EQ(described.mirror().caveats_size(), 1);
  EXPECT_EQ(described.mirror().caveats(0).age_ms(), 60'000);
}

TEST_F(Description, SumsKnownLagAndTakesTheRestFromTheMetadata) {
  const TopicId a = AddTopic("a");
  Report(a, 0, 3);
  Report(a, 1, 4);
  Report(AddTopic("b"), 0, 5);
  const auto described = Describe("b");
  EXPECT_EQ(described.mirror().state(), MirrorMessage::STATE_RUNNING);
  EXPECT_EQ(described.mirror().lag(), 12);
  EXPECT_EQ(described.mirror().lag_ms(), 7000);
  EXPECT_EQ(described.mirror().unknown_partition_count(), 1);
  EXPECT_FALSE(described.mirror().has_sync());
  EXPECT_EQ(described.topics(0).lag_ms(), 40);
  ASSERT_EQ(described.partitions_size(), 2);
  EXPECT_EQ(described.partitions(1).partition(), 1);
  EXPECT_EQ(described.partitions(1).lag(), -1);
  EXPECT_FALSE(described.SerializeAsString().contains("hunter2"));
}

TEST_F(Description, SaysThatTheTimeBoundsNoLossUntilEachPartitionHasCaughtUp) {
  const TopicId topic = AddTopic("new");
  EXPECT_FALSE(Describe().topics(0).never_caught_up());
  metadata::MirroredTopic created = *image_.mirrored_topics.Find(topic);
  created.mirrored_since = created.caught_up_at;
  image_.mirrored_topics.Set(topic, created);
  observed_.copies[{topic, PartitionIndex(0)}].set_caught_up_at_ms(9000);
  observed_.copies[{topic, PartitionIndex(1)}].set_caught_up_at_ms(3000);
  EXPECT_TRUE(Describe().topics(0).never_caught_up());
  observed_.copies[{topic, PartitionIndex(1)}].set_caught_up_at_ms(9000);
  EXPECT_FALSE(Describe().topics(0).never_caught_up());
}

TEST_F(Description, SaysWhatAFailoverLeftBehind) {
  const TopicId topic = AddTopic("failed", MirrorPhase::kPromoted);
  image_.mirrored_partitions.Set(
      {topic, PartitionIndex(0)},
      {.copied_end = Offset(90), .lost_offsets = 10, .aborted_transactions = 2});
  image_.mirrored_partitions.Set({topic, PartitionIndex(1)}, {.lost_offsets = -1});
  AddTopic("promoted", MirrorPhase::kPromoted);
  mirror_.is_finished = true;
  const auto described = Describe("failed");
  const MirrorTopic& failed = described.topics(0);
  EXPECT_EQ(failed.state(), MirrorTopic::STATE_FAILED_OVER);
  EXPECT_EQ(failed.lag(), 10);
  EXPECT_EQ(failed.lag_ms(), 2000);
  EXPECT_EQ(failed.unknown_partition_count(), 1);
  EXPECT_EQ(failed.open_transactions(), 2);
  EXPECT_EQ(described.partitions(0).source_high_watermark(), 100);
  EXPECT_EQ(described.topics(1).lag_ms(), 0);
  EXPECT_EQ(described.mirror().lag(), 0);
  EXPECT_TRUE(api::HasCaveat(described.mirror(), "lag", api::kUnknown));
  EXPECT_EQ(described.mirror().state(), MirrorMessage::STATE_FINISHED);
}

TEST_F(Description, SaysWhatAPromotionWaitsFor) {
  auto& promotion = *observed_.sync.emplace().add_promotions();
  promotion.set_topic_id(AddTopic("a", MirrorPhase::kPromoting).ToBytes());
  promotion.set_waiting_for("a transaction");
  AddTopic("b", MirrorPhase::kPromoting);
  mirror_.is_paused = true;
  mirror_.is_finished = true;
  const auto described = Describe();
  EXPECT_EQ(described.topics(0).waiting_for(), "a transaction");
  EXPECT_EQ(described.topics(1).waiting_for(), "the mirror to be resumed");
  EXPECT_EQ(described.mirror().state(), MirrorMessage::STATE_PAUSED);
}

TEST_F(Description, ListsProblemsOnceAndThoseFirstThatNeedAnOperator) {
  for (int i = 10; i < 40; ++i) ReportProblem(std::to_string(i), Causes::CAUSE_SOURCE_UNAVAILABLE);
  ReportProblem("last", Causes::CAUSE_DIVERGED);
  const MirrorMessage described = Describe().mirror();
  EXPECT_EQ(described.state(), MirrorMessage::STATE_STUCK);
  ASSERT_EQ(described.problems_size(), 20);
  EXPECT_EQ(described.problems(0).topic(), "last");
  EXPECT_EQ(described.problems(2).topic(), "11");
}

TEST_F(Description, APartitionWithoutALeaderIsStuck) {
  metadata::Partition leaderless;
  leaderless.leader = kNoNode;
  image_.partitions.Set({AddTopic("a"), PartitionIndex(1)}, leaderless);
  const auto described = Describe();
  EXPECT_EQ(described.topics(0).stuck_partition_count(), 1);
  EXPECT_EQ(described.mirror().problems(0).cause(), Causes::CAUSE_LOCAL);
}

TEST_F(Description, EachFilterMustMatchATopic) {
  for (const char* name : {"orders", "orders-eu", "payments"}) AddTopic(name);
  const auto select = [&](const std::vector<std::string>& filters) {
    return SelectTopics(MirroredTopicsOf(image_, "m"), {filters.begin(), filters.end()}, "them");
  };
  EXPECT_EQ(select({})->size(), 3U);
  EXPECT_EQ(select({"orders"})->size(), 1U);
  EXPECT_EQ(select({"orders*", "*-eu"})->size(), 2U);
  EXPECT_EQ(select({"*", "paymants"}).error().message,
            "\"paymants\" matches none of them; did you mean payments?");
}

}  // namespace
}  // namespace weir::mirror
