// SPDX-License-Identifier: Apache-2.0
// What is damaged is known to the byte, and mended by what another replica has.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>

#include "common/records/marker.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

using Strings = std::vector<std::string>;

constexpr int kBatches = 40;

// Two logs of the same records: the second one is whole.
class Pair : public LogFixture {
 public:
  explicit Pair(LogOptions log_options = Options()) : LogFixture(log_options), whole(log_options) {
    for (LogFixture* log : {static_cast<LogFixture*>(this), &whole}) {
      log->Open();
      for (int i = 0; i < kBatches; ++i) {
        EXPECT_TRUE(
            log->Append(BatchOf(std::to_string(i) + std::string(30, '.'), 1 + i % 3), 1 + i / 15));
        log->world.RunAll();
      }
    }
  }
  static LogOptions Options() {
    LogOptions options;
    options.roll.bytes = 900;
    options.index_interval_bytes = 250;
    return options;
  }

  std::string* File(int64_t base) {
    std::string digits = std::to_string(base);
    return world.Find(std::string(kFolder) + "/" + std::string(20 - digits.size(), '0') + digits +
                      ".log");
  }
  std::vector<int64_t> Bases() {
    std::vector<int64_t> bases;
    for (const ClosedSegment& segment : log->ClosedSegments())
      bases.push_back(segment.base.value());
    return bases;
  }
  // Reads all, so that damage is found.
  void Look() {
    Offset from;
    while (from < log->written()) {
      auto scrubbed =
          Wait<Result<Scrubbed>>([&](auto done) { log->Scrub(from, 1 << 20, std::move(done)); });
      ASSERT_TRUE(scrubbed) << scrubbed.error();
      if (scrubbed->next == from) break;
      from = scrubbed->next;
    }
  }
  // As the healer does; how many pieces it took.
  int Heal(size_t piece = 1 << 20) {
    int pieces = 0;
    while (true) {
      auto damage = Diagnose();
      EXPECT_TRUE(damage) << damage.error();
      if (!damage || !*damage) return pieces;
      EXPECT_GT((*damage)->bytes, 0u);
      auto from = whole.Read((*damage)->from.value(), (*damage)->to.value(), piece);
      EXPECT_TRUE(from) << from.error();
      auto mended = Mend(*from);
      EXPECT_TRUE(mended) << mended.error();
      if (!mended || ++pieces > 1000) return -1;
    }
  }
  void ExpectWhole() {
    EXPECT_TRUE(log->damages().empty());
    EXPECT_EQ(Values(), whole.Values());
    EXPECT_EQ(log->epochs(), whole.log->epochs());
    for (int64_t base : Bases()) EXPECT_EQ(*File(base), *Twin(base)) << base;
  }
  std::string* Twin(int64_t base) {
    std::string digits = std::to_string(base);
    return whole.world.Find(std::string(kFolder) + "/" + std::string(20 - digits.size(), '0') +
                            digits + ".log");
  }

  LogFixture whole;
};

TEST(Mending, AnyFlippedBitIsFoundAndMended) {
  const int64_t base = Pair().Bases()[1];
  const size_t size = Pair().File(base)->size();
  for (size_t at = 0; at < size; at += 3) {
    SCOPED_TRACE(at);
    Pair t;
    (*t.File(base))[at] = static_cast<char>((*t.File(base))[at] ^ (1 << at % 8));
    t.Look();
    ASSERT_EQ(t.log->damages().size(), 1u);
    ASSERT_GE(t.Heal(), 1);
    t.ExpectWhole();
    if (testing::Test::HasFailure()) return;
  }
}

TEST(Mending, NoReadSizeServesABatchAtARaisedOffset) {
  for (size_t max_bytes = 1; max_bytes < 1400; max_bytes += 13) {
    LogFixture t({.index_interval_bytes = 100});
    t.Open();
    for (size_t size : {1U, 1000U, 1U, 1U, 1U})
      ASSERT_TRUE(t.Append(BatchOf(std::string(size, '.'))));
    t.world.RunAll();
    t.Close();
    t.Open();
    std::string& file = *t.world.Find(std::string(kFolder) + "/00000000000000000000.log");
    file[BatchOf(".").size() + 7] ^= 2;
    ASSERT_FALSE(t.Read(1, max_bytes % 2 == 0 ? 5 : 3, max_bytes)) << max_bytes;
    EXPECT_EQ(t.log->damages().size(), 1U);
  }
}

// Ten batches whose size is a power of two, so that a flipped bit in a length leads to another one.
class EvenLog : public LogFixture {
 public:
  static constexpr size_t kBatchBytes = 128;
  static constexpr size_t kMagic = 16;

