// SPDX-License-Identifier: Apache-2.0
// A log over a journal, case by case.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

using Values = std::vector<std::string>;

class JournaledTest : public testing::Test {
 protected:
  void Open(bool flush = true) {
    t_.options.flush = flush;
    t_.Open();
  }
  void Append(const std::string& value) {
    auto appended = t_.Append(BatchOf(value));
    ASSERT_TRUE(appended) << appended.error();
    t_.world.RunAll();
  }
  void Append(std::initializer_list<const char*> values) {
    for (const char* value : values) Append(std::string(value));
  }
  // What the files have is gone, as far as it was not synced.
  void LoseFiles() {
    t_.Crash();
    if (std::string* segment = Segment()) segment->clear();
  }
  std::string* Segment() {
    return t_.world.Find(std::string(kFolder) + "/00000000000000000000.log");
  }

  LogFixture t_{{}, 1, Flush::kJournal};
};

TEST_F(JournaledTest, IsDurableByTheJournalAlone) {
  Open();
  Append({"a"});
  const int syncs = t_.world.syncs;
  Append({"b"});
  EXPECT_EQ(t_.world.syncs, syncs + 1) << "more than the journal was synced";
  EXPECT_EQ(t_.log->durable(), Offset(2));
  EXPECT_EQ(t_.events.written, (std::vector<int64_t>{1, 2}));
  EXPECT_EQ(t_.events.durable, (std::vector<int64_t>{1, 2}));
}

TEST_F(JournaledTest, BringsBackWhatItsFileLost) {
  Open();
  Append({"a", "b", "c"});
  LoseFiles();
  t_.events = {};
  Open();
  EXPECT_EQ(t_.Values(), (Values{"a", "b", "c"}));
  EXPECT_EQ(t_.log->durable(), Offset(3));
  EXPECT_TRUE(t_.events.durable.empty()) << "told before anybody had the log";
  Append({"d"});
  t_.Crash();
  Open();
  EXPECT_EQ(t_.Values(), (Values{"a", "b", "c", "d"}));
}

TEST_F(JournaledTest, BringsBackWhatIsTornInTheMiddle) {
  Open();
  Append({"a", "b", "c"});
  std::string whole = *Segment();
  t_.Crash();
  if (std::string* segment = Segment()) {
    *segment = whole;
    (*segment)[whole.size() / 2] ^= 1;
  }
  Open();
  EXPECT_EQ(t_.Values(), (Values{"a", "b", "c"}));
  EXPECT_TRUE(t_.log->damages().empty());
}

TEST_F(JournaledTest, KnowsTheProducersOfWhatCameBack) {
  Open();
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(t_.Append(BatchFrom(7, 0, i)));
  t_.world.RunAll();
  LoseFiles();
  Open();
  auto again = t_.Append(BatchFrom(7, 0, 2));
  ASSERT_TRUE(again);
  EXPECT_TRUE(again->duplicate);
  EXPECT_EQ(again->first, Offset(2));
  EXPECT_TRUE(t_.Append(BatchFrom(7, 0, 3)));
}

TEST_F(JournaledTest, BringsNothingBackThatWasCut) {
  Open();
  Append({"a", "b", "c"});
  ASSERT_TRUE(t_.Truncate(1));
  t_.Crash();
  Open();
  EXPECT_EQ(t_.Values(), Values{"a"});
  Append({"new"});
  t_.Crash();
  Open();
  EXPECT_EQ(t_.Values(), (Values{"a", "new"}));
}

TEST_F(JournaledTest, BringsNothingBackThatARestartEmptied) {
  Open();
  Append({"a", "b", "c"});
  ASSERT_TRUE(t_.Wait<Result<void>>([&](auto done) { t_.log->Restart(Offset(2), done); }));
  t_.Crash();
  Open();
  EXPECT_EQ(t_.log->start(), Offset(2));
  EXPECT_EQ(t_.log->end(), Offset(2));
  Append({"new"});
  t_.Crash();
  Open();
  EXPECT_EQ(t_.Values(), Values{"new"});
}

TEST_F(JournaledTest, BringsNothingBackThatWasDeleted) {
  Open();
  Append({"a", "b", "c", "d"});
  ASSERT_TRUE(t_.DeleteBefore(2));
  LoseFiles();
  Open();
  EXPECT_EQ(t_.log->start(), Offset(2));
  EXPECT_EQ(t_.Values(), (Values{"c", "d"}));
}

