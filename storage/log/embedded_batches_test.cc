// SPDX-License-Identifier: Apache-2.0
// A record may contain whole batches, as in a backup of another topic. They are never the log's
// own.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "common/codec/crc32c.h"
#include "storage/log/format/names.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

std::string Stamped(const Bytes& batch, int64_t offset) {
  std::string bytes = batch.ToString();
  records::Stamp(bytes.data(), Offset(offset), LeaderEpoch(1));
  return bytes;
}

std::string ForeignBatches(int64_t first) {
  return Stamped(BatchOf("foreign"), first) + Stamped(BatchOf("foreign"), first + 1);
}

// Four records. The last one's header ends the batch, with no byte behind `value`.
Bytes EndingWith(const std::string& value) {
  records::BatchBuilder builder;
  for (int i = 0; i < 3; ++i) builder.Add({0}, std::nullopt, "own");
  const std::vector<records::Header> headers = {{"original", value}};
  builder.Add({0}, std::nullopt, "own", headers);
  return builder.Build();
}

// Eight batches, of which `outer` is the one at `index`.
class HostLog : public LogFixture {
 public:
  static constexpr size_t kBatches = 8;

  HostLog(size_t index, const Bytes& outer, Flush flush = Flush::kFiles)
      : LogFixture({}, 1, flush) {
    Open();
    for (size_t i = 0; i < kBatches; ++i) {
      const Bytes batch = i == index ? outer : BatchOf("own");
      offsets.push_back(log->end().value());
      positions.push_back(intact.size());
      intact += Stamped(batch, offsets.back());
      EXPECT_TRUE(Append(batch));
      world.RunAll();
    }
    offsets.push_back(log->end().value());
    positions.push_back(intact.size());
  }

  // The page cache stays.
  void Kill() {
    log.reset();
    journal.reset();
  }
  std::string& File() { return *world.Find(std::string(kFolder) + "/" + RecordsName(Offset(0))); }
  void OverwriteHeader(size_t batch) { File().replace(positions[batch], 64, 64, '\x5a'); }
  // Also corrupts a value, so that the checksum cannot reveal the true length.
  void EndBatchAt(size_t batch, const std::string& inner) {
    const size_t length = Intact(batch, batch + 1).find(inner) - records::kLengthCountsFrom;
    File()[positions[batch] + records::kLengthCountsFrom - 2] = static_cast<char>(length >> 8);
    File()[positions[batch] + records::kLengthCountsFrom - 1] = static_cast<char>(length);
    File()[positions[batch] + records::kHeaderBytes + 7] ^= 1;
  }
  std::string Intact(size_t from, size_t to) const {
    return intact.substr(positions[from], positions[to] - positions[from]);
  }

  // One character for each batch: '+' if it is served as it was written, and '-' if it is not
  // served.
  std::string Served() {
    std::string served;
    for (size_t i = 0; i < kBatches; ++i) {
      char mark = '-';
      for (int64_t at = offsets[i]; at < offsets[i + 1] && Offset(at) < log->end(); ++at) {
        const auto read = Read(at, log->end().value(), 1);
        if (read && mark != '!') mark = read->view() == Intact(i, i + 1) ? '+' : '!';
      }
      served += mark;
    }
    return served;
  }

  void RepairWith(size_t from, size_t to) {
    ASSERT_TRUE(Diagnose());
    Upkeep(0);
    const auto mended = Mend(Bytes::FromString(Intact(from, to)));
    ASSERT_TRUE(mended) << mended.error();
    EXPECT_TRUE(log->damages().empty());
    EXPECT_EQ(File(), intact.substr(0, File().size()));
  }

  std::string intact;
  std::vector<int64_t> offsets;
  std::vector<size_t> positions;
};

TEST(OverwrittenHeader, HidesTheRestOfTheSegmentUntilTheRepair) {
  for (const Bytes& outer : {BatchOf("own"), BatchOf(ForeignBatches(4))}) {
    HostLog t(3, outer);
    t.Kill();
    t.OverwriteHeader(3);
    t.Open();
    ASSERT_EQ(t.Served(), "+++-----");
    ASSERT_EQ(t.log->end(), Offset(8));
    t.RepairWith(3, 8);
    EXPECT_EQ(t.Served(), "++++++++");
  }
}

