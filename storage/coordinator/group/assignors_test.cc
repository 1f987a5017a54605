// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/group/assignors.h"

#include <gtest/gtest.h>

#include <random>
#include <set>
#include <string>
#include <vector>

namespace weir::coordinator::group {
namespace {

TopicId Topic(uint64_t number) { return TopicId(Uuid::FromRandom(1, number)); }

void ExpectEachOnce(const Layout& layout, const std::vector<Subscriber>& all) {
  Partitions given;
  std::set<TopicId> wanted;
  for (const Subscriber& each : all) {
    wanted.insert(each.topics.begin(), each.topics.end());
    for (const PartitionId& id : each.target) {
      EXPECT_TRUE(each.topics.contains(id.topic));
      EXPECT_TRUE(given.insert(id).second);
    }
  }
  size_t count = 0;
  for (const TopicId& topic : wanted) count += layout.at(topic).size();
  EXPECT_EQ(given.size(), count);
}

size_t MovesBy(void (*assign)(const Layout&, std::vector<Subscriber>&), const Layout& layout,
               std::vector<Subscriber>& all) {
  const std::vector<Subscriber> before = all;
  assign(layout, all);
  ExpectEachOnce(layout, all);
  size_t moves = 0;
  for (size_t i = 0; i < all.size(); ++i) {
    for (const PartitionId& id : before[i].target) moves += 1 - all[i].target.count(id);
  }
  return moves;
}

void ExpectThatNoMoveHelps(const std::vector<Subscriber>& all) {
  for (const Subscriber& heavy : all) {
    for (const Subscriber& light : all) {
      if (heavy.target.size() <= light.target.size() + 1) continue;
      for (const PartitionId& id : heavy.target) EXPECT_FALSE(light.topics.contains(id.topic));
    }
  }
}

TEST(Assignors, AreEvenAndComeToRestWhateverIsSubscribed) {
  for (uint32_t seed = 1; seed <= 200; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 chance(seed);
    auto rack = [&] { return std::to_string(chance() % 3); };
    Layout layout;
    for (uint64_t i = 0; i < 40; ++i) layout[Topic(i < 4 ? i : chance() % 4)].push_back({rack()});
    std::vector<Subscriber> all;
    for (int i = 0; i < 6; ++i) {
      all.push_back({{Topic(chance() % 4), Topic(chance() % 4)}, rack()});
      MovesBy(AssignUniformly, layout, all);
      ExpectThatNoMoveHelps(all);
      EXPECT_EQ(MovesBy(AssignUniformly, layout, all), 0u);
    }
    MovesBy(AssignRanges, layout, all);
    EXPECT_EQ(MovesBy(AssignRanges, layout, all), 0u);
  }
}

TEST(Assignors, MoveNoMoreThanANewcomerTakes) {
  Layout layout;
  for (uint64_t topic : {1, 2}) layout[Topic(topic)].resize(60);
  for (auto assign : {AssignUniformly, AssignRanges}) {
    std::vector<Subscriber> all;
    for (size_t count = 1; count <= 6; ++count) {
      all.push_back({{Topic(1), Topic(2)}});
      EXPECT_EQ(MovesBy(assign, layout, all), count == 1 ? 0 : 120 / count);
    }
    all.erase(all.begin());
    EXPECT_EQ(MovesBy(assign, layout, all), 0u);
  }
}

TEST(Assignors, PreferTheRackAndRangeKeepsIndexesTogether) {
  const Layout layout = {{Topic(1), {{"b"}, {"a"}, {"b"}, {"a"}}},
                         {Topic(2), {{"b"}, {"a"}, {"b"}, {"a"}}}};
  for (auto assign : {AssignUniformly, AssignRanges}) {
    std::vector<Subscriber> all = {{{Topic(1), Topic(2)}, "a"}, {{Topic(1), Topic(2)}, "b"}};
    MovesBy(assign, layout, all);
    EXPECT_EQ(all[0].target.size(), 4u);
    for (const PartitionId& id : all[0].target) EXPECT_EQ(id.index.value() % 2, 1);
  }
}

}  // namespace
}  // namespace weir::coordinator::group