  explicit EvenLog(uint64_t index_interval_bytes = 4096)
      : LogFixture({.index_interval_bytes = index_interval_bytes}) {
    Open();
    for (int64_t i = 0; i < 10; ++i) AppendAt(i);
    Close();
    Open();
    intact = file();
    EXPECT_EQ(intact.size(), 10 * kBatchBytes);
  }
  std::string& file() { return *world.Find(std::string(kFolder) + "/00000000000000000000.log"); }
  std::string Intact(size_t batch) const { return intact.substr(batch * kBatchBytes, kBatchBytes); }
  void Flip(size_t batch, size_t bit) {
    file()[(batch * kBatchBytes) + (bit / 8)] ^= static_cast<char>(1 << (bit % 8));
  }
  void AppendAt(int64_t timestamp) {
    records::BatchBuilder builder;
    builder.Add({timestamp}, std::nullopt, std::string(59, '.'));
    EXPECT_TRUE(Append(builder.Build()));
  }
  void ExpectRepairedWithTimestamp(size_t batch, int64_t timestamp) {
    ASSERT_TRUE(Diagnose());
    const Bytes copy = Bytes::FromString(Intact(batch));
    ASSERT_TRUE(Mend(copy));
    for (int opening = 0; opening < 2; ++opening) {
      EXPECT_GE(log->SuffixFrom(Offset(0)).first.largest.ms, timestamp);
      const auto found = OffsetForTime(timestamp);
      ASSERT_TRUE(found);
      EXPECT_EQ(found->offset, Offset(static_cast<int64_t>(batch)));
      Close();
      Open();
    }
  }

  std::string intact;
};

TEST(Mending, ACorruptHeaderNeverMakesAReadSkipOrMoveABatch) {
  for (size_t bit = 0; bit < 8 * records::kHeaderBytes; ++bit) {
    for (size_t variant = 0; variant < 8; ++variant) {
      SCOPED_TRACE(testing::Message() << "bit " << bit << ", variant " << variant);
      EvenLog t;
      t.Flip(1, bit);
      if (variant & 1) t.Flip(2, 8 * EvenLog::kMagic);
      const size_t from = variant & 2 ? 2 : 1;
      const auto read = t.Read(static_cast<int64_t>(from), variant & 4 ? 3 : 10, 1);
      if (read) {
        ASSERT_EQ(read->view(), t.Intact(from));
        continue;
      }
      const auto damage = t.Wait<Result<std::optional<Damage>>>(
          [&](auto done) { t.log->Diagnose(std::move(done)); });
      ASSERT_EQ(damage.value().value().from, Offset(1));
    }
  }
}

TEST(Mending, ACorruptHeaderNeverMisleadsASearchByTime) {
  for (size_t bit = 0; bit < 8 * records::kHeaderBytes; ++bit) {
    EvenLog t;
    t.Flip(1, bit);
    ASSERT_FALSE(t.Wait<Result<std::optional<TimedOffset>>>([&](auto done) {
      t.log->OffsetForTime({1}, Offset(10), std::move(done));
    })) << bit;
    ASSERT_EQ(t.log->damages().size(), 1U) << bit;
  }
}

// The batch before number `misplaced` has a wrong checksum, and that one a shifted offset.
void ExpectBothDiagnosed(bool compacted, size_t misplaced, int shift) {
  SCOPED_TRACE(testing::Message() << "batch " << misplaced << " by " << shift);
  constexpr size_t kOffsetLowByte = sizeof(int64_t) - 1;
  const Bytes batch = BatchOf("value", 4);
  LogFixture t;
  t.Open();
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(t.Append(batch));
  t.Close();
  std::string& file = *t.world.Find(std::string(kFolder) + "/00000000000000000000.log");
  file.at((misplaced * batch.size()) - 2) ^= 1;
  char& offset = file.at((misplaced * batch.size()) + kOffsetLowByte);
  offset = static_cast<char>(offset + shift);
  t.options.compacted = compacted;
  t.Open();
  const int64_t corrupt = 4 * static_cast<int64_t>(misplaced - 1);
  ASSERT_FALSE(t.Read(corrupt, corrupt + 1));
  const Damage damage = t.Diagnose().value().value_or(Damage());
  EXPECT_EQ(damage.from, Offset(corrupt));
  EXPECT_EQ(damage.to, Offset(corrupt + 8));
}

