// SPDX-License-Identifier: Apache-2.0
// No checksum covers a batch's offset, length and leader epoch, and above the recovery point no
// index does either. Corruption there must not cost the intact batches behind it.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "storage/log/folder.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

constexpr size_t kStampedBits = 8 * records::kStampedBytes;

// Seven batches of two records each. The last four have the next leader epoch.
class CrashedLog : public LogFixture {
 public:
  static constexpr size_t kBatches = 7;
  static constexpr int64_t kEnd = 2 * kBatches;

  explicit CrashedLog(bool compacted, Flush flush = Flush::kFiles)
      : LogFixture({.compacted = compacted}, 1, flush) {
    Open();
    for (size_t i = 0; i < kBatches; ++i) {
      EXPECT_TRUE(Append(BatchOf(std::to_string(i), 2), i < 3 ? 2 : 3));
      world.RunAll();
    }
    intact_ = File();
    epochs_ = log->epochs();
    // The process is killed, and the page cache stays.
    log.reset();
    journal.reset();
  }
  void Flip(size_t batch, size_t bit) {
    char& byte = File().at((batch * BatchBytes()) + (bit / 8));
    byte = static_cast<char>(byte ^ (1 << (bit % 8)));
  }
  void Repair() {
    const auto damage = Diagnose();
    ASSERT_TRUE(damage) << damage.error();
    const Damage range = damage->value_or(Damage());
    if (range.from == range.to) return;
    ASSERT_LE(range.bytes, 2 * BatchBytes());
    if (options.compacted) Upkeep(0);
    const auto mended = Mend(Bytes::FromString(intact_.substr(range.position, range.bytes)));
    ASSERT_TRUE(mended) << mended.error();
  }
  void ExpectIntact() {
    EXPECT_EQ(log->end(), Offset(kEnd));
    EXPECT_EQ(File(), intact_);
    EXPECT_EQ(log->epochs(), epochs_);
    EXPECT_EQ(Values().size(), size_t{kEnd});
  }
  std::string& File() { return *world.Find(std::string(kFolder) + "/" + RecordsName(Offset(0))); }
  size_t BatchBytes() const { return intact_.size() / kBatches; }

 private:
  std::string intact_;
  LeaderEpochs epochs_;
};

TEST(CorruptTail, KeepsTheBatchesBehindACorruptHeader) {
  for (const bool compacted : {false, true}) {
    for (const size_t batch : {0U, 1U, 4U, 5U}) {
      for (size_t bit = 0; bit < kStampedBits; ++bit) {
        // The epoch of a log's first batch has no lower bound. A conflict of two epochs casts doubt
        // on both batches, so it needs a third behind them.
        const bool is_epoch = bit >= 8 * records::kLengthCountsFrom;
        if (is_epoch && (batch == 0 || batch == 5)) continue;
        SCOPED_TRACE(testing::Message() << compacted << ": bit " << bit << " of batch " << batch);
        CrashedLog t(compacted);
        t.Flip(batch, bit);
        t.Open();
        ASSERT_EQ(t.log->end(), Offset(CrashedLog::kEnd));
        t.Repair();
        t.ExpectIntact();
        if (HasFailure()) return;
      }
    }
  }
}

TEST(CorruptTail, KeepsACorruptLastBatchForItsRepair) {
  constexpr size_t kLast = CrashedLog::kBatches - 1;
  // The low half of the length, the checksum, the timestamps and producer, and the records.
  const std::vector<std::pair<size_t, size_t>> ranges = {
      {10, 11}, {17, 21}, {27, 57}, {records::kHeaderBytes, CrashedLog(false).BatchBytes()}};
  for (const bool compacted : {false, true}) {
    for (const auto& [from, to] : ranges) {
      for (size_t byte = from; byte < to && !HasFailure(); ++byte) {
        SCOPED_TRACE(testing::Message() << compacted << ": byte " << byte);
        CrashedLog t(compacted);
        t.Flip(kLast, (8 * byte) + (byte % 8));
        t.Open();
        ASSERT_EQ(t.log->end(), Offset(CrashedLog::kEnd));
        EXPECT_FALSE(t.Read(CrashedLog::kEnd - 1, CrashedLog::kEnd));
        t.Repair();
        t.ExpectIntact();
      }
    }
  }
}

