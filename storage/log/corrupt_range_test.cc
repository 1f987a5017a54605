// SPDX-License-Identifier: Apache-2.0
// A corrupt range includes an intact batch only if nothing can confirm that batch's offset.
#include <gtest/gtest.h>

#include <initializer_list>
#include <string>
#include <utility>

#include "storage/log/format/names.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

// Batches of one record, `stride` offsets apart, with no index entry between them.
class SpacedLog : public LogFixture {
 public:
  using Range = std::pair<int64_t, int64_t>;
  struct Flip {
    size_t batch;
    size_t byte;
    char mask = 1;
  };

  explicit SpacedLog(int64_t stride, const std::string& value = "value")
      : LogFixture({.compacted = stride > 1}), batch_(BatchOf(value).ToString()) {
    Open();
    for (int64_t i = 0; i < 8; ++i) {
      EXPECT_TRUE(log->AppendAsFollower(BatchAt(i * stride), LeaderEpoch(1)));
      world.RunAll();
    }
  }

  Bytes BatchAt(int64_t offset) {
    records::Stamp(batch_.data(), Offset(offset), LeaderEpoch(1));
    return Bytes::FromString(batch_);
  }

  // Without `is_clean`, the process is killed, so recovery scans the batches.
  Range RangeAfter(std::initializer_list<Flip> flips, bool is_clean = true) {
    if (is_clean) Close();
    log.reset();
    std::string& file = *world.Find(std::string(kFolder) + "/" + RecordsName(Offset(0)));
    for (const Flip& flip : flips) {
      char& byte = file.at((flip.batch * batch_.size()) + flip.byte);
      byte = static_cast<char>(byte ^ flip.mask);
    }
    Open();
    for (Offset from; from < log->end(); from = from + 1) {
      if (!Read(from.value(), log->end().value())) break;
    }
    const Damage damage = Diagnose().value().value_or(Damage());
    return {damage.from.value(), damage.to.value()};
  }

 private:
  std::string batch_;
};

constexpr size_t kOffsetByte = sizeof(int64_t) - 1;
constexpr size_t kLengthByte = records::kLengthCountsFrom - 1;
constexpr size_t kMagicByte = records::kStampedBytes;
constexpr size_t kLastOffsetDeltaByte = 26;
constexpr size_t kPayloadByte = records::kHeaderBytes + 7;

TEST(CorruptRange, EndsBehindAdjacentCorruptBatches) {
  EXPECT_EQ(SpacedLog(1).RangeAfter({{2, kPayloadByte}, {3, kPayloadByte}}),
            SpacedLog::Range(2, 4));
  EXPECT_EQ(SpacedLog(3).RangeAfter({{2, kPayloadByte}, {3, kPayloadByte}}),
            SpacedLog::Range(4, 12));
}

TEST(CorruptRange, IncludesBothBatchesOfAnOverlapNextToAGap) {
  const SpacedLog::Range both(4, 12);
  EXPECT_EQ(SpacedLog(3).RangeAfter({{2, kLastOffsetDeltaByte, 8}}), both);
  EXPECT_EQ(SpacedLog(3).RangeAfter({{2, kPayloadByte}, {3, kOffsetByte, 15}}), both);
  EXPECT_EQ(SpacedLog(3).RangeAfter({{2, kOffsetByte, 64}, {3, kOffsetByte, 15}}), both);
}

TEST(CorruptRange, IncludesOnlyNeighboursThatAnUnreadableHeaderCannotConfirm) {
  EXPECT_EQ(SpacedLog(1).RangeAfter({{2, kMagicByte}}), SpacedLog::Range(2, 3));
  EXPECT_EQ(SpacedLog(3).RangeAfter({{2, kMagicByte}}), SpacedLog::Range(1, 12));
}

TEST(CorruptRange, EndsWhereTheChecksumShowsIfOnlyTheLengthIsCorrupt) {
  for (const char mask : {1, 32, 64}) {
    EXPECT_EQ(SpacedLog(1).RangeAfter({{2, kLengthByte, mask}}), SpacedLog::Range(2, 3));
  }
}

// Each record's value is two batches that would fit behind batch 2.
class EmbeddedBatches : public testing::Test {
 protected:
  EmbeddedBatches() {
    for (const int offset : {3, 4}) {
      std::string batch = BatchOf("foreign").ToString();
      records::Stamp(batch.data(), Offset(offset), LeaderEpoch(1));
      value += batch;
    }
    outer = BatchOf(value);
    length_to_value.mask =
        static_cast<char>((outer.size() - records::kLengthCountsFrom) ^
                          (outer.view().find(value) - records::kLengthCountsFrom));
  }

  void ExpectOnlyThatBatchIsCorrupt(SpacedLog::Flip flip, bool is_clean) const {
    SCOPED_TRACE(testing::Message() << "byte " << flip.byte << (is_clean ? "" : " after a kill"));
    SpacedLog t(1, value);
    ASSERT_EQ(t.RangeAfter({flip}, is_clean), SpacedLog::Range(2, 3));
    EXPECT_EQ(t.log->damages().at(0).bytes, outer.size());
    EXPECT_EQ(t.log->end(), Offset(8));
  }

  std::string value;
  Bytes outer;
  SpacedLog::Flip length_to_value{2, kLengthByte};
};

TEST_F(EmbeddedBatches, DoNotEndTheRangeOfOneCorruptByte) {
  for (const bool is_clean : {true, false}) {
    ExpectOnlyThatBatchIsCorrupt(length_to_value, is_clean);
    for (size_t byte = sizeof(int64_t); byte < outer.size(); ++byte) {
      ExpectOnlyThatBatchIsCorrupt({2, byte, '\x80'}, is_clean);
    }
  }
}

TEST_F(EmbeddedBatches, DoNotConfirmTheLengthOfABatchWithMoreCorruption) {
  EXPECT_EQ(SpacedLog(1, value).RangeAfter({length_to_value, {2, kLastOffsetDeltaByte}}),
            SpacedLog::Range(2, 8));
}

TEST(CorruptRange, IsRepairedBeforeAGapInTheActiveSegment) {
  SpacedLog t(3);
  ASSERT_EQ(t.RangeAfter({{2, kPayloadByte}}), SpacedLog::Range(4, 9));
  t.Upkeep(t.log->end().value());
  const Bytes intact = t.BatchAt(6);
  ASSERT_TRUE(t.Mend(intact));
  // An empty response says that the range has no more.
  ASSERT_TRUE(t.Mend(Bytes()));
  EXPECT_TRUE(t.log->damages().empty());
  EXPECT_EQ(t.Read(4, 9).value().view(), intact.view());
}

}  // namespace
}  // namespace weir::log