TEST(Mending, VerifiesTheOffsetBehindACorruptBatch) {
  for (const bool compacted : {false, true}) {
    SCOPED_TRACE(compacted ? "compacted" : "not compacted");
    for (const size_t misplaced : {2U, 4U}) {
      for (const int shift : {-2, -1, 1, 4}) ExpectBothDiagnosed(compacted, misplaced, shift);
    }
  }
}

TEST(Mending, RestoresAFileThatVanishesFromAnOpenLog) {
  for (bool is_read : {false, true}) {
    Pair t;
    t.Close();
    t.Open();
    ASSERT_TRUE(t.Wait<Result<void>>([&](auto done) {
      t.world.Remove(std::string(kFolder) + "/00000000000000000000.log", std::move(done));
    }));
    if (is_read) {
      EXPECT_FALSE(t.Read(0, 5));
    } else {
      t.Look();
    }
    ASSERT_GE(t.Heal(), 1);
    t.ExpectWhole();
  }
}

TEST(Mending, KeepsTheTimestampsOfASegmentWhoseIndexesAreRebuiltWhileItIsCorrupt) {
  // In the magic byte, and in the largest timestamp.
  for (size_t bit : {8 * EvenLog::kMagic, size_t{(8 * 42) + 3}}) {
    EvenLog t;
    t.Close();
    t.Flip(9, bit);
    t.Put(std::string(kFolder) + "/00000000000000000000.timeindex", "corrupt index");
    t.Open();
    ASSERT_FALSE(t.Read(9, 10));
    t.ExpectRepairedWithTimestamp(9, 9);
  }
}

TEST(Mending, AllowsForTheTimestampOfABatchThatRecoveryCannotRead) {
  EvenLog t;
  for (int64_t timestamp : {50, 20, 21}) t.AppendAt(timestamp);
  t.world.RunAll();
  t.Crash();
  t.intact = t.file();
  t.Flip(10, 800);
  t.world.wall_now = {60};
  t.Open();
  t.ExpectRepairedWithTimestamp(10, 50);
}

TEST(Mending, RestoresAFutureTimestampThatRecoveryCannotRead) {
  for (int64_t last : {21, 70}) {
    EvenLog t;
    for (int64_t timestamp : {int64_t{50}, int64_t{20}, last}) t.AppendAt(timestamp);
    t.world.RunAll();
    t.Crash();
    t.intact = t.file();
    t.Flip(10, 800);
    t.world.wall_now = {30};
    t.Open();
    t.Upkeep(0);
    t.ExpectRepairedWithTimestamp(10, 50);
  }
}

TEST(Mending, ACorruptHeaderNeverMakesATruncationDropOrMoveAnEarlierBatch) {
  constexpr int64_t kEnd = 7;
  for (size_t bit = 0; bit < 8 * records::kHeaderBytes; ++bit) {
    for (size_t corrupt : {0U, 2U, 4U, 5U, 6U, 7U}) {
      SCOPED_TRACE(testing::Message() << "bit " << bit << " of batch " << corrupt);
      EvenLog t(/*index_interval_bytes=*/200);
      t.Flip(corrupt, bit);
      ASSERT_TRUE(t.Truncate(kEnd));
      const int64_t end = t.log->end().value();
      ASSERT_LE(end, kEnd);
      ASSERT_GE(end, corrupt == 6 ? 6 : kEnd);
      ASSERT_EQ(t.file().size(), static_cast<size_t>(end) * EvenLog::kBatchBytes);
      ASSERT_GE(t.log->SuffixFrom(Offset(0)).first.largest.ms, end - 1);
      ASSERT_LE(t.log->SuffixFrom(Offset(0)).first.largest.ms, 9);
      const auto last = t.Read(end - 1, end);
      if (last) ASSERT_EQ(last->view(), t.Intact(static_cast<size_t>(end) - 1));
    }
  }
}

TEST(Mending, ACorruptMarkerLeavesTheTransactionsInDoubt) {
  constexpr size_t kAttributes = 22;
  for (const bool truncates : {false, true}) {
    LogFixture t({.index_interval_bytes = 1});
    t.Open();
    size_t marker_position = 0;
    for (int32_t i = 0; i < 4; ++i) {
      records::BatchBuilder builder;
      builder.Add({1}, std::nullopt, "value");
      builder.SetProducer(ProducerId(1), ProducerEpoch(0), i);
      builder.SetAttributes(records::kTransactionalBit);
      const Bytes batch = builder.Build();
      marker_position = batch.size();
      ASSERT_TRUE(t.log->AppendAsLeader(batch, LeaderEpoch(1), Origin::kCoordinator, {0}));
      ASSERT_TRUE(
          t.log->AppendAsLeader(records::BatchOf({{ProducerId(1), ProducerEpoch(0)}, i == 0}, {1}),
                                LeaderEpoch(1), Origin::kCoordinator, {0}));
    }
    t.world.RunAll();
    t.Close();
    (*t.world.Find(std::string(kFolder) +
                   "/00000000000000000000.log"))[marker_position + kAttributes] ^=
        records::kControlBit;
    if (!truncates) t.Put(std::string(kFolder) + "/00000000000000000008.snapshot", "corrupt");
    t.Open();
    if (truncates) ASSERT_TRUE(t.Truncate(6));
    EXPECT_EQ(t.log->transactions().StableEnd(Offset(6)), Offset(0)) << truncates;
    EXPECT_EQ(t.log->damages().size(), 1U) << truncates;
  }
}

