// SPDX-License-Identifier: Apache-2.0
#include "controller/features/routes/core/decisions.h"
#include "common/metadata/route_records.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "common/metadata/records.h"
#include "controller/decide/metadata_machine.h"

namespace weir::decide {
namespace {

using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::StartsWith;

class RouteDecisions : public testing::Test {
 protected:
  RouteDecisions() {
    uint64_t id = 0;
    for (const char* name : {"a", "b", "c", "d", "__consumer_offsets"}) {
      Write(metadata::ToRecord(
          metadata::Topic{.id = TopicId(Uuid::FromRandom(1, ++id)), .name = name}));
    }
  }

  void Write(const metadata::v1::Entry& entry) {
    image_ = machine_.Apply(image_, entry, {image_.index.value() + 1, 1});
  }
  void Write(const metadata::v1::Record& record) {
    metadata::v1::Entry entry;
    *entry.add_records() = record;
    Write(entry);
  }
  // "OK", or the error's name and message.
  std::string Submit(const ChangeRoute& command) {
    const Decision decision = machine_.Decide(image_, command, {.wall = {1000}});
    if (decision.entry) Write(*decision.entry);
    if (decision.answer) return "OK";
    return std::string(NameOf(decision.answer.error().code)) + ": " +
           decision.answer.error().message;
  }
  std::string Create(metadata::Route route) { return Submit({CreateRoute{std::move(route)}}); }

  metadata::Route RouteOf(std::string name, const std::string& source,
                          const std::vector<std::string>& targets) const {
    metadata::Route route{.name = std::move(name), .source = source, .owner = {"User:ANONYMOUS"}};
    if (const metadata::Topic* topic = image_.TopicNamed(source)) route.source_id = topic->id;
    for (const std::string& target : targets) route.rules.push_back({R"({"value":[1]})", target});
    return route;
  }
  LogIndex CreatedIn(const std::string& name) const { return image_.routes.Find(name)->created_in; }

