// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/share/simple_assignor.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <random>
#include <vector>

namespace weir::coordinator::share {
namespace {

TopicId NthTopic(uint64_t number) { return TopicId(Uuid::FromRandom(1, number)); }

std::map<PartitionId, size_t> ReadersOf(const std::vector<Subscriber>& subscribers) {
  std::map<PartitionId, size_t> readers;
  for (const Subscriber& each : subscribers) {
    for (const PartitionId& partition : each.target) ++readers[partition];
  }
  return readers;
}

TEST(SimpleAssignor, IsEvenWhileMembersJoinAndLeave) {
  for (int32_t partitions = 1; partitions <= 13; ++partitions) {
    std::mt19937 random(static_cast<uint32_t>(partitions));
    const PartitionCounts counts = {{NthTopic(1), partitions / 2},
                                    {NthTopic(2), (partitions + 1) / 2}};
    std::vector<Subscriber> members;
    for (int step = 0; step < 60; ++step) {
      if (members.size() > 1 && random() % 3 == 0) {
        members.erase(members.begin() + static_cast<ptrdiff_t>(random() % members.size()));
      } else {
        members.push_back({{NthTopic(1), NthTopic(2)}});
      }
      AssignSimply(counts, members);
      const auto readers = ReadersOf(members);
      ASSERT_EQ(std::ssize(readers), partitions);
      const size_t sharing = (members.size() + readers.size() - 1) / readers.size();
      for (const auto& [partition, count] : readers) ASSERT_EQ(count, sharing);
      const auto [least, most] =
          std::ranges::minmax(members, {}, [](const auto& each) { return each.target.size(); });
      ASSERT_GE(least.target.size(), 1U);
      ASSERT_LE(most.target.size(), least.target.size() + 1);
    }
  }
}

TEST(SimpleAssignor, MovesOnlyWhatANewMemberTakes) {
  const PartitionCounts counts = {{NthTopic(1), 12}};
  std::vector<Subscriber> members;
  while (members.size() < 12) {
    const std::vector<Subscriber> before = members;
    members.push_back({{NthTopic(1)}});
    AssignSimply(counts, members);
    for (size_t i = 0; i < before.size(); ++i) {
      EXPECT_TRUE(std::ranges::includes(before[i].target, members[i].target));
    }
  }
}

TEST(SimpleAssignor, CoversDifferentSubscriptionsAndThenChangesNothing) {
  for (uint32_t seed = 1; seed <= 200; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    PartitionCounts counts;
    std::vector<Subscriber> members(1 + random() % 12);
    for (Subscriber& each : members) {
      for (int i = 0; i < 2; ++i) each.topics.insert(NthTopic(random() % 3));
      each.target = {{NthTopic(random() % 4), PartitionIndex(static_cast<int32_t>(random() % 7))}};
      for (const TopicId& id : each.topics) counts[id] = static_cast<int32_t>(1 + random() % 5);
    }
    AssignSimply(counts, members);
    int64_t total = 0;
    for (const auto& [topic, count] : counts) total += count;
    EXPECT_EQ(std::ssize(ReadersOf(members)), total);
    std::vector<Subscriber> again = members;
    AssignSimply(counts, again);
    for (size_t i = 0; i < members.size(); ++i) {
      EXPECT_FALSE(members[i].target.empty());
      for (const PartitionId& id : members[i].target) {
        EXPECT_TRUE(members[i].topics.contains(id.topic));
      }
      EXPECT_EQ(again[i].target, members[i].target);
    }
  }
}

}  // namespace
}  // namespace weir::coordinator::share
