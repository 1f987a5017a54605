// SPDX-License-Identifier: Apache-2.0
#include "storage/log/recent_batches.h"

#include <gtest/gtest.h>

#include <string>

namespace weir::log {
namespace {

Pieces Of(size_t size, char fill = 'x') { return {Bytes::FromString(std::string(size, fill))}; }

void Add(RecentBatches& recent, int64_t base, int64_t end, const Pieces& batch) {
  recent.Add(Offset(base), Offset(end), batch);
}

std::string TextOf(const std::optional<Batches>& found) {
  return found ? Join(found->records).ToString() : "nothing";
}

TEST(RecentBatches, AreReadFromTheOneThatHoldsTheOffset) {
  RecentRoom room(1 << 20);
  RecentBatches recent;
  recent.Enter(&room);
  Add(recent, 5, 7, Of(2, 'a'));
  Add(recent, 7, 8, Of(2, 'b'));
  Add(recent, 9, 10, Of(2, 'c'));
  EXPECT_EQ(TextOf(recent.Read(Offset(6), Offset(10), 100)), "aabbcc");
  EXPECT_EQ(TextOf(recent.Read(Offset(6), Offset(10), 4)), "aabb");
  EXPECT_EQ(TextOf(recent.Read(Offset(7), Offset(10), 1)), "bb") << "one at least";
  EXPECT_EQ(TextOf(recent.Read(Offset(8), Offset(10), 100)), "cc") << "offset 8 was compacted away";
  EXPECT_EQ(recent.Read(Offset(5), Offset(9), 100)->end, Offset(8));
  EXPECT_EQ(TextOf(recent.Read(Offset(4), Offset(10), 100)), "nothing");
  EXPECT_EQ(TextOf(recent.Read(Offset(8), Offset(9), 100)), "nothing");
  EXPECT_EQ(TextOf(recent.Read(Offset(10), Offset(11), 100)), "nothing");
}

TEST(RecentBatches, GoInTheOrderInWhichTheyCameWhosesoeverTheyAre) {
  RecentRoom room(100 << 10);
  RecentBatches one, other;
  one.Enter(&room);
  other.Enter(&room);
  Add(one, 0, 1, Of(40 << 10));
  Add(other, 0, 1, Of(40 << 10));
  Add(one, 1, 2, Of(40 << 10));
  EXPECT_LE(room.bytes(), 100u << 10);
  EXPECT_FALSE(one.Read(Offset(0), Offset(2), 1));
  EXPECT_TRUE(one.Read(Offset(1), Offset(2), 1));
  EXPECT_TRUE(other.Read(Offset(0), Offset(1), 1));
  one.Leave();
  Add(other, 1, 2, Of(40 << 10));
  EXPECT_TRUE(other.Read(Offset(0), Offset(1), 1)) << "there is room again";
  EXPECT_GT(room.bytes(), 80u << 10);
}

TEST(RecentBatches, AreGoneWithWhatIsCut) {
  RecentRoom room(1 << 20);
  RecentBatches recent;
  recent.Enter(&room);
  for (int i = 0; i < 4; ++i) Add(recent, i, i + 1, Of(1, static_cast<char>('a' + i)));
  recent.CutTo(Offset(3));
  recent.DropBelow(Offset(1));
  EXPECT_EQ(TextOf(recent.Read(Offset(1), Offset(9), 100)), "bc");
  EXPECT_FALSE(recent.Read(Offset(0), Offset(9), 100));
  // Another leader's, in the place of what was cut without a word.
  Add(recent, 2, 3, Of(1, 'z'));
  EXPECT_EQ(TextOf(recent.Read(Offset(1), Offset(9), 100)), "bz");
}

TEST(RecentBatches, HoldNoLargeMessageForALittleBatch) {
  RecentRoom room(1 << 20);
  RecentBatches recent;
  recent.Enter(&room);
  auto message = std::make_shared<const std::string>(std::string(1 << 20, 'x'));
  const std::string_view text = *message;
  recent.Add(Offset(0), Offset(1), {Bytes(message, text).Slice(0, 100)});
  recent.Add(Offset(1), Offset(2), {Bytes(message, text).Slice(0, 100'000)});
  EXPECT_EQ(message.use_count(), 1);
  recent.Add(Offset(2), Offset(3), {Bytes(message, text).Slice(0, 600'000)});
  EXPECT_EQ(message.use_count(), 2) << "a large one is not copied";
}

TEST(RecentBatches, AreReadInFewPieces) {
  RecentRoom room(1 << 20);
  RecentBatches recent;
  recent.Enter(&room);
  for (int i = 0; i < 100; ++i) Add(recent, i, i + 1, Of(100));
  Add(recent, 100, 101, Of(20 << 10));
  EXPECT_EQ(recent.Read(Offset(0), Offset(101), 1 << 20)->records.size(), 2u);
}

TEST(RecentBatches, OneThatHasNoRoomPushesNobodyOut) {
  RecentRoom room(10 << 10);
  RecentBatches one, other;
  one.Enter(&room);
  other.Enter(&room);
  Add(one, 0, 1, Of(100));
  Add(other, 0, 1, Of(100));
  Add(one, 1, 2, Of(20 << 10));
  EXPECT_FALSE(one.Read(Offset(0), Offset(2), 1)) << "a batch would be missing behind it";
  EXPECT_TRUE(other.Read(Offset(0), Offset(1), 1));
}

TEST(RecentBatches, MayOutliveTheirRoom) {
  RecentBatches recent;
  {
    RecentRoom room(10 << 10);
    recent.Enter(&room);
    Add(recent, 0, 1, Of(100));
  }
  Add(recent, 1, 2, Of(100));
  EXPECT_FALSE(recent.Read(Offset(0), Offset(2), 1));
}

}  // namespace
}  // namespace weir::log