// Each of these values makes the inner batches look like the end of a log.
TEST(OverwrittenHeader, NeverExposesTheBatchesInARecord) {
  const std::string foreign = ForeignBatches(11);
  const std::string incomplete = Stamped(BatchOf(std::string(5000, 'a')), 13).substr(0, 100);
  for (const Bytes& outer : {BatchOf(foreign), BatchOf(foreign + std::string(16, '\0')),
                             BatchOf(foreign + incomplete), EndingWith(foreign)}) {
    SCOPED_TRACE(outer.size());
    HostLog t(7, outer);
    t.Kill();
    t.OverwriteHeader(7);
    for (int recovery = 0; recovery < 2; ++recovery) {
      t.Open();
      EXPECT_EQ(t.Served(), "+++++++-");
      for (int64_t at = 7; at < 13; ++at) EXPECT_FALSE(t.Read(at, at + 1)) << at;
      t.Kill();
    }
  }
}

TEST(OverwrittenHeader, KeepsTheOffsetsBeforeATornBatch) {
  const size_t size = BatchOf("own").size();
  for (size_t kept = 0; kept < size && !HasFailure(); ++kept) {
    HostLog t(3, BatchOf(ForeignBatches(4)));
    t.Kill();
    t.OverwriteHeader(3);
    t.File().resize(t.positions[7] + kept);
    t.Open();
    ASSERT_EQ(t.log->end(), Offset(7)) << kept;
    t.RepairWith(3, 7);
    EXPECT_EQ(t.Served(), "+++++++-") << kept;
  }
}

