// SPDX-License-Identifier: Apache-2.0
// Synced batches can be cut as a torn tail although the journal has later ones. The range between
// is repaired from another replica.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "common/records/marker.h"
#include "storage/log/checkpoint.h"
#include "storage/log/log_fixture.h"
#include "storage/log/tail_index.h"

namespace weir::log {
namespace {

constexpr int64_t kLostFrom = 1;
constexpr int64_t kLostTo = 4;
constexpr int64_t kEnd = 6;

std::string PathOf(std::string_view name) { return std::string(kFolder) + "/" + std::string(name); }

// Three batches bypass the journal, and a sector of the first turns into zeros, by default the one
// with its header. They belong to a transaction that the journal aborts, and the second begins a
// leader epoch.
class HoledLog : public LogFixture {
 public:
  explicit HoledLog(bool compacted = false, uint64_t seed = 1, size_t zeros_at = 0)
      : LogFixture({.compacted = compacted}, seed, Flush::kJournal) {
    journal_options.backlog_bytes_max = 2000;
    Open();
    Write(BatchOf("first"), 1);
    Close();
    Open();
    for (int32_t i = 0; i < kLostTo - kLostFrom; ++i) Write(Large(i), i == 0 ? 1 : 2);
    Write(records::BatchOf({{ProducerId(1), ProducerEpoch(0)}, false}, {1}), 3);
    Write(BatchOf("last"), 3);
    epochs = log->epochs();
    // The process is killed, and the page cache stays.
    log.reset();
    journal.reset();
    const std::string path = PathOf(RecordsName(Offset(0)));
    Put(path, std::string(*world.Find(path)).replace(stored[0].size() + zeros_at, 512, 512, '\0'));
  }
  // Sends one batch at a time, until the log is intact or rejects one.
  void Repair() {
    for (int round = 0; round < 10; ++round) {
      const auto damage = Diagnose();
      ASSERT_TRUE(damage) << damage.error();
      const Damage range = damage->value_or(Damage());
      if (range.from == range.to) return;
      const auto mended = Mend(stored.at(static_cast<size_t>(range.from.value())));
      ASSERT_TRUE(mended) << mended.error();
    }
  }
  // The log rebuilds its producer state when it is opened again.
  void ExpectIntact() {
    Upkeep(0);
    Open();
    EXPECT_TRUE(log->damages().empty());
    ASSERT_EQ(log->end(), Offset(kEnd));
    for (int64_t offset = 0; offset < kEnd; ++offset) {
      EXPECT_EQ(Read(offset, offset + 1).value_or(Bytes()).view(),
                stored.at(static_cast<size_t>(offset)).view());
    }
    EXPECT_EQ(log->epochs(), epochs);
    EXPECT_EQ(log->transactions().StableEnd(Offset(kEnd)), Offset(kEnd));
    const auto aborted = Wait<Result<std::vector<AbortedTransaction>>>(
        [&](auto done) { log->FindAborted(Offset(0), Offset(kEnd), std::move(done)); });
    ASSERT_TRUE(aborted) << aborted.error();
    ASSERT_EQ(aborted->size(), 1U);
    EXPECT_EQ(aborted->front().first, Offset(kLostFrom));
  }

  std::vector<Bytes> stored;
  LeaderEpochs epochs;