TEST_F(JournaledTest, BringsBackABatchThatTheStartDivides) {
  Open();
  ASSERT_TRUE(t_.Append(BatchOf("a", 5)));
  t_.world.RunAll();
  ASSERT_TRUE(t_.DeleteBefore(3));
  LoseFiles();
  Open();
  EXPECT_EQ(t_.log->start(), Offset(3));
  EXPECT_EQ(t_.Values(), (Values{"a", "a"}));
}

TEST_F(JournaledTest, LeavesNothingInTheJournalWhenItIsClosed) {
  Open();
  Append({"a"});
  t_.Close();
  t_.journal->Close([](Result<void> closed) { ASSERT_TRUE(closed) << closed.error(); });
  t_.world.RunAll();
  t_.Crash();
  Open();
  EXPECT_TRUE(t_.journal->Unclaimed().empty());
  EXPECT_EQ(t_.Values(), Values{"a"});
}

TEST_F(JournaledTest, IsNotUndoneByTheJournalWithoutFlush) {
  Open();
  Append({"a", "b", "c"});
  t_.Crash();
  Open(false);
  EXPECT_EQ(t_.Values(), (Values{"a", "b", "c"})) << "what was durable is";
  ASSERT_TRUE(t_.Truncate(1));
  Append({"x"});
  t_.Close();
  t_.Crash();
  Open(false);
  EXPECT_EQ(t_.Values(), (Values{"a", "x"}));
  t_.Close();
  Open(true);
  Append({"y"});
  t_.Crash();
  Open(true);
  EXPECT_EQ(t_.Values(), (Values{"a", "x", "y"}));
}