// The producer's only batch is corrupt when a truncation rebuilds the producer state.
class MissedBatch : public LogFixture {
 public:
  explicit MissedBatch(int16_t attributes) : LogFixture({.index_interval_bytes = 1}) {
    Open();
    batch = BatchFrom(1, attributes);
    for (const Bytes& each : {batch, BatchFrom(2, 0), BatchFrom(3, 0), BatchFrom(4, 0)})
      EXPECT_TRUE(log->AppendAsLeader(each, LeaderEpoch(1), Origin::kCoordinator, {0}));
    world.RunAll();
    stored_ = Read(0, 1, 1).value();
    Close();
    Flip();
    Open();
    EXPECT_TRUE(Truncate(3));
    EXPECT_TRUE(Append(BatchOf("for a new snapshot")));
    world.RunAll();
  }
  void Flip() {
    (*world.Find(std::string(kFolder) + "/00000000000000000000.log"))[batch.size() - 2] ^= 1;
  }
  void Repair() {
    const auto damage = Diagnose();
    if (!damage.value()) return;
    ASSERT_TRUE(Mend(stored_));
  }

  Bytes batch;

 private:
  static Bytes BatchFrom(int64_t producer, int16_t attributes) {
    records::BatchBuilder builder;
    builder.Add({1}, std::nullopt, "value");
    builder.SetProducer(ProducerId(producer), ProducerEpoch(0), 0);
    builder.SetAttributes(attributes);
    return builder.Build();
  }

  Bytes stored_;
};

TEST(Mending, ARetryOfARepairedBatchIsNotStoredAgain) {
  MissedBatch t(0);
  t.Close();
  t.Open();
  EXPECT_EQ(t.log->transactions().StableEnd(Offset(3)), Offset(3));
  t.Repair();
  ASSERT_FALSE(t.Append(t.batch));
  t.Crash();
  t.Open();
  EXPECT_TRUE(t.Append(t.batch).value().duplicate);
}

TEST(Mending, AFileThatIsPutBackRestoresItsProducers) {
  MissedBatch t(0);
  t.Close();
  t.Flip();
  t.Open();
  t.Repair();
  t.Upkeep(3);
  t.Open();
  t.Repair();
  t.Upkeep(3);
  const auto retried = t.Append(t.batch);
  EXPECT_TRUE(retried && retried->duplicate);
}

TEST(Mending, TheFirstTransactionOfALogStaysOpenAfterItsRepair) {
  MissedBatch t(records::kTransactionalBit);
  t.Repair();
  EXPECT_EQ(t.log->transactions().StableEnd(Offset(3)), Offset(0));
  t.Upkeep(3);
  t.Open();
  EXPECT_NE(t.log->transactions().OpenOf(ProducerId(1)), nullptr);
}

TEST(Mending, NoticesAFileFromBeforeItsCompaction) {
  for (bool is_read : {false, true}) {
    EvenLog t;
    t.log->SetOptions({.roll = {.bytes = t.intact.size()}});
    t.AppendAt(10);
    t.world.RunAll();
    const std::string compacted = t.intact.substr(4 * EvenLog::kBatchBytes);
    t.Put(t.log->CleanedPath(Offset(0)), compacted);
    ASSERT_TRUE(t.Replace({Offset(0)}));
    t.Close();
    t.file() = t.intact;
    t.Open();
    if (is_read) {
      EXPECT_FALSE(t.Read(6, 11));
    } else {
      ASSERT_TRUE(t.Wait<Result<Scrubbed>>(
          [&](auto done) { t.log->Scrub(Offset(0), 1 << 20, std::move(done)); }));
    }
    ASSERT_TRUE(t.Wait<Result<std::optional<Damage>>>(
        [&](auto done) { t.log->Diagnose(std::move(done)); }));
    ASSERT_FALSE(t.Read(0, 11));
    ASSERT_TRUE(t.Wait<Result<void>>(
        [&](auto done) { t.log->Mend(Bytes::FromString(compacted), std::move(done)); }));
    EXPECT_EQ(t.Read(0, 11).value().view(), compacted);
    EXPECT_TRUE(t.log->damages().empty());
  }
}

