// SPDX-License-Identifier: Apache-2.0
// What a log is, as values.
#include "storage/log/store/segments.h"

#include <gtest/gtest.h>

#include <initializer_list>

#include "storage/log/damages.h"

namespace weir::log {
namespace {

SegmentPointer SegmentAt(int64_t base) { return std::make_shared<Segment>(Offset(base)); }

Segments Ten(bool has_active = true) {
  std::vector<SegmentPointer> all;
  for (int64_t base : {10, 20, 40}) all.push_back(SegmentAt(base));
  return Segments(std::move(all), has_active);
}

Damage DamageOf(int64_t from, int64_t to) { return {"a file", 0, Offset(from), Offset(to), "rot"}; }

TEST(Segments, TellWhichHoldsAnOffset) {
  const Segments segments = Ten();
  for (auto [offset, index] : std::initializer_list<std::pair<int64_t, size_t>>{
           {0, 0}, {10, 0}, {19, 0}, {20, 1}, {39, 1}, {40, 2}, {1000, 2}}) {
    EXPECT_EQ(segments.IndexOf(Offset(offset)), index) << offset;
  }
  EXPECT_EQ(segments.After(Offset(20))->base(), Offset(40));
  EXPECT_EQ(segments.After(Offset(40)), nullptr);
}

TEST(Segments, FindClosedOnesInARowAlone) {
  const Segments segments = Ten();
  EXPECT_EQ(segments.FindClosed({Offset(10), Offset(20)}), 0U);
  EXPECT_EQ(segments.FindClosed({Offset(20)}), 1U);
  EXPECT_FALSE(segments.FindClosed({Offset(10), Offset(40)}));
  EXPECT_FALSE(segments.FindClosed({Offset(20), Offset(40)})) << "the last one is active";
  EXPECT_TRUE(Ten(false).FindClosed({Offset(20), Offset(40)}));
  EXPECT_FALSE(segments.FindClosed({Offset(11)}));
}

TEST(Segments, TellWhoeverReadsWhatHasHappenedMeanwhile) {
  Segments segments = Ten();
  const Segments::Seen before = segments.seen();
  segments.Replace(0, 2, SegmentAt(10));
  EXPECT_EQ(segments.size(), 2U);
  EXPECT_EQ(segments.back()->base(), Offset(40));
  const Segments::Seen replaced = segments.seen();
  EXPECT_NE(replaced.layout, before.layout);
  EXPECT_EQ(replaced.cuts, before.cuts);
  segments.AboutToBeCut();
  EXPECT_NE(segments.seen().cuts, before.cuts);
}

TEST(Damages, AreKnownOnce) {
  Damages damages;
  EXPECT_TRUE(damages.Add(DamageOf(10, 20)));
  EXPECT_FALSE(damages.Add(DamageOf(12, 20)));
  EXPECT_TRUE(damages.Add(DamageOf(5, 12)));
  EXPECT_EQ(damages.all(), std::vector({DamageOf(5, 20)}));
}

TEST(Damages, AreJoinedWhereTheyTouch) {
  Damages damages;
  for (const int64_t from : {50, 10, 30}) damages.Add(DamageOf(from, from + 10));
  EXPECT_TRUE(damages.Add(DamageOf(20, 30)));
  EXPECT_EQ(damages.all(), std::vector({DamageOf(10, 40), DamageOf(50, 60)}));
}

TEST(Damages, KeepNobodyFromWhatIsWhole) {
  Damages damages;
  damages.Add(DamageOf(10, 20));
  EXPECT_EQ(damages.Find(Offset(0), Offset(10)), nullptr);
  EXPECT_EQ(damages.Find(Offset(20), Offset(30)), nullptr);
  EXPECT_EQ(damages.Find(Offset(15), Offset(15)), nullptr);
  EXPECT_NE(damages.Find(Offset(19), Offset(20)), nullptr);
}

TEST(Damages, LoseExactlyTheOffsetsThatAreRemoved) {
  Damages damages;
  for (const int64_t from : {10, 30}) damages.Add(DamageOf(from, from + 10));
  damages.Remove(Offset(30), Offset::Max());
  damages.Remove(Offset(0), Offset(12));
  damages.Remove(Offset(14), Offset(16));
  EXPECT_EQ(damages.all(), std::vector({DamageOf(12, 14), DamageOf(16, 20)}));
  damages.Remove(Offset(0), Offset(20));
  EXPECT_TRUE(damages.empty());
}

}  // namespace
}  // namespace weir::log