TEST(OverwrittenHeader, DoesNotCountALastBatchWithUnwrittenSectors) {
  for (const size_t zeros : {700U, 9000U}) {
    HostLog t(7, BatchOf(std::string(10'000, 'a')));
    t.Kill();
    t.OverwriteHeader(3);
    t.File().replace(t.File().size() - zeros, zeros, zeros, '\0');
    t.Open();
    EXPECT_EQ(t.log->end(), Offset(7)) << zeros;
  }
}

TEST(OverwrittenHeader, DoesNotCountALastBatchWhoseOffsetIsUnwritten) {
  for (size_t padding = 0; padding < 1024; ++padding) {
    HostLog t(6, BatchOf(std::string(padding, 'a')));
    if ((t.positions[7] + sizeof(int64_t)) % 512 != 0) continue;
    t.Kill();
    t.OverwriteHeader(3);
    t.File().replace(t.positions[7], sizeof(int64_t), sizeof(int64_t), '\0');
    t.Open();
    EXPECT_EQ(t.log->end(), Offset(7));
    return;
  }
  FAIL() << "no padding lets the last batch's offset end a sector";
}

TEST(OverwrittenHeader, HidesNothingOnceItsOwnBatchIsRepairedAndTheLogReopened) {
  for (const bool compacted : {false, true}) {
    SCOPED_TRACE(compacted);
    HostLog t(3, BatchOf("own"));
    t.Kill();
    t.OverwriteHeader(3);
    t.File().pop_back();
    t.options.compacted = compacted;
    t.Open();
    ASSERT_TRUE(t.Diagnose());
    t.Upkeep(0);
    ASSERT_TRUE(t.Mend(Bytes::FromString(t.Intact(3, 4))));
    t.Close();
    t.Open();
    ASSERT_TRUE(t.Diagnose());
    EXPECT_TRUE(t.log->damages().empty());
    EXPECT_EQ(t.Served(), "+++++++-");
  }
}

TEST(OverwrittenHeader, KeepsTheOffsetsOfACorruptLastBatch) {
  HostLog t(3, BatchOf("own"));
  t.Kill();
  t.OverwriteHeader(3);
  t.File()[t.File().size() - 2] ^= 1;
  t.Open();
  EXPECT_EQ(t.log->end(), Offset(8));
}

TEST(OverwrittenHeader, KeepsTheOffsetsOfALastBatchWithACorruptOffsetOrEpoch) {
  for (size_t bit = 0; bit < 8 * records::kStampedBytes; ++bit) {
    if (bit / 8 >= sizeof(int64_t) && bit / 8 < records::kLengthCountsFrom) continue;
    HostLog t(3, BatchOf("own"));
    t.Kill();
    t.OverwriteHeader(3);
    char& byte = t.File()[t.positions[7] + (bit / 8)];
    byte = static_cast<char>(byte ^ (1 << (bit % 8)));
    t.Open();
    EXPECT_GE(t.log->end(), Offset(8)) << bit;
  }
}

TEST(OverwrittenHeader, KeepsTheOffsetsOfMoreBatchesThanOneSearchReads) {
  for (const auto& [count, bytes] : {std::pair(12, 900'000U), std::pair(1, 9'000'000U)}) {
    HostLog t(3, BatchOf(ForeignBatches(4)));
    const Bytes large = BatchOf(std::string(bytes, 'a') + ForeignBatches(100));
    t.Kill();
    for (int i = 0; i < count; ++i) t.File() += Stamped(large, 8 + i);
    t.OverwriteHeader(3);
    t.Open();
    EXPECT_EQ(t.log->end(), Offset(8 + count));
  }
}

TEST(OverwrittenHeader, KeepsBatchesThatItCannotVerifyForTheRepair) {
  HostLog t(0, BatchOf("own"));
  t.Kill();
  for (const size_t batch : {3U, 7U}) t.OverwriteHeader(batch);
  t.Open();
  EXPECT_EQ(t.Served(), "+++-----");
  ASSERT_EQ(t.log->end(), Offset(7));
  t.RepairWith(3, 7);
  EXPECT_EQ(t.Served(), "+++++++-");
}

TEST(OverwrittenHeader, DoesNotMistakeTheBatchesInATornOneForTheEnd) {
  HostLog t(7, BatchOf(ForeignBatches(5)));
  t.Kill();
  t.OverwriteHeader(3);
  t.File().resize(t.File().size() - 2);
  t.Open();
  EXPECT_EQ(t.Served().find('!'), std::string::npos);
  ASSERT_EQ(t.log->end(), Offset(7));
}

TEST(OverwrittenHeader, IsPassedByTheSizeInTheJournal) {
  HostLog t(3, BatchOf(ForeignBatches(4)), Flush::kJournal);
  t.Kill();
  t.OverwriteHeader(3);
  t.File() += Stamped(BatchOf("not journaled"), 8) + "torn";
  t.Open();
  EXPECT_EQ(t.Served().substr(4), "++++");
  EXPECT_EQ(t.log->end(), Offset(9));
}

TEST(OverwrittenBytes, HideLaterBatchesOnlyIfTheyDestroyBothMagicAndChecksum) {
  const Bytes outer = BatchOf(ForeignBatches(4));
  for (size_t from = 0; from < outer.size() && !HasFailure(); ++from) {
    for (const size_t count : {2U, 9U, 70U}) {
      HostLog t(3, outer);
      t.Kill();
      t.File().replace(t.positions[3] + from, count, count, '\xa5');
      t.Open();
      SCOPED_TRACE(testing::Message() << count << " bytes from " << from);
      EXPECT_EQ(t.log->end(), Offset(8));
      const bool touches_next = from + count > outer.size();
      const bool has_lost_size =
          (from <= records::kStampedBytes && from + count > records::kChecksumAt) ||
          from + count > outer.size() + records::kChecksumAt;
      const std::string with_sizes = touches_next ? "+++--+++" : "+++-++++";
      EXPECT_EQ(t.Served(), has_lost_size ? "+++-----" : with_sizes);
    }
  }
}

TEST(CorruptLength, BeyondTheFileIsNoTornTailIfTheRecordsEndBefore) {
  HostLog t(3, BatchOf(ForeignBatches(4)));
  t.Kill();
  t.File()[t.positions[3] + sizeof(int64_t) + 1] ^= 1;
  t.File()[t.positions[4] - 10] ^= 1;
  t.Open();
  EXPECT_EQ(t.Served(), "+++-++++");
}

TEST(CorruptLength, BeyondTheFileIsNoTornTailBeforeAnOverwrittenHeader) {
  HostLog t(3, BatchOf(ForeignBatches(4)));
  t.Kill();
  t.File()[t.positions[3] + sizeof(int64_t) + 1] ^= 1;
  t.OverwriteHeader(4);
  t.Open();
  EXPECT_EQ(t.Served(), "+++-----");
  EXPECT_EQ(t.log->end(), Offset(8));
}

TEST(CorruptLength, DoesNotLeadToBatchesWithinTheOffsetsOfItsOwn) {
  const std::string foreign = ForeignBatches(5);
  for (const bool is_clean : {false, true}) {
    HostLog t(3, EndingWith(foreign));
    if (is_clean) t.Close();
    t.Kill();
    t.EndBatchAt(3, foreign);
    t.Open();
    EXPECT_FALSE(t.Read(3, t.log->end().value()));
    ASSERT_TRUE(t.Diagnose());
    EXPECT_EQ(t.Served(), "+++-++++") << is_clean;
  }
}

TEST(CorruptLength, IsNotRepairedIfTheTrueBatchContainsWhatFollowsItsRange) {
  const std::string foreign = ForeignBatches(11);
  for (const bool compacted : {false, true}) {
    HostLog t(7, EndingWith(foreign));
    t.Kill();
    t.EndBatchAt(7, foreign);
    t.options.compacted = compacted;
    t.Open();
    ASSERT_TRUE(t.Diagnose());
    t.Upkeep(0);
    EXPECT_FALSE(t.Mend(Bytes::FromString(t.Intact(7, 8)))) << compacted;
    EXPECT_FALSE(t.log->damages().empty()) << compacted;
  }
}

TEST(CorruptOffset, DoesNotExtendTheRangeOfACorruptBatch) {
  HostLog t(3, BatchOf("own"));
  t.Close();
  t.File()[t.positions[3] + sizeof(int64_t) - 2] ^= 1;
  t.File()[t.positions[4] - 2] ^= 1;
  t.Open();
  EXPECT_FALSE(t.Read(3, t.log->end().value()));
  ASSERT_TRUE(t.Diagnose());
  EXPECT_EQ(t.Served(), "+++-++++");
}

// Zeros can shorten the length of a record, so that the records seem to end before the batch.
TEST(TornBatch, IsTruncatedWhereverItsZerosBegin) {
  const Bytes outer = BatchOf(ForeignBatches(100) + std::string(1000, 'a'), 2);
  for (size_t kept = 0; kept + 512 < outer.size() && !HasFailure(); ++kept) {
    for (const size_t zeros : {size_t{512}, outer.size()}) {
      HostLog t(7, outer);
      t.Kill();
      t.File().replace(t.positions[7] + kept, zeros, zeros, '\0');
      t.Open();
      EXPECT_EQ(t.log->end(), Offset(7)) << kept;
      EXPECT_TRUE(t.log->damages().empty()) << kept;
    }
  }
}

// A batch whose bytes before `inner` have the checksum of the whole. A CRC is linear in the four
// bytes that end the value, so Gaussian elimination finds them.
Bytes WithEarlyChecksum(const std::string& inner) {
  const auto batch_with = [&](uint32_t bits) {
    std::string value = inner + std::string(100, 'a');
    for (int i = 0; i < 4; ++i) value += static_cast<char>(bits >> (8 * i));
    return BatchOf(value);
  };
  const auto mismatch = [&](uint32_t bits) {
    const Bytes batch = batch_with(bits);
    const std::string_view covered = batch.view().substr(records::kChecksumCoversFrom);
    return codec::Crc32c(covered) ^ codec::Crc32c(covered.substr(0, covered.find(inner)));
  };
  std::vector<std::pair<uint32_t, uint32_t>> basis;
  const auto reduce = [&](uint32_t sum, uint32_t bits) {
    for (const auto& [other_sum, other_bits] : basis) {
      if ((sum ^ other_sum) >= sum) continue;
      sum ^= other_sum;
      bits ^= other_bits;
    }
    return std::pair(sum, bits);
  };
  for (int i = 0; i < 32; ++i) basis.push_back(reduce(mismatch(1U << i) ^ mismatch(0), 1U << i));
  const uint32_t bits = reduce(mismatch(0), 0).second;
  EXPECT_EQ(mismatch(bits), 0U);
  return batch_with(bits);
}

TEST(EarlyChecksum, DoesNotEndATornBatch) {
  const Bytes outer = WithEarlyChecksum(ForeignBatches(8));
  for (size_t lost = 1; lost < outer.size() && !HasFailure(); ++lost) {
    HostLog t(7, outer);
    t.Kill();
    t.File().resize(t.File().size() - lost);
    t.Open();
    EXPECT_EQ(t.log->end(), Offset(7)) << lost;
    EXPECT_TRUE(t.log->damages().empty()) << lost;
  }
}

TEST(EarlyChecksum, DoesNotEndACorruptBatch) {
  for (const bool is_clean : {false, true}) {
    HostLog t(3, WithEarlyChecksum(ForeignBatches(4)));
    if (is_clean) t.Close();
    t.Kill();
    t.File()[t.positions[4] - 10] ^= 1;
    t.Open();
    EXPECT_FALSE(t.Read(3, t.log->end().value()));
    ASSERT_TRUE(t.Diagnose());
    EXPECT_EQ(t.Served(), "+++-++++") << is_clean;
  }
}

}  // namespace
}  // namespace weir::log