TEST(Mending, ServesTheRestOnceACorruptRangeIsDeleted) {
  for (size_t at = 0; at < 600; at += 3) {
    SCOPED_TRACE(at);
    Pair t;
    (*t.File(0))[at] ^= 4;
    t.Look();
    const int64_t start = t.Diagnose().value().value().to.value();
    ASSERT_TRUE(t.DeleteBefore(start));
    t.Close();
    t.Open();
    if (!t.Read(start, start + 1)) ASSERT_EQ(t.Diagnose().value(), std::nullopt);
    const auto read = t.Read(start, start + 1);
    ASSERT_TRUE(read) << read.error();
    EXPECT_EQ(read->view(), t.whole.Read(start, start + 1)->view());
  }
}

TEST(Mending, RemembersDamageAcrossACrash) {
  Pair t;
  (*t.File(0))[200] ^= 1;
  t.Look();
  const Damage found = t.Diagnose().value().value();
  t.Close();
  t.Open();
  ASSERT_EQ(t.log->damages().size(), 1U);
  (*t.File(t.Bases()[1]))[200] ^= 1;
  t.Look();
  ASSERT_TRUE(t.Diagnose());
  t.Crash();
  t.Open();
  ASSERT_EQ(t.log->damages().size(), 2U);
  EXPECT_EQ(t.log->damages()[0].from, found.from);
}

TEST(Mending, TakesNoMoreThanWhatIsDamaged) {
  Pair t;
  const int64_t base = t.Bases()[1];
  (*t.File(base))[200] ^= 1;
  t.Look();
  auto damage = t.Diagnose();
  ASSERT_TRUE(damage && *damage);
  auto lost = t.whole.Read((*damage)->from.value(), (*damage)->to.value());
  EXPECT_EQ((*damage)->bytes, lost->size());
  EXPECT_LT(lost->size(), 300u);
  // What lies behind it in the same file is served before it is mended.
  EXPECT_TRUE(t.Read((*damage)->to.value(), kBatches));
  auto refused = t.Read((*damage)->from.value(), kBatches);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().kind, Error::Kind::kCorrupt);
  EXPECT_NE(refused.error().message.find(".log is damaged at position"), std::string::npos);
  EXPECT_EQ(t.log->damages().size(), 1u) << "what is known is not found again";
}

TEST(Mending, SeveralPlacesAndFilesThatAreCutShort) {
  Pair t;
  const auto bases = t.Bases();
  (*t.File(bases[0]))[70] ^= 4;
  (*t.File(bases[0]))[t.File(bases[0])->size() - 1] ^= 4;
  t.File(bases[2])->resize(150);
  t.File(bases[3])->clear();
  t.Close();
  t.world.Remove(std::string(kFolder) + "/00000000000000000048.log", [](Result<void>) {});
  t.Open();
  t.Look();
  EXPECT_GE(t.Heal(100), 5);
  t.ExpectWhole();
  t.Crash();
  t.Open();
  // The last word of it may be lost, and is not missed.
  EXPECT_EQ(t.Heal(), 0);
  t.ExpectWhole();
}

// Each replica compacts by itself: two logs of which each lacks other records.
class CompactedPair : public Pair {
 public:
  CompactedPair() : Pair(CompactedOptions()) {
    Compact(*this, 2);
    Compact(whole, 3);
  }
  static LogOptions CompactedOptions() {
    LogOptions options = Options();
    options.compacted = true;
    return options;
  }
  // Of the second segment, every so many batches are left, and the last.
  static void Compact(LogFixture& of, size_t every) {
    const ClosedSegment closed = of.log->ClosedSegments()[1];
    records::BatchRun run(*of.Read(closed.base.value(), closed.end.value()));
    std::string left;
    size_t count = 0;
    for (auto batch = run.Next(); batch && *batch; batch = run.Next()) {
      const bool is_last = (*batch)->header.end_offset() == closed.end;
      if (count++ % every == 0 || is_last) left += (*batch)->bytes.view();
    }
    of.Put(of.log->CleanedPath(closed.base), left);
    auto replaced = of.Replace({closed.base});
    ASSERT_TRUE(replaced) << replaced.error();
  }
  // Of the second segment, what the checksums cover: where records are missing, a flipped offset
  // may be right.
  std::vector<size_t> Covered() {
    std::vector<size_t> covered;
    size_t at = 0;
    records::BatchRun run(Bytes::FromString(*File(Bases()[1])));
    for (auto batch = run.Next(); batch && *batch; batch = run.Next()) {
      const size_t end = at + (*batch)->bytes.size();
      for (at += records::kStampedBytes; at < end; ++at) covered.push_back(at);
    }
    return covered;
  }
  void Flip(size_t at) {
    char& byte = (*File(Bases()[1]))[at];
    byte = static_cast<char>(byte ^ (1 << at % 8));
  }
  using Found = std::vector<std::pair<int64_t, std::string>>;
  static Found Between(const Found& records, Offset from, Offset to) {
    Found between;
    for (const auto& record : records) {
      if (record.first >= from.value() && record.first < to.value()) between.push_back(record);
    }
    return between;
  }
};