  MetadataMachine machine_{ControllerId(1)};
  metadata::Image image_;
};

TEST_F(RouteDecisions, StoreARouteWithTheTimeAndIndexOfItsCreation) {
  metadata::Route route = RouteOf("one", "a", {"b", "c"});
  route.start_offsets = {Offset(7)};
  route.owner = {"User:alice", {"Group:staff"}, "10.0.0.1", LogIndex(2)};
  ASSERT_EQ(Submit({.change = CreateRoute{route}, .validate_only = true}), "OK");
  EXPECT_TRUE(image_.routes.empty());
  ASSERT_EQ(Create(route), "OK");
  route.created_in = image_.index;
  route.created_at = {1000};
  route.pattern_version = 4;
  EXPECT_TRUE(*image_.routes.Find("one") == route);
  EXPECT_THAT(Create(route), StartsWith("DUPLICATE_RESOURCE: route one already exists"));
}

TEST_F(RouteDecisions, KeepTheVersionOfAnOldRoutesPatterns) {
  metadata::Route old = RouteOf("old", "a", {"b"});
  old.created_in = metadata::NextIndex(image_);
  old.pattern_version = 1;
  Write(metadata::ToRecord(old));
  ASSERT_EQ(Submit({SetRoutePaused{"old", CreatedIn("old"), true}}), "OK");
  EXPECT_EQ(image_.routes.Find("old")->pattern_version, 1);
}

TEST_F(RouteDecisions, NameWhatIsWrong) {
  EXPECT_THAT(Create(RouteOf("a b", "a", {"b"})), HasSubstr("cannot name a route"));
  EXPECT_THAT(Create(RouteOf("one", "a", {})), HasSubstr("at least one rule"));
  EXPECT_THAT(Create(RouteOf("one", "x", {"b"})), HasSubstr("topic x, the source, does not exist"));
  EXPECT_THAT(Create(RouteOf("one", "a", {"b", "x"})), HasSubstr("x, the target of rule 2, does"));
  EXPECT_THAT(Create(RouteOf("one", "a", {""})), HasSubstr("the target of rule 1 is empty"));
  EXPECT_THAT(Create(RouteOf("one", "__consumer_offsets", {"b"})), HasSubstr("is internal"));
  EXPECT_THAT(Create(RouteOf("one", "a", {"__consumer_offsets"})), HasSubstr("is internal"));

  metadata::Route route = RouteOf("one", "a", {"b"});
  route.invalid_target = "x";
  EXPECT_THAT(Create(route), HasSubstr("x, the target for invalid records, does not exist"));
  route.invalid_target = "c";
  route.rules[0].pattern = R"({"key": ["k"]})";
  EXPECT_THAT(Create(route), HasSubstr("no pattern looks at the value"));
  route.rules.push_back({R"({"value": 1})", "b"});
  EXPECT_THAT(Create(route), HasSubstr("rule 2: at $.value: expected a list"));

  route = RouteOf("one", "a", {"b"});
  route.source_id = image_.TopicNamed("b")->id;
  EXPECT_THAT(Create(route), StartsWith("UNKNOWN_TOPIC_ID"));
  EXPECT_TRUE(image_.routes.empty());
}

TEST_F(RouteDecisions, RefuseACycleAndNameIt) {
  EXPECT_THAT(Create(RouteOf("self", "a", {"b", "a"})), EndsWith(": a -> a (route self)"));
  ASSERT_EQ(Create(RouteOf("one", "a", {"d", "b"})), "OK");
  metadata::Route two = RouteOf("two", "b", {"d"});
  two.invalid_target = "c";
  ASSERT_EQ(Create(two), "OK");
  ASSERT_EQ(Submit({SetRoutePaused{"two", CreatedIn("two"), true}}), "OK");
  EXPECT_THAT(Create(RouteOf("back", "c", {"a"})),
              EndsWith(": c -> a (route back) -> b (route one) -> c (route two)"));
  EXPECT_EQ(Create(RouteOf("diamond", "c", {"d"})), "OK");
  ASSERT_EQ(Submit({DeleteRoute{"two", CreatedIn("two")}}), "OK");
  EXPECT_EQ(Create(RouteOf("back", "c", {"a"})), "OK");
}

TEST_F(RouteDecisions, LeaveALaterRouteOfTheSameNameAlone) {
  ASSERT_EQ(Create(RouteOf("one", "a", {"b"})), "OK");
  const LogIndex first = CreatedIn("one");
  ASSERT_EQ(Submit({DeleteRoute{"one", first}}), "OK");
  ASSERT_EQ(Create(RouteOf("one", "c", {"d"})), "OK");
  EXPECT_THAT(Submit({DeleteRoute{"one", first}}), StartsWith("RESOURCE_NOT_FOUND"));
  EXPECT_THAT(Submit({SetRoutePaused{"one", first, true}}), StartsWith("RESOURCE_NOT_FOUND"));
  for (const bool is_paused : {true, true, false}) {
    EXPECT_EQ(Submit({SetRoutePaused{"one", CreatedIn("one"), is_paused}}), "OK");
    EXPECT_EQ(image_.routes.Find("one")->is_paused, is_paused);
  }
}

TEST_F(RouteDecisions, LimitTheRulesOfACluster) {
  metadata::Route route = RouteOf("", "a", {"b"});
  route.rules[0].pattern.resize(kClusterRuleBytesMax / 20, ' ');
  for (int i = 0; i < 19; ++i) {
    route.name += "x";
    ASSERT_EQ(Create(route), "OK");
  }
  route.name = "last";
  EXPECT_THAT(Create(route), StartsWith("POLICY_VIOLATION"));
}

TEST_F(RouteDecisions, LeaveRoutesForOthersWhenOneUserCreatesTooMany) {
  const std::string two = "2";
  Write(metadata::ToRecord(metadata::ConfigKey{.key = "weir.route.max.per.owner"}, &two));
  const auto create = [this](const char* name, const char* owner) {
    metadata::Route route = RouteOf(name, "a", {"b"});
    route.owner.principal = owner;
    return Create(route);
  };
  ASSERT_EQ(create("one", "User:alice"), "OK");
  ASSERT_EQ(create("two", "User:alice"), "OK");
  EXPECT_THAT(create("three", "User:alice"), HasSubstr("User:alice may own 2 routes"));
  EXPECT_EQ(create("three", "User:bob"), "OK");
}

}  // namespace
}  // namespace weir::decide