TEST_F(JournaledTest, SyncsItsFileWhereABatchIsTooLarge) {
  Open();
  Append({"a"});
  const std::string large(30'000, 'L');
  Append(large);
  EXPECT_EQ(t_.log->durable(), Offset(2));
  Append({"b"});
  EXPECT_EQ(t_.log->durable(), Offset(3));
  t_.Crash();
  Open();
  EXPECT_EQ(t_.Values(), (Values{"a", large, "b"}));
}

class JournalBypassTest : public JournaledTest {
 protected:
  void SetUp() override {
    t_.journal_options.backlog_bytes_max = 1000;
    Open();
    Append({"a"});
  }
  bool IsInJournal(const std::string& value) { return t_.world.Find("journal")->contains(value); }

  const std::string large_ = std::string(1000, 'L');
};

TEST_F(JournalBypassTest, WritesALargeBatchOnce) {
  Append(large_);
  EXPECT_EQ(t_.log->durable(), Offset(2));
  EXPECT_FALSE(IsInJournal(large_));
  t_.Crash();
  Open();
  EXPECT_EQ(t_.Values(), (Values{"a", large_}));
}

TEST_F(JournalBypassTest, WritesABacklogOfSmallBatchesOnce) {
  for (char letter = 'A'; letter <= 'Z'; ++letter) {
    ASSERT_TRUE(t_.Append(BatchOf(std::string(200, letter))));
  }
  t_.world.RunAll();
  EXPECT_EQ(t_.log->durable(), Offset(27));
  EXPECT_TRUE(IsInJournal(std::string(200, 'C')));
  EXPECT_FALSE(IsInJournal(std::string(200, 'D')));
  EXPECT_FALSE(IsInJournal(std::string(200, 'Z')));
}

TEST_F(JournalBypassTest, ReturnsToTheJournalUnderASteadyTrickle) {
  ASSERT_TRUE(t_.Append(BatchOf(large_)));
  // Something is appended during every sync.
  for (int i = 0; i < 100; ++i) {
    ASSERT_TRUE(t_.Append(BatchOf("trickle " + std::to_string(i))));
    t_.world.RunOne();
  }
  t_.world.RunAll();
  EXPECT_EQ(t_.log->durable(), Offset(102));
  EXPECT_TRUE(IsInJournal("trickle 99"));
}

TEST_F(JournalBypassTest, KeepsWhatFollowsACorruptBatchThatTheJournalLacks) {
  Append(large_);
  Append(large_);
  // The journal's next frame has their identifiers.
  Append({"b"});
  t_.Crash();
  (*Segment())[BatchOf("a").size() + 500] ^= 1;
  Open();
  EXPECT_EQ(t_.log->end(), Offset(4));
  ASSERT_EQ(t_.log->damages().size(), 1u);
  EXPECT_EQ(t_.log->damages()[0].from, Offset(1));
  EXPECT_EQ(t_.log->damages()[0].to, Offset(2));
  EXPECT_TRUE(t_.Read(2, 4));
}

TEST_F(JournalBypassTest, DoubtsItsEndAtACorruptBatchThatNoFrameIdentifiesYet) {
  Append(large_);
  Append(large_);
  t_.Crash();
  (*Segment())[BatchOf("a").size() + 500] ^= 1;
  Open();
  EXPECT_EQ(t_.Values(), Values{"a"});
  EXPECT_TRUE(t_.log->is_end_unverified());
}

TEST_F(JournalBypassTest, SavesTheEpochsOfACorruptSegmentBeforeItSkipsLostRecords) {
  t_.Close();
  Open();
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(t_.Append(BatchOf(large_), 2));
  t_.world.RunAll();
  ASSERT_TRUE(t_.Append(BatchOf("journaled"), 2));
  t_.world.RunAll();
  t_.Crash();
  (*Segment())[BatchOf("a").size() + 500] ^= 1;
  Segment()->resize(BatchOf("a").size() + 2 * BatchOf(large_).size());
  Open();
  ASSERT_EQ(t_.log->end(), Offset(5));
  t_.Crash();
  Open();
  EXPECT_EQ(t_.log->epochs().EpochAt(Offset(2)), LeaderEpoch(2));
  EXPECT_TRUE(t_.Read(2, 3));
}

TEST_F(JournaledTest, SaysWhatWasSyncedAndIsGone) {
  Open();
  Append({"a"});
  t_.Close();
  Open();
  Append({"b", "c"});
  t_.Crash();
  for (const std::string& path : t_.world.Paths()) {
    if (path.starts_with(std::string(kFolder) + "/")) t_.world.Remove(path, [](Result<void>) {});
  }
  t_.world.RunAll();
  Open();
  ASSERT_EQ(t_.log->damages().size(), 1u);
  EXPECT_EQ(t_.log->damages()[0].from, Offset(0));
  EXPECT_EQ(t_.log->damages()[0].to, Offset(1));
  EXPECT_EQ(t_.log->end(), Offset(3));
  EXPECT_FALSE(t_.Read(0, 3));
  EXPECT_TRUE(t_.Read(1, 3));
  t_.Close();
  Open();
  EXPECT_EQ(t_.log->damages().size(), 1u) << "and remembers it";
  ASSERT_TRUE(t_.Truncate(0));
  EXPECT_TRUE(t_.log->damages().empty());
  Append({"again"});
  t_.Crash();
  Open();
  EXPECT_EQ(t_.Values(), Values{"again"});
}

TEST_F(JournaledTest, FailsOnceWithTheJournal) {
  Open();
  Append({"a"});
  t_.world.FailFrom("sync", "journal", {Error::Kind::kIo, "broken"});
  Append({"b"});
  ASSERT_EQ(t_.events.failed.size(), 1u);
  EXPECT_EQ(t_.log->durable(), Offset(1));
  EXPECT_EQ(t_.Values(), (Values{"a", "b"})) << "reads go on";
  auto refused = t_.Append(BatchOf("c"));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::kKafkaStorageError);
  EXPECT_FALSE(t_.Wait<Result<void>>([&](auto done) { t_.log->Close(std::move(done)); }));
}

TEST_F(JournaledTest, SyncsItsFileWhenTheJournalNeedsRoom) {
  Open();
  for (int i = 0; i < 100; ++i) Append(std::string(2000, 'x'));
  EXPECT_EQ(t_.log->durable(), Offset(100));
  t_.Crash();
  Open();
  EXPECT_EQ(t_.Values().size(), 100u);
}