TEST(Mending, ACompactedLogTakesWhatAnotherHasLeftOfWhatIsLost) {
  const std::vector<size_t> covered = CompactedPair().Covered();
  for (size_t i = 0; i < covered.size(); i += 9) {
    for (size_t piece : {size_t{1}, size_t{1} << 20}) {
      SCOPED_TRACE(covered[i]);
      CompactedPair t;
      const auto before = t.Records();
      t.Flip(covered[i]);
      // And another place in the same file.
      t.Flip(covered[(i + covered.size() / 2) % covered.size()]);
      t.Look();
      std::vector<Damage> lost;
      int pieces = 0;
      while (auto damage = *t.Diagnose()) {
        if (lost.empty() || lost.back().to != damage->to) lost.push_back(*damage);
        ASSERT_LE(++pieces, 50);
        auto from = t.whole.Read(damage->from.value(), damage->to.value(), piece);
        ASSERT_TRUE(from) << from.error();
        auto mended = t.Mend(*from);
        ASSERT_TRUE(mended) << mended.error();
      }
      ASSERT_FALSE(lost.empty());
      const auto after = t.Records();
      Offset next;
      for (const Damage& damage : lost) {
        EXPECT_EQ(t.Between(after, next, damage.from), t.Between(before, next, damage.from));
        EXPECT_EQ(t.Between(after, damage.from, damage.to),
                  t.Between(t.whole.Records(), damage.from, damage.to));
        next = damage.to;
      }
      EXPECT_EQ(t.Between(after, next, Offset::Max()), t.Between(before, next, Offset::Max()));
      t.Crash();
      t.Open();
      EXPECT_EQ(t.Records(), after);
      EXPECT_TRUE(t.log->damages().empty());
      if (testing::Test::HasFailure()) return;
    }
  }
}

TEST(Mending, RewritesASegmentWithALargeRange) {
  constexpr int kLarge = 24;
  const LogOptions options{.roll = {.bytes = 21 << 20}, .compacted = true};
  Pair t(options);
  for (LogFixture* log : {static_cast<LogFixture*>(&t), &t.whole}) {
    for (int i = 0; i < kLarge; ++i) {
      ASSERT_TRUE(log->Append(BatchOf(std::string(1'000'000, 'L')), 3));
    }
    log->world.RunAll();
  }
  t.File(0)->resize(1000);
  t.Look();
  ASSERT_GT(t.Heal(), 16);
  EXPECT_TRUE(t.log->damages().empty());
  EXPECT_TRUE(*t.File(0) == *t.Twin(0));
}

TEST(Mending, LeavesNoFileOfARewriteThatIsNoLongerNeeded) {
  const auto has_file = [](const MemoryWorld& world) {
    return std::ranges::any_of(world.Paths(), [](auto& path) { return path.ends_with(".mended"); });
  };
  LogOptions options = Pair::Options();
  options.compacted = true;
  Pair t(options);
  t.File(0)->clear();
  t.Look();
  ASSERT_TRUE(t.Diagnose());
  ASSERT_TRUE(t.Mend(*t.whole.Read(0, 1)));
  ASSERT_TRUE(has_file(t.world));
  ASSERT_TRUE(t.DeleteBefore(t.Bases()[1]));
  EXPECT_EQ(t.Heal(), 0);
  EXPECT_FALSE(has_file(t.world));
}