 private:
  static Bytes Large(int32_t sequence) {
    records::BatchBuilder builder;
    builder.Add({1}, std::nullopt, std::string(2000, 'L'));
    builder.SetProducer(ProducerId(1), ProducerEpoch(0), sequence);
    builder.SetAttributes(records::kTransactionalBit);
    return builder.Build();
  }
  void Write(const Bytes& batch, int epoch) {
    const auto appended = log->AppendAsLeader(batch, LeaderEpoch(epoch), Origin::kCoordinator, {0});
    ASSERT_TRUE(appended) << appended.error();
    stored.push_back(Join(appended->stamped));
    world.RunAll();
  }
};

TEST(LostRange, IsRepaired) {
  for (const bool compacted : {false, true}) {
    HoledLog t(compacted);
    t.Open();
    ASSERT_EQ(t.log->damages().size(), 1U);
    EXPECT_EQ(t.log->damages()[0].from, Offset(kLostFrom));
    EXPECT_EQ(t.log->damages()[0].to, Offset(kLostTo));
    EXPECT_FALSE(t.Read(kLostFrom, kEnd));
    EXPECT_TRUE(t.Read(kLostTo, kEnd));
    t.Repair();
    t.ExpectIntact();
  }
}

TEST(LostRange, KeepsItsLeaderEpochsUntilItIsRepaired) {
  HoledLog t;
  t.Open();
  EXPECT_EQ(t.log->epochs(), t.epochs);
  t.Crash();
  t.Open();
  EXPECT_EQ(t.log->epochs(), t.epochs);
}

TEST(LostRange, IsRepairedAfterACrashAtAnyStepOfTheOpening) {
  bool has_opened = false;
  for (uint64_t steps = 0; !has_opened && !HasFailure(); ++steps) {
    SCOPED_TRACE(steps);
    HoledLog t(/*compacted=*/false, steps);
    t.StartOpening([&](const auto&) { has_opened = true; });
    for (uint64_t i = 0; i < steps; ++i) t.world.RunOne();
    t.Crash();
    t.Open();
    t.Repair();
    t.ExpectIntact();
  }
}

TEST(LostRange, IsOnlyTheBatchWithTheZerosIfItsHeaderIsIntact) {
  bool has_opened = false;
  for (uint64_t steps = 0; !has_opened && !HasFailure(); ++steps) {
    SCOPED_TRACE(steps);
    HoledLog t(/*compacted=*/steps % 2 == 0, steps, /*zeros_at=*/512);
    t.StartOpening([&](const auto&) { has_opened = true; });
    for (uint64_t i = 0; i < steps; ++i) t.world.RunOne();
    for (int crashes = 0; crashes < 2; ++crashes) {
      t.Crash();
      t.Open();
    }
    const auto damage = t.Diagnose();
    ASSERT_TRUE(damage) << damage.error();
    EXPECT_EQ(damage->value_or(Damage()).to, Offset(kLostFrom + 1));
    EXPECT_TRUE(t.Read(kLostFrom + 1, kEnd));
    t.Repair();
    t.ExpectIntact();
  }
}

TEST(LostRange, EndsWithZerosThatFollowACorruptLength) {
  HoledLog t(/*compacted=*/false, 1, /*zeros_at=*/2600);
  t.world.Find(PathOf(RecordsName(Offset(0))))->at(t.stored[0].size() + 11) ^= 8;
  t.Open();
  ASSERT_EQ(t.log->damages().size(), 1U);
  EXPECT_EQ(t.log->damages()[0].to, Offset(kLostFrom + 2));
  EXPECT_TRUE(t.Read(kLostFrom + 2, kEnd));
}

TEST(LostRange, IsRepairedAfterACrashAtAnyStepOfTheRepair) {
  bool has_repaired = false;
  for (uint64_t steps = 0; !has_repaired && !HasFailure(); ++steps) {
    SCOPED_TRACE(steps);
    HoledLog t(/*compacted=*/false, steps);
    // The log then learns the range's leader epochs only from the repair.
    t.Put(PathOf(kTailIndexName.ToString()), "corrupt");
    t.Open();
    ASSERT_TRUE(t.Diagnose());
    const Pieces lost(t.stored.begin() + kLostFrom, t.stored.begin() + kLostTo);
    t.log->Mend(Join(lost), [&](const Result<void>&) { has_repaired = true; });
    for (uint64_t i = 0; i < steps; ++i) t.world.RunOne();
    t.Crash();
    t.Open();
    t.Repair();
    t.ExpectIntact();
  }
}

TEST(LostRange, IsNotKeptByATruncationWithinIt) {
  HoledLog t;
  t.Open();
  ASSERT_TRUE(t.Truncate(kLostTo - 1));
  EXPECT_EQ(t.log->end(), Offset(kLostFrom));
  EXPECT_TRUE(t.log->damages().empty());
}

TEST(LostRange, IsRepairedAfterATruncationAtItsEnd) {
  HoledLog t;
  t.Open();
  ASSERT_TRUE(t.Truncate(kLostTo));
  const Pieces later(t.stored.begin() + kLostTo, t.stored.end());
  ASSERT_TRUE(t.log->AppendAsFollower(Join(later), LeaderEpoch(3)));
  t.Repair();
  t.ExpectIntact();
}

TEST(LostRange, IsRepairedIfAnEarlierVersionHasLeftItWithoutAFile) {
  HoledLog t;
  t.Open();
  t.Close();
  Checkpoint checkpoint =
      Checkpoint::Decode(*t.world.Find(PathOf(kCheckpointName))).value_or(Checkpoint());
  ASSERT_EQ(std::erase_if(checkpoint.files,
                          [](const auto& file) { return file.fold.base == Offset(kLostFrom); }),
            1U);
  t.world.Remove(PathOf(RecordsName(Offset(kLostFrom))), [](const Result<void>&) {});
  t.Put(PathOf(kCheckpointName), checkpoint.Encode());
  t.Open();
  t.Repair();
  t.ExpectIntact();
}

}  // namespace
}  // namespace weir::log