TEST(CorruptTail, KeepsCorruptBatchesBeforeATornOne) {
  CrashedLog t(/*compacted=*/false);
  for (const size_t batch : {4U, 5U}) t.Flip(batch, 8 * records::kHeaderBytes);
  t.File().pop_back();
  t.Open();
  EXPECT_EQ(t.log->end(), Offset(CrashedLog::kEnd - 2));
  t.Repair();
  t.Repair();
  EXPECT_EQ(t.Values().size(), size_t{CrashedLog::kEnd - 2});
}

TEST(CorruptTail, KeepsTheBatchesBehindACorruptOneAndACorruptEpoch) {
  CrashedLog t(/*compacted=*/false);
  t.Flip(3, 8 * records::kHeaderBytes);
  t.Flip(4, (8 * records::kLengthCountsFrom) + 8);
  t.Open();
  ASSERT_EQ(t.log->end(), Offset(CrashedLog::kEnd));
  t.Repair();
  t.ExpectIntact();
}

TEST(CorruptTail, ALastBatchThatLacksASectorIsATornTail) {
  constexpr size_t kSectorBytes = 512;
  for (size_t sector = 0; sector < 4; ++sector) {
    LogFixture t;
    t.Open();
    ASSERT_TRUE(t.Append(BatchOf(std::string(3 * kSectorBytes, 'a'))));
    t.world.RunAll();
    t.Crash();
    std::string& file = *t.world.Find(std::string(kFolder) + "/" + RecordsName(Offset(0)));
    const size_t lost = std::min(kSectorBytes, file.size() - (sector * kSectorBytes));
    file.replace(sector * kSectorBytes, lost, lost, '\0');
    t.Open();
    EXPECT_EQ(t.log->end(), Offset(0)) << sector;
    EXPECT_TRUE(t.log->damages().empty()) << sector;
  }
}

// A small batch between two that bypass the journal, which therefore proves the first one synced.
class JournaledBetween : public LogFixture {
 public:
  static constexpr size_t kSectorBytes = 512;
  static constexpr size_t kLargeBytes = 40 * kSectorBytes;

  JournaledBetween() : LogFixture({}, 1, Flush::kJournal) {
    Open();
    for (const size_t size : {kLargeBytes, 4 * kSectorBytes, kLargeBytes}) {
      EXPECT_TRUE(Append(BatchOf(std::string(size, 'a'))));
      world.RunAll();
    }
    log.reset();
    journal.reset();
  }
  void Zero(size_t from, size_t count) {
    world.Find(std::string(kFolder) + "/" + RecordsName(Offset(0)))
        ->replace(from, count, count, '\0');
  }
};

TEST(CorruptTail, KeepsTheBatchesBehindZerosThatTheJournalProvesSynced) {
  constexpr size_t kSectorBytes = JournaledBetween::kSectorBytes;
  for (size_t at = kSectorBytes; at < JournaledBetween::kLargeBytes; at += kSectorBytes) {
    JournaledBetween t;
    t.Zero(at, kSectorBytes);
    t.Open();
    ASSERT_EQ(t.log->end(), Offset(3)) << at;
    EXPECT_FALSE(t.Read(0, 1)) << at;
    EXPECT_TRUE(t.Read(2, 3)) << at;
  }
}

TEST(CorruptTail, AZeroedHeaderThatTheJournalProvesSyncedIsNoTornTail) {
  JournaledBetween t;
  t.Zero(0, JournaledBetween::kSectorBytes);
  t.Open();
  EXPECT_EQ(t.log->end(), Offset(2));
  EXPECT_EQ(t.log->truncated_tail(), TruncatedTail::kCorrupt);
}

