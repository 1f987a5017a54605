// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/sync/core/topic_plan.h"

#include "storage/features/mirroring/sync/core/sync_fixture.h"

namespace weir::mirror {
namespace {

class TopicPlanTest : public SyncTest {
 protected:
  static SourceTopic There(const std::string& name, size_t partitions = 1) {
    return {name, SourceId(), std::vector<LeaderEpoch>(partitions, LeaderEpoch(4))};
  }
  TopicPlan Plan(const SourceTopic& source, const Answer<SourceSettings>& settings) const {
    return PlanTopic(image_, "m", {}, source, settings);
  }

  const SourceSettings compacted_ = {{"cleanup.policy", {"compact"}}};
  const Answer<SourceSettings> denied_ = Refuse(ErrorCode::kTopicAuthorizationFailed, "denied");
};

TEST_F(TopicPlanTest, CreatesATopicOnlyWithItsSettings) {
  const TopicPlan plan = Plan(There("a", 2), compacted_);
  ASSERT_TRUE(plan.change);
  EXPECT_EQ(plan.change->source_topic_id(), SourceId().ToBytes());
  EXPECT_EQ(plan.change->source_epochs(1), 4);
  EXPECT_EQ(plan.change->settings(0).value(), "compact");
  EXPECT_FALSE(Plan(There("a"), denied_).change);
  EXPECT_EQ(Plan(There("a"), denied_).problem.value().cause, Causes::CAUSE_ACCESS_DENIED);
}

TEST_F(TopicPlanTest, ChangesATopicOnlyIfSomethingDiffers) {
  AddTopic("a", 2);
  EXPECT_FALSE(Plan(There("a", 2), SourceSettings()).change);
  EXPECT_FALSE(Plan(There("a", 1), SourceSettings()).change);
  EXPECT_TRUE(Plan(There("a", 3), denied_).change);
  EXPECT_TRUE(Plan(There("a", 2), SourceSettings{{"segment.ms", {"1000"}}}).change);
  EXPECT_EQ(Plan(There("a", 2), compacted_).change.value().settings(0).value(), "");
  const TopicPlan unknown = Plan(There("a", 2), SourceSettings{{"odd", {"1", true}}});
  EXPECT_FALSE(unknown.change);
  EXPECT_EQ(unknown.problem.value().message,
            "the setting odd is not copied: Weir has no such setting");
}

TEST_F(TopicPlanTest, LeavesAloneWhatItDoesNotCopy) {
  AddTopic("again", 1);
  AddTopic("held", 1, metadata::MirrorPhase::kHeld);
  image_.mirrored_topics.Erase(AddTopic("local", 1).id);
  image_.mirrored_topics.Set(AddTopic("other", 1).id, {.mirror = "n"});
  AddTopic("promoted", 1, metadata::MirrorPhase::kPromoted);
  std::vector source = {There("again", 2), There("held", 2), There("local", 2), There("other", 2),
                        There("promoted", 2)};
  source[0].id = Uuid::FromRandom(8, 8);
  for (const SourceTopic& topic : source)
    EXPECT_FALSE(Plan(topic, compacted_).change) << topic.name;
  const TopicSelection selection = SelectTopics(image_, "m", source, "");
  EXPECT_TRUE(selection.examined.empty());
  EXPECT_EQ(selection.taken.size(), 2U);
  EXPECT_TRUE(selection.taken.at("local").next_step.contains("weir mirror failback m"));
  EXPECT_TRUE(selection.taken.at("other").message.contains("mirror n"));
}

TEST_F(TopicPlanTest, ExaminesManyTopicsInTurnsAndNewOnesAtOnce) {
  std::vector<SourceTopic> source;
  for (int i = 1000; i < 2500; ++i) source.push_back(There(AddTopic(std::to_string(i), 1).name));
  source.push_back(There("new"));
  const TopicSelection first = SelectTopics(image_, "m", source, "");
  const TopicSelection second = SelectTopics(image_, "m", source, first.cursor);
  EXPECT_EQ(first.examined.size(), 1001U);
  EXPECT_EQ(first.examined.back().name, "new");
  EXPECT_EQ(first.deferred.size(), 500U);
  EXPECT_EQ(second.examined.size(), 501U);
  EXPECT_EQ(second.examined.front().name, "2000");
  EXPECT_EQ(second.cursor, "");
}

}  // namespace
}  // namespace weir::mirror