TEST(Mending, OfACompactedLogGoesOnAfterACrashAtAnyStep) {
  int mended = 0;
  for (int steps = 0; steps < 90; ++steps) {
    SCOPED_TRACE(steps);
    CompactedPair t;
    const auto before = t.Records();
    t.Flip(t.Covered()[100]);
    t.Look();
    auto damage = t.Diagnose();
    ASSERT_TRUE(damage && *damage);
    auto right = t.whole.Read((*damage)->from.value(), (*damage)->to.value());
    // Nothing comes behind it.
    t.log->Mend(*right, [&](const Result<void>&) { t.log->Mend({}, [](const Result<void>&) {}); });
    for (int i = 0; i < steps; ++i) t.world.RunOne();
    t.Crash();
    t.Open();
    t.Look();
    ASSERT_GE(t.Heal(), 0);
    EXPECT_TRUE(t.log->damages().empty());
    EXPECT_EQ(t.log->end(), t.whole.log->end());
    // What is flipped here is as it was after a crash, if it is still there.
    const auto now = t.Between(t.Records(), (*damage)->from, (*damage)->to);
    const bool is_mended = now == t.Between(t.whole.Records(), (*damage)->from, (*damage)->to);
    EXPECT_TRUE(is_mended || now == t.Between(before, (*damage)->from, (*damage)->to));
    mended += is_mended ? 1 : 0;
  }
  EXPECT_GT(mended, 10);
  EXPECT_LT(mended, 85) << "it was not done in so many steps";
}

// As soon as the recovery point is past it.
TEST(Mending, ACompactedSegmentThatIsCutShortIsRepaired) {
  LogOptions options = Pair::Options();
  options.compacted = true;
  for (const bool has_earlier_damage : {false, true}) {
    for (const size_t size : {300, 500, 700}) {
      SCOPED_TRACE(testing::Message() << size << " " << has_earlier_damage);
      Pair t(options);
      std::string* file = t.File(t.Bases()[1]);
      file->resize(size);
      if (has_earlier_damage) (*file)[70] ^= 4;
      t.Look();
      ASSERT_TRUE(t.Diagnose());
      EXPECT_LE(t.log->damages().size(), has_earlier_damage ? 2U : 1U);
      ASSERT_GE(t.Heal(1), 1);
      t.ExpectWhole();
    }
  }
}

TEST(Mending, WhatIsStillWrittenIsScrubbedToo) {
  LogOptions options = Pair::Options();
  options.roll.bytes = 1 << 20;
  options.recovery_bytes = 1000;
  Pair t(options);
  ASSERT_TRUE(t.Bases().empty());
  (*t.File(0))[500] ^= 1;
  t.Look();
  ASSERT_EQ(t.log->damages().size(), 1u);
  ASSERT_TRUE(t.Append(BatchOf("more"), 9));
  ASSERT_TRUE(t.whole.Append(BatchOf("more"), 9));
  t.world.RunAll();
  t.whole.world.RunAll();
  EXPECT_EQ(t.Heal(), 1);
  EXPECT_EQ(*t.File(0), *t.Twin(0));
  t.ExpectWhole();
}

TEST(Mending, RefusesWhatDoesNotFit) {
  Pair t;
  const int64_t base = t.Bases()[1];
  (*t.File(base))[200] ^= 1;
  t.Look();
  auto damage = t.Diagnose();
  ASSERT_TRUE(damage && *damage);
  const int64_t from = (*damage)->from.value();
  const int64_t to = (*damage)->to.value();
  const std::string right = t.whole.Read(from, to)->ToString();
  std::string flipped = right;
  flipped[70] ^= 1;
  std::string of_another_epoch = right;
  of_another_epoch[15] ^= 1;
  for (const std::string& wrong :
       {std::string(), flipped, of_another_epoch, right.substr(1), right + right,
        t.whole.Read(0, from)->ToString(), t.whole.Read(to, kBatches)->ToString(),
        BatchOf("another").ToString()}) {
    auto mended = t.Mend(Bytes::FromString(wrong));
    ASSERT_FALSE(mended);
    EXPECT_EQ(mended.error().kind, Error::Kind::kInvalid);
  }
  EXPECT_TRUE(t.events.failed.empty());
  EXPECT_TRUE(t.Mend(Bytes::FromString(right)));
  t.ExpectWhole();
}

// A crash at any step leaves what can be mended.
TEST(Mending, GoesOnAfterACrashAtAnyStep) {
  for (int steps = 0; steps < 60; ++steps) {
    SCOPED_TRACE(steps);
    Pair t;
    const int64_t base = t.Bases()[1];
    (*t.File(base))[200] ^= 1;
    t.Look();
    auto damage = t.Diagnose();
    ASSERT_TRUE(damage && *damage);
    auto right = t.whole.Read((*damage)->from.value(), (*damage)->to.value());
    t.log->Mend(*right, [](const Result<void>&) {});
    for (int i = 0; i < steps; ++i) t.world.RunOne();
    t.Crash();
    t.Open();
    t.Look();
    ASSERT_GE(t.Heal(), 0);
    t.ExpectWhole();
  }
}