TEST(CorruptTail, AJournaledBatchBehindSyncedZerosIsRestored) {
  constexpr size_t kSectorBytes = JournaledBetween::kSectorBytes;
  JournaledBetween t;
  t.Zero(kSectorBytes, kSectorBytes);
  t.Zero(JournaledBetween::kLargeBytes + kSectorBytes, kSectorBytes);
  t.Open();
  EXPECT_EQ(t.Read(1, 2).value_or(Bytes()).size(),
            BatchOf(std::string(4 * kSectorBytes, 'a')).size());
}

TEST(CorruptTail, ZerosThatGoOnFromASyncedBatchAreNoTornTail) {
  JournaledBetween t;
  t.Zero(JournaledBetween::kLargeBytes - JournaledBetween::kSectorBytes,
         2 * JournaledBetween::kSectorBytes);
  t.Open();
  EXPECT_EQ(t.log->end(), Offset(2));
  EXPECT_EQ(t.log->truncated_tail(), TruncatedTail::kCorrupt);
}

TEST(CorruptTail, IsRestoredFromTheJournal) {
  for (size_t batch = 0; batch < CrashedLog::kBatches; ++batch) {
    for (size_t bit = 0; bit < kStampedBits; ++bit) {
      SCOPED_TRACE(testing::Message() << "bit " << bit << " of batch " << batch);
      CrashedLog t(/*compacted=*/true, Flush::kJournal);
      t.Flip(batch, bit);
      ASSERT_TRUE(t.TryOpen());
      t.ExpectIntact();
      if (HasFailure()) return;
    }
  }
}

TEST(CorruptTail, IsRepairedAtOnceInACompactedLogThatIsWritten) {
  CrashedLog t(/*compacted=*/true);
  t.Flip(1, 8 * records::kHeaderBytes);
  t.Open();
  ASSERT_TRUE(t.Append(BatchOf("later"), 3));
  t.world.RunAll();
  t.Repair();
  EXPECT_TRUE(t.log->damages().empty());
}

TEST(CorruptTail, ATruncationKeepsNoGapThatTheLastOffsetMayHaveCaused) {
  for (const int64_t last : {0, 1}) {
    LogFixture t({.compacted = true});
    t.Open();
    for (int64_t i = 0; i <= last; ++i) ASSERT_TRUE(t.Append(BatchOf("value")));
    t.world.RunAll();
    t.Crash();
    std::string& file = *t.world.Find(std::string(kFolder) + "/" + RecordsName(Offset(0)));
    file.at(file.size() - BatchOf("value").size() + sizeof(int64_t) - 2) ^= 1;
    t.Open();
    ASSERT_TRUE(t.Truncate(40));
    EXPECT_EQ(t.log->end(), Offset(last));
  }
}

TEST(CorruptTail, AnOffsetThatLacksItsFirstSectorIsATornTail) {
  constexpr size_t kSectorBytes = 512;
  constexpr size_t kLost = sizeof(int64_t) - 1;
  LogFixture t;
  t.Open();
  ASSERT_TRUE(
      t.Wait<Result<void>>([&](auto done) { t.log->Restart(Offset(300), std::move(done)); }));
  const size_t overhead = BatchOf(std::string(300, 'a')).size() - 300;
  ASSERT_TRUE(t.Append(BatchOf(std::string(kSectorBytes - kLost - overhead, 'a'))));
  for (const char* value : {"b", "c"}) ASSERT_TRUE(t.Append(BatchOf(value)));
  t.world.RunAll();
  t.Crash();
  t.world.Find(std::string(kFolder) + "/" + RecordsName(Offset(300)))
      ->replace(kSectorBytes - kLost, kLost, kLost, '\0');
  t.Open();
  EXPECT_EQ(t.log->end(), Offset(301));
  EXPECT_TRUE(t.log->damages().empty());
}

}  // namespace
}  // namespace weir::log
