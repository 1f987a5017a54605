// SPDX-License-Identifier: Apache-2.0
#include "controller/quorum/uncommitted.h"

#include <gtest/gtest.h>

namespace weir::quorum {
namespace {

TEST(Uncommitted, HasRoomForSoManyEntriesAndSoManyBytes) {
  Uncommitted uncommitted(/*entries_max=*/3, /*bytes_max=*/100);
  EXPECT_TRUE(uncommitted.HasRoomFor(500)) << "a large one passes, alone";
  uncommitted.Add(LogIndex(1), 60, Instant());
  EXPECT_TRUE(uncommitted.HasRoomFor(40));
  EXPECT_FALSE(uncommitted.HasRoomFor(41));
  uncommitted.Add(LogIndex(2), 10, Instant());
  uncommitted.Add(LogIndex(3), 10, Instant());
  EXPECT_FALSE(uncommitted.HasRoomFor(0));
  uncommitted.CommittedTo(LogIndex(1), Instant());
  EXPECT_TRUE(uncommitted.HasRoomFor(80));
  EXPECT_FALSE(uncommitted.HasRoomFor(81));
}

TEST(Uncommitted, DoesNotStallWhileAQueueMoves) {
  using std::chrono::seconds;
  const Instant start = Instant() + seconds(100);
  Uncommitted uncommitted(/*entries_max=*/3, /*bytes_max=*/100);
  EXPECT_EQ(uncommitted.Stall(start), Duration());
  uncommitted.Add(LogIndex(1), 1, start);
  uncommitted.Add(LogIndex(2), 1, start);
  EXPECT_EQ(uncommitted.Stall(start + seconds(3)), seconds(3));
  uncommitted.CommittedTo(LogIndex(1), start + seconds(8));
  EXPECT_EQ(uncommitted.Age(start + seconds(9)), seconds(9));
  EXPECT_EQ(uncommitted.Stall(start + seconds(9)), seconds(1));
  uncommitted.CommittedTo(LogIndex(2), start + seconds(9));
  EXPECT_EQ(uncommitted.Age(start + seconds(20)), Duration());
  EXPECT_EQ(uncommitted.Stall(start + seconds(20)), Duration());
}

}  // namespace
}  // namespace weir::quorum