// What was not yet below the recovery point is scanned after a crash: a batch that is not whole,
// with whole ones behind it, is no torn tail.
TEST(Mending, RotAboveTheRecoveryPointIsNoTornTail) {
  LogOptions options = Pair::Options();
  options.roll.bytes = 1 << 20;
  const size_t size = Pair(options).File(0)->size();
  int cut = 0;
  for (size_t at = 0; at < size; at += 7) {
    SCOPED_TRACE(at);
    Pair t(options);
    t.Crash();
    (*t.File(0))[at] = static_cast<char>((*t.File(0))[at] ^ (1 << at % 8));
    t.Open();
    // Of the last batch, and where only offset or epoch are other ones, it cannot be told.
    const bool has_end = t.log->end() == t.whole.log->end();
    if (!has_end) {
      EXPECT_TRUE(t.log->damages().empty());
      ++cut;
      continue;
    }
    t.Look();
    ASSERT_GE(t.Heal(), 0);
    EXPECT_EQ(t.Values(), t.whole.Values());
    EXPECT_EQ(t.log->epochs(), t.whole.log->epochs());
    EXPECT_EQ(*t.File(0), *t.Twin(0));
    if (testing::Test::HasFailure()) return;
  }
  EXPECT_LT(cut, static_cast<int>(size / 7 / 4));
}

// So do markers, LZ4 and gzip frames, and many Avro values.
TEST(Mending, ACorruptBatchThatEndsWithZerosIsNoTornTail) {
  for (const size_t zeros : {1, 6, 400}) {
    LogFixture t;
    t.Open();
    ASSERT_TRUE(t.Append(BatchOf("value" + std::string(zeros, '\0'))));
    ASSERT_TRUE(t.Append(BatchOf("acknowledged")));
    t.world.RunAll();
    t.Crash();
    (*t.world.Find(std::string(kFolder) + "/00000000000000000000.log"))[70] ^= 1;
    t.Open();
    EXPECT_EQ(t.log->end(), Offset(2)) << zeros;
    EXPECT_EQ(t.log->damages().size(), 1U) << zeros;
  }
}

TEST(Mending, WhatNeverReachedTheDiskIsATornTail) {
  LogOptions options = Pair::Options();
  options.roll.bytes = 1 << 20;
  Pair t(options);
  const size_t first = t.Read(0, 1)->size();
  const size_t two = t.Read(0, 3)->size();
  t.Crash();
  std::fill(t.File(0)->begin() + static_cast<ptrdiff_t>(first),
            t.File(0)->begin() + static_cast<ptrdiff_t>(two), '\0');
  t.Open();
  EXPECT_EQ(t.log->end(), Offset(1));
  EXPECT_TRUE(t.log->damages().empty());
  EXPECT_EQ(t.Values().size(), 1u);
}

// A direct write reaches the disk before the partial page in front of it.
TEST(Mending, ABatchThatLacksOnlyTheRestOfItsFirstSectorIsATornTail) {
  constexpr size_t kSectorBytes = 512;
  for (size_t lost = 8; lost < records::kHeaderBytes; ++lost) {
    LogFixture t;
    t.Open();
    const size_t overhead = BatchOf(std::string(300, 'a')).size() - 300;
    ASSERT_TRUE(t.Append(BatchOf(std::string(kSectorBytes - lost - overhead, 'a'))));
    for (const char* value : {"b", "c"}) ASSERT_TRUE(t.Append(BatchOf(value)));
    t.world.RunAll();
    t.Crash();
    t.world.Find(std::string(kFolder) + "/00000000000000000000.log")
        ->replace(kSectorBytes - lost, lost, lost, '\0');
    t.Open();
    EXPECT_EQ(t.log->end(), Offset(1)) << lost;
    EXPECT_TRUE(t.log->damages().empty()) << lost;
  }
}

TEST(Mending, WhatIsCutOrDeletedMeanwhileNeedsNone) {
  Pair t;
  const auto bases = t.Bases();
  (*t.File(bases[0]))[70] ^= 4;
  (*t.File(bases[3]))[70] ^= 4;
  t.Look();
  ASSERT_EQ(t.log->damages().size(), 2u);
  ASSERT_TRUE(t.Diagnose());
  ASSERT_TRUE(t.DeleteBefore(bases[1]));
  ASSERT_TRUE(t.Truncate(bases[3]));
  auto damage = t.Diagnose();
  ASSERT_TRUE(damage);
  EXPECT_FALSE(*damage);
}

}  // namespace
}  // namespace weir::log
