// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/memory/memory_room.h"

#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <random>
#include <vector>

namespace weir::broker {
namespace {

constexpr int64_t kPartOfFree = 16;

PartitionId Of(int index) { return {TopicId(Uuid::FromRandom(1, 2)), PartitionIndex(index)}; }

TEST(MemoryRoom, APartitionTakesAPartOfWhatIsFree) {
  MemoryRoom room(1'700, kPartOfFree);
  EXPECT_TRUE(room.Take(Of(1), 60));
  EXPECT_FALSE(room.Take(Of(1), 60)) << "120 is more than a sixteenth of 1640";
  EXPECT_TRUE(room.Take(Of(1), 40));
  EXPECT_TRUE(room.Take(Of(2), 60)) << "another has its own part of the rest";
}

TEST(MemoryRoom, SaysWhatAPartitionMayTake) {
  MemoryRoom room(1'600, kPartOfFree);
  EXPECT_EQ(room.LeftFor(Of(1)), 100);
  ASSERT_TRUE(room.Take(Of(1), 80));
  EXPECT_EQ(room.LeftFor(Of(1)), 15);
  EXPECT_TRUE(room.Take(Of(1), 14));
  EXPECT_EQ(room.LeftFor(Of(1)), 0);
  EXPECT_EQ(room.LeftFor(Of(2)), 94);
}

TEST(MemoryRoom, ThoseThatStandStillLeaveRoomForTheOthers) {
  MemoryRoom room(1'000'000, kPartOfFree);
  for (int stuck = 0; stuck < 80; ++stuck) {
    while (room.Take(Of(stuck), 100)) {
    }
  }
  EXPECT_TRUE(room.Take(Of(200), 100));
  EXPECT_LE(room.taken(), 1'000'000);
}

TEST(MemoryRoom, OneLargeAppendComesInWhereNoneIs) {
  MemoryRoom room(100, kPartOfFree);
  EXPECT_TRUE(room.Take(Of(1), 5'000));
  EXPECT_FALSE(room.Take(Of(2), 1));
  room.GiveBack(Of(1), 5'000);
  EXPECT_TRUE(room.Take(Of(2), 1));
}

TEST(MemoryRoom, WhoWaitsComesInWhenRoomIsGivenBack) {
  MemoryRoom room(100, kPartOfFree);
  ASSERT_TRUE(room.Take(Of(1), 40));
  ASSERT_FALSE(room.Take(Of(1), 40));
  const auto ticket = room.Wait(Of(1), 40);
  EXPECT_FALSE(room.Next());
  EXPECT_FALSE(room.Take(Of(1), 1)) << "nobody passes in the same line";
  room.GiveBack(Of(1), 40);
  EXPECT_EQ(room.Next(), ticket);
  EXPECT_FALSE(room.Next());
  EXPECT_EQ(room.taken(), 40);
}

TEST(MemoryRoom, PartitionsTakeTurns) {
  MemoryRoom room(1'000, kPartOfFree);
  ASSERT_TRUE(room.Take(Of(9), 1'000));
  std::vector<MemoryRoom::Ticket> of_one;
  for (int i = 0; i < 3; ++i) of_one.push_back(room.Wait(Of(1), 10));
  const auto of_two = room.Wait(Of(2), 10);
  EXPECT_FALSE(room.Next());
  room.GiveBack(Of(9), 1'000);
  EXPECT_EQ(room.Next(), of_one[0]);
  EXPECT_EQ(room.Next(), of_two);
  EXPECT_EQ(room.Next(), of_one[1]);
  EXPECT_EQ(room.Next(), of_one[2]);
}

TEST(MemoryRoom, NobodyPassesWhoNeedsMuch) {
  MemoryRoom room(100, kPartOfFree);
  ASSERT_TRUE(room.Take(Of(1), 40));
  ASSERT_FALSE(room.Take(Of(2), 90));
  const auto large = room.Wait(Of(2), 90);
  EXPECT_FALSE(room.Take(Of(3), 1));
  const auto small = room.Wait(Of(3), 1);
  EXPECT_FALSE(room.Next());
  room.GiveBack(Of(1), 40);
  EXPECT_EQ(room.Next(), large);
  EXPECT_EQ(room.Next(), small);
}

TEST(MemoryRoom, WhoIsOverItsShareIsPassed) {
  MemoryRoom room(100, kPartOfFree);
  ASSERT_TRUE(room.Take(Of(1), 40));
  const auto over = room.Wait(Of(1), 40);
  EXPECT_TRUE(room.Take(Of(2), 10)) << "the line of another partition is its own affair";
  EXPECT_FALSE(room.Next());
  room.Leave(over);
  EXPECT_FALSE(room.has_line());
}

TEST(MemoryRoom, ASmallRequestBehindItsOwnPartitionStopsNoOther) {
  MemoryRoom room(1'700, kPartOfFree);
  ASSERT_TRUE(room.Take(Of(1), 60));
  room.Wait(Of(1), 60);
  room.Wait(Of(1), 1);
  EXPECT_TRUE(room.Take(Of(2), 10));
}

TEST(MemoryRoom, ALargeRequestDoesNotWaitForTheLastFewBytes) {
  MemoryRoom room(1'600, kPartOfFree);
  ASSERT_TRUE(room.Take(Of(1), 100));
  EXPECT_TRUE(room.Take(Of(2), 5'000));
  EXPECT_FALSE(room.Take(Of(3), 1));
}

TEST(MemoryRoom, APartitionIsStalledOnlyWhileItGivesNothingBack) {
  constexpr Duration kPatience = std::chrono::seconds(1);
  const Instant start;
  MemoryRoom room(1'700, kPartOfFree);
  ASSERT_TRUE(room.Take(Of(1), 100));
  ASSERT_TRUE(room.Take(Of(2), 100));
  const auto stalled = room.Wait(Of(1), 100);
  room.Wait(Of(2), 100);
  EXPECT_TRUE(room.Stalled(start, kPatience).empty());
  room.GiveBack(Of(2), 1);
  EXPECT_EQ(room.Stalled(start + kPatience, kPatience), std::vector{stalled});
}

TEST(MemoryRoom, WhoLeavesIsForgotten) {
  MemoryRoom room(100, kPartOfFree);
  ASSERT_TRUE(room.Take(Of(1), 100));
  const auto gone = room.Wait(Of(2), 10);
  const auto stays = room.Wait(Of(2), 10);
  room.Leave(gone);
  room.Leave(gone);
  room.GiveBack(Of(1), 100);
  EXPECT_EQ(room.Next(), stays);
  EXPECT_FALSE(room.Next());
}

TEST(MemoryRoom, HoldsItsBoundAndServesEverybodyInTheEnd) {
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    std::mt19937_64 random(seed);
    MemoryRoom room(1'000, kPartOfFree);
    std::map<MemoryRoom::Ticket, std::pair<int, int64_t>> waiting;
    std::vector<std::pair<int, int64_t>> held;
    auto drain = [&] {
      while (auto ticket = room.Next()) {
        ASSERT_TRUE(waiting.contains(*ticket));
        held.push_back(waiting.extract(*ticket).mapped());
      }
    };
    for (int step = 0; step < 500; ++step) {
      const int partition = static_cast<int>(random() % 7);
      const auto bytes = static_cast<int64_t>(1 + random() % 199);
      if (room.Take(Of(partition), bytes)) {
        held.emplace_back(partition, bytes);
      } else {
        waiting[room.Wait(Of(partition), bytes)] = {partition, bytes};
      }
      if (random() % 2 == 0 && !held.empty()) {
        std::swap(held[random() % held.size()], held.back());
        room.GiveBack(Of(held.back().first), held.back().second);
        held.pop_back();
        drain();
      }
      ASSERT_LE(room.taken(), 1'000);
    }
    while (!held.empty()) {
      room.GiveBack(Of(held.back().first), held.back().second);
      held.pop_back();
      drain();
    }
    EXPECT_TRUE(waiting.empty()) << "seed " << seed;
    EXPECT_EQ(room.taken(), 0);
    EXPECT_FALSE(room.has_line());
  }
}

}  // namespace
}  // namespace weir::broker