TEST_F(JournaledTest, SyncsItsFileBeforeMuchWaits) {
  t_.journal_options.bytes = t_.journal_options.step_bytes = 8 << 20;
  Open();
  Append({"a"});
  const int syncs = t_.world.syncs;
  for (int i = 0; i < 60; ++i) Append(std::string(20'000, 'x'));
  const int of_segment = t_.world.syncs - syncs - 60;
  EXPECT_GE(of_segment, 1) << "at the latest after a mebibyte";
  EXPECT_LE(of_segment, 4) << "at the earliest after a quarter of that";
}

TEST_F(JournaledTest, CutsWhileTheJournalIsFull) {
  Open();
  for (int i = 0; i < 20; ++i) ASSERT_TRUE(t_.Append(BatchOf(std::string(4000, 'x'))));
  ASSERT_TRUE(t_.Truncate(3));
  EXPECT_EQ(t_.log->end(), Offset(3));
  t_.Crash();
  Open();
  EXPECT_EQ(t_.Values().size(), 3u);
}

// The journal has what the disk had no room for; nobody was told that it is durable.
TEST_F(JournaledTest, GoesOnAfterADiskThatWasFull) {
  Open();
  Append({"a"});
  t_.world.FailFrom("write", ".log", {Error::Kind::kFull, "full"});
  Append({"b"});
  ASSERT_EQ(t_.events.failed.size(), 1u);
  EXPECT_EQ(t_.log->durable(), Offset(1));
  t_.world.FailNoMore();
  // Its room in the journal is not held for ever.
  for (int i = 0; i < 3; ++i) t_.world.RunAll();
  t_.log.reset();
  Open();
  EXPECT_EQ(t_.Values(), Values{"a"});
  Append({"c"});
  t_.Crash();
  Open();
  EXPECT_EQ(t_.Values(), (Values{"a", "c"}));
}

// Whenever the journal asks it for a sync: also while the write that fails waits for a roll.
TEST(Journaled, HoldsNoRoomWhereItsDiskWasFull) {
  for (int steps = 0; steps < 40; ++steps) {
    LogOptions options;
    options.roll.bytes = 4000;
    LogFixture t(options, 1, Flush::kJournal);
    t.Open();
    HeardEvents events;
    std::unique_ptr<Log> other;
    const PartitionId id{t.id.topic, PartitionIndex(1)};
    OpenLog(t.world.host(), "topics/t-1", options, &events, {t.journal.get(), id},
            [&](auto opened) { other = std::move(*opened); });
    t.world.RunAll();
    auto append = [&](Log& log) {
      ASSERT_TRUE(log.AppendAsLeader(BatchOf(std::string(3000, 'x')), LeaderEpoch(1),
                                     Origin::kClient, {0}));
    };
    append(*t.log);
    t.world.RunAll();
    t.world.FailFrom("write", "t-0/00000000000000000001.log", {Error::Kind::kFull, "full"});
    append(*t.log);
    for (int i = 0; i < steps; ++i) t.world.RunOne();
    for (int i = 0; i < 12; ++i) append(*other);
    t.world.RunAll();
    ASSERT_EQ(t.events.failed.size(), 1u);
    for (int i = 0; i < 40; ++i) {
      append(*other);
      t.world.RunAll();
      ASSERT_EQ(other->durable(), other->end()) << "after " << steps << " steps";
    }
  }
}

// Or a start would find, behind what was written there since, what had these offsets before.
TEST(Journaled, GivesOffsetsAnewWhenTheJournalHasForgotten) {
  for (uint64_t trial = 0; trial < 200; ++trial) {
    SCOPED_TRACE(trial);
    LogFixture t({}, trial, Flush::kJournal);
    t.Open();
    ASSERT_TRUE(t.Append(BatchOf("a")));
    t.world.RunAll();
    t.world.FailFrom("write", ".log", {Error::Kind::kFull, "full"});
    ASSERT_TRUE(t.Append(BatchOf("lost", 5)));
    t.world.RunAll();
    ASSERT_EQ(t.events.failed.size(), 1u);
    t.world.FailNoMore();
    t.log.reset();
    t.StartOpening([&](auto opened) {
      ASSERT_TRUE(opened) << opened.error();
      t.log = std::move(*opened);
      EXPECT_TRUE(t.Append(BatchOf("b")));
    });
    while (!t.log && t.world.RunOne()) {
    }
    for (uint64_t steps = trial % 20; steps > 0; --steps) t.world.RunOne();
    t.Crash();
    t.Open();
    EXPECT_EQ(t.Values().front(), "a");
  }
}

}  // namespace
}  // namespace weir::log
