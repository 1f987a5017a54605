// SPDX-License-Identifier: Apache-2.0
// Segments without identifiers, as an earlier version or Kafka has written them.
#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <string>

#include "common/base/concat.h"
#include "common/base/ids.h"
#include "storage/log/checkpoint.h"
#include "storage/log/corruption_fixture.h"
#include "storage/log/format/names.h"
#include "storage/log/log.h"

namespace weir::log {
namespace {

enum class Writer : uint8_t { kEarlierVersion, kKafka };

// Two segments of eight batches, with an index entry at every fourth.
class OldReplica : public Replica {
 public:
  explicit OldReplica(Stop stop = Stop::kClean, Writer writer = Writer::kEarlierVersion,
                      int64_t step = 1)
      : Replica(EvenHistory(16, step),
                {.roll = {.bytes = 800}, .index_interval_bytes = 350, .compacted = step > 1}) {
    FillAndStop(stop);
    for (const auto& [path, bytes] : files()) {
      if (path.ends_with(".batchindex")) Remove(path);
    }
    Edit(PathOf(kCheckpointName), [](std::string& bytes) {
      Checkpoint checkpoint = Checkpoint::Decode(bytes).value();
      checkpoint.facts.reset();
      bytes = checkpoint.Encode();
    });
    if (writer == Writer::kKafka) Remove(PathOf(kCheckpointName));
  }
};

TEST(UnidentifiedSegment, OpensWholeAndTakesAppends) {
  for (const Writer writer : {Writer::kEarlierVersion, Writer::kKafka}) {
    for (const Stop stop : {Stop::kClean, Stop::kPowerFailure}) {
      for (const int64_t step : {1, 8}) {
        OldReplica t(stop, writer, step);
        t.options.roll.bytes = 1000;
        t.history = EvenHistory(20, step);
        t.Open();
        EXPECT_EQ(t.Reads(), "................----");
        t.Fill();
        t.ExpectHeals();
      }
    }
  }
}

TEST(UnidentifiedSegment, IsCorruptUpToTheNextIndexEntryIfItsHeaderIs) {
  OldReplica t;
  for (const size_t batch : {1U, 8U, 15U}) t.ZeroHeader(batch);
  t.Open();
  EXPECT_EQ(t.Reads(), ".xxx....xxxx...x");
  t.ExpectHeals();
}

TEST(UnidentifiedSegment, LosesOnlyTheBatchWhoseHeaderIsCorruptIfItsLengthIsIntact) {
  constexpr size_t kMagicByte = 16;
  for (const size_t byte : {kOffsetByte, kEpochByte, kMagicByte}) {
    SCOPED_TRACE(byte);
    OldReplica t;
    t.Flip(1, byte);
    t.Open();
    EXPECT_EQ(t.Reads(), ".x..............");
    t.ExpectHeals();
  }
}

TEST(UnidentifiedSegment, NoticesAFlipInAFieldThatTheChecksumOmits) {
  for (const size_t byte : {kOffsetByte, kLengthByte, kEpochByte}) {
    for (const unsigned bit : {0U, 1U, 4U}) {
      SCOPED_TRACE(Concat("bit ", bit, " of byte ", byte));
      OldReplica t;
      for (const size_t batch : {3U, 11U, 15U}) t.Flip(batch, byte, bit);
      t.Open();
      EXPECT_EQ(t.Reads(), "...x.......x...x");
      t.ExpectHeals();
    }
  }
}

// In a compacted log any gap is possible, so only the next header tells.
TEST(UnidentifiedSegment, NoticesAnOffsetThatHasPassedTheNextBatch) {
  OldReplica t(Stop::kClean, Writer::kEarlierVersion, /*step=*/8);
  t.Flip(1, kOffsetByte, 4);
  t.Open();
  EXPECT_EQ(t.Reads(), ".x..............");
  t.ExpectHeals();
}

TEST(UnidentifiedSegment, IsRepairedIfTwoReplicasHaveDifferentCorruptBatchesInOneRange) {
  OldReplica first;
  OldReplica second;
  first.ZeroHeader(1);
  first.ZeroHeader(3);
  second.ZeroHeader(2);
  first.Open();
  second.Open();
  for (int round = 0; round < 3; ++round) {
    first.Scrub();
    second.Scrub();
    const bool is_first_repaired = first.RepairFrom(second).has_value();
    if (second.RepairFrom(first) && is_first_repaired) break;
  }
  EXPECT_EQ(first.Reads(), first.intact());
  EXPECT_EQ(second.Reads(), second.intact());
}

TEST(UnidentifiedSegment, LosesOnlyTheBatchWhoseRecordsAreCorrupt) {
  for (const Stop stop : {Stop::kClean, Stop::kKill}) {
    OldReplica t(stop);
    for (const size_t batch : {1U, 12U}) t.Flip(batch);
    t.Open();
    EXPECT_EQ(t.Reads(), ".x..........x...");
    EXPECT_FALSE(t.log->may_lack_end());
    t.ExpectHeals();
  }
}

TEST(UnidentifiedSegment, DoesNotBlameEarlierBatchesForOneThatHasAnIndexEntry) {
  for (int64_t batch = 1; batch < 16; ++batch) {
    OldReplica t;
    t.Flip(static_cast<size_t>(batch));
    t.Open();
    EXPECT_FALSE(t.Read(batch, 16));
    ASSERT_EQ(t.log->damages().size(), 1U);
    EXPECT_EQ(t.log->damages().front().from, Offset(batch));
  }
}

TEST(UnidentifiedSegment, HasItsCrashedTailSetAsideFromTheFirstBadHeader) {
  for (const Writer writer : {Writer::kEarlierVersion, Writer::kKafka}) {
    OldReplica t(Stop::kKill, writer);
    const Place place = t.PlaceOf(12);
    t.ZeroHeader(12);
    const std::string tail = t.world.Find(place.path)->substr(place.position);
    t.Open();
    EXPECT_EQ(t.Reads(), "............----");
    EXPECT_TRUE(t.log->may_lack_end());
    t.ExpectHeals();
    EXPECT_EQ(t.files()[PathOf("weir-set-aside-12")], tail);
  }
}

TEST(UnidentifiedSegment, KeepsLaterSegmentsIfItIsCorruptAndHasNoCheckpoint) {
  OldReplica t(Stop::kKill, Writer::kKafka);
  t.ZeroHeader(5);
  t.Open();
  EXPECT_EQ(t.Reports(), ".....xxx........");
  t.ExpectHeals();
}

TEST(UnidentifiedSegment, GetsIdentifiersFromTheScrubber) {
  OldReplica t(Stop::kClean, Writer::kEarlierVersion, 8);
  t.Open();
  t.Scrub();
  t.Close();
  // Only an identifier reveals an offset that falls into a gap.
  t.Flip(1, kOffsetByte, 1);
  t.Open();
  EXPECT_EQ(t.Reads(), ".x..............");
}

TEST(UnidentifiedSegment, HidesNoBatchForGoodIfTheScrubberFindsItCorrupt) {
  OldReplica t;
  const std::string path = PathOf(RecordsName(Offset(0)));
  const std::string intact = *t.world.Find(path);
  t.ZeroHeader(1);
  t.Open();
  t.Scrub();
  EXPECT_EQ(t.Reports(), ".xxx............");
  t.Put(path, intact);
  EXPECT_TRUE(t.RepairFromAny({}));
  EXPECT_EQ(t.Reads(), t.intact());
}

}  // namespace
}  // namespace weir::log
