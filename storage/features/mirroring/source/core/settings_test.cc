// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/source/core/settings.h"

#include <gtest/gtest.h>

#include <map>
#include <string>

namespace weir::mirror {
namespace {

class SettingsTest : public testing::Test {
 protected:
  using Values = std::map<std::string, std::string>;

  SettingsPlan Plan(const SourceSettings& source) const {
    return PlanSettings(spec_, image_, topic_, "orders", source);
  }

  admin::v1::MirrorSpec spec_;
  metadata::Image image_;
  TopicId topic_{Uuid::FromRandom(1, 2)};
};

TEST_F(SettingsTest, CopiesEffectiveValuesThatDiffer) {
  const SourceSettings source = {{"retention.ms", {"604800000"}},
                                 {"segment.ms", {"1000"}},
                                 {"cleanup.policy", {"compact", true}}};
  EXPECT_EQ(Plan(source).changes, (Values{{"cleanup.policy", ""}, {"segment.ms", "1000"}}));
  EXPECT_EQ(Plan(source).held, (Values{{"cleanup.policy", "compact"}}));

  image_.configs.Set({metadata::ConfigScope::kTopic, topic_.ToString(), "segment.ms"}, "1000");
  image_.configs.Set({metadata::ConfigScope::kCluster, "", "retention.ms"}, "5");
  EXPECT_EQ(Plan(source).changes, (Values{{"cleanup.policy", ""}, {"retention.ms", "604800000"}}));
  topic_ = TopicId();
  EXPECT_EQ(Plan(source).changes.size(), 3U) << "a new topic has the cluster's values";
}

TEST_F(SettingsTest, HoldsAPolicyTogetherWithItsLimits) {
  image_.configs.Set({metadata::ConfigScope::kTopic, topic_.ToString(), "cleanup.policy"},
                     "compact");
  for (const char* retention : {"5", "604800000"}) {
    const auto plan = Plan({{"cleanup.policy", {"compact,delete"}}, {"retention.ms", {retention}}});
    EXPECT_EQ(plan.changes, Values());
    EXPECT_EQ(plan.held,
              (Values{{"cleanup.policy", "compact,delete"}, {"retention.ms", retention}}));
  }
}

TEST_F(SettingsTest, NeverCopiesWhatEachClusterDecides) {
  const SourceSettings source = {{"min.insync.replicas", {"2", true}},
                                 {"unclean.leader.election.enable", {"true", true}},
                                 {"leader.replication.throttled.replicas", {"*", true}},
                                 {"confluent.placement.constraints", {"{}", true}},
                                 {"remote.storage.enable", {"true", true}},
                                 {"local.retention.ms", {"10", true}},
                                 {"confluent.value.schema.validation", {"true", true}},
                                 {"weir.durability", {"cache"}}};
  const SettingsPlan plan = Plan(source);
  EXPECT_EQ(plan.changes, Values());
  EXPECT_EQ(plan.refused, Values());
  EXPECT_EQ(plan.cluster_specific.size(), 7U);
}

TEST_F(SettingsTest, ReportsUnknownNamesOnlyIfSetOnTheTopic) {
  const SettingsPlan plan = Plan({{"message.format.version", {"2.8-IV1"}},
                                  {"message.downconversion.enable", {"false", true}},
                                  {"segment.bytes", {"100"}}});
  EXPECT_EQ(plan.changes, Values());
  EXPECT_EQ(plan.refused.size(), 2U);
  EXPECT_TRUE(plan.refused.contains("message.downconversion.enable"));
  EXPECT_TRUE(plan.refused.at("segment.bytes").contains("1048576"));
}

TEST_F(SettingsTest, LeavesOutExcludedSettings) {
  spec_.add_excluded_settings("retention.*");
  spec_.add_excluded_settings("odd");
  const SettingsPlan plan = Plan({{"retention.ms", {"1", true}}, {"odd", {"1", true}}});
  EXPECT_EQ(plan.changes, Values());
  EXPECT_EQ(plan.refused, Values());
}

TEST_F(SettingsTest, TranslatesTheOldTimestampLimit) {
  const std::string before = "message.timestamp.before.max.ms";
  const std::string after = "message.timestamp.after.max.ms";
  SourceSettings source = {{"message.timestamp.difference.max.ms", {"70", true}}};
  EXPECT_EQ(Plan(source).changes, (Values{{before, "70"}, {after, "70"}}));
  EXPECT_EQ(Plan(source).refused, Values());
  source[before] = {"9223372036854775807"};
  source[after] = {"5", true};
  EXPECT_EQ(Plan(source).changes, (Values{{before, "70"}, {after, "5"}}));
}

TEST_F(SettingsTest, ExcludesASettingOfOneTopicAndNamesOneThatDeletesMore) {
  spec_.add_excluded_settings("ord*:retention.ms");
  spec_.add_excluded_settings("logs:segment.ms");
  const SettingsPlan plan = Plan({{"retention.ms", {"-1"}}, {"segment.ms", {"1000"}}});
  EXPECT_EQ(plan.changes, (Values{{"segment.ms", "1000"}}));
  EXPECT_EQ(plan.stricter_here, std::vector<std::string>{"retention.ms"});
}

}  // namespace
}  // namespace weir::mirror
