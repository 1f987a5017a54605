// SPDX-License-Identifier: Apache-2.0
// The journal as its streams see it, on a disk that works and on one that does not.
#include <gtest/gtest.h>

#include "storage/journal/frame.h"
#include "storage/journal/journal_fixture.h"

namespace weir::journal {
namespace {

constexpr size_t kOffsetOfFrames = kBlockBytes;

struct Logs {
  explicit Logs(JournalFixture& fixture, int count)
      : t(fixture), disks(static_cast<size_t>(count)) {
    Open();
  }
  void Open() {
    logs.clear();
    for (size_t i = 0; i < disks.size(); ++i) {
      logs.push_back(
          std::make_unique<ModelLog>(t.world, PartitionOf(static_cast<int>(i)), disks[i]));
      EXPECT_EQ(logs.back()->Open(*t.journal), "");
    }
  }
  // As a crash of the machine leaves it.
  void Reopen(std::mt19937_64& random) {
    for (auto& disk : disks) disk.Crash(random);
    logs.clear();
    t.journal.reset();
    t.world.Crash();
    t.Open();
    Open();
  }
  ModelLog& operator[](size_t i) { return *logs[i]; }

  JournalFixture& t;
  std::vector<ModelLog::Segments> disks;
  std::vector<std::unique_ptr<ModelLog>> logs;
};

std::vector<std::string> TextsOf(const ModelLog::Segments& segments) {
  std::vector<std::string> texts;
  for (const Entry& entry : segments.written) texts.push_back(entry.text);
  return texts;
}

using Texts = std::vector<std::string>;

TEST(Journal, GivesBackWhatTheSegmentsLack) {
  JournalFixture t;
  t.Open();
  Logs logs(t, 2);
  logs[0].Append("a");
  logs[1].Append("b");
  logs[0].Append("c");
  t.world.RunAll();
  EXPECT_EQ(logs[0].durable, Offset(2));
  EXPECT_EQ(logs[1].durable, Offset(1));
  logs.disks[0].synced = logs.disks[1].synced = 0;
  logs.disks[0].written.clear();
  logs.disks[1].written.clear();
  std::mt19937_64 random(1);
  logs.Reopen(random);
  EXPECT_EQ(TextsOf(logs.disks[0]), (Texts{"a", "c"}));
  EXPECT_EQ(TextsOf(logs.disks[1]), Texts{"b"});
}

TEST(Journal, CommitsTogetherWhatArrivesWhileAWriteIsUnderWay) {
  JournalFixture t;
  t.Open();
  Logs logs(t, 20);
  uint64_t before = t.journal->frames();
  logs[0].Append("first");
  // The turn, and the write.
  t.world.RunOne();
  t.world.RunOne();
  for (int round = 0; round < 3; ++round) {
    for (size_t i = 1; i < 20; ++i) logs[i].Append("x");
  }
  t.world.RunAll();
  EXPECT_EQ(t.journal->frames(), before + 2);
  for (size_t i = 1; i < 20; ++i) EXPECT_EQ(logs[i].durable, Offset(3));
}

TEST(Journal, NeedsNothingAfterACleanStop) {
  JournalFixture t;
  t.Open();
  Logs logs(t, 2);
  logs[0].Append("a");
  logs[1].Append("b");
  t.world.RunAll();
  for (size_t i : {0u, 1u}) {
    logs[i].OnSyncWanted();
    logs[i].Leave();
  }
  t.Close();
  t.journal.reset();
  t.Open();
  EXPECT_TRUE(t.journal->Unclaimed().empty());
}

TEST(Journal, TellsWhatNobodyClaims) {
  JournalFixture t;
  t.Open();
  {
    Logs logs(t, 2);
    logs[0].Append("a");
    logs[1].Append("b");
    t.world.RunAll();
    t.journal.reset();
    t.Open();
    EXPECT_EQ(t.journal->Unclaimed(), (std::vector{PartitionOf(0), PartitionOf(1)}));
    logs.logs.clear();
  }
  bool dropped = false;
  t.journal->Forget(PartitionOf(0), [&](Result<void> result) { dropped = result.has_value(); });
  EXPECT_FALSE(dropped);
  t.world.RunAll();
  EXPECT_TRUE(dropped);
  EXPECT_EQ(t.journal->Unclaimed(), std::vector{PartitionOf(1)});
  t.journal.reset();
  t.world.Crash();
  t.Open();
  EXPECT_EQ(t.journal->Unclaimed(), std::vector{PartitionOf(1)});
}

TEST(Journal, GoesRoundAndRoundAsItsPartitionsSync) {
  JournalFixture t;
  t.Open();
  Logs logs(t, 3);
  // Some ten times what the file holds.
  for (int i = 0; i < 200; ++i) {
    logs[static_cast<size_t>(i % 3)].Append(std::string(3000, static_cast<char>('a' + i % 26)));
    t.world.RunAll();
  }
  EXPECT_GT(logs[0].asked, 3);
  EXPECT_LE(t.file().size(), t.options.bytes);
  for (size_t i = 0; i < 3; ++i) EXPECT_EQ(logs[i].durable, logs[i].segments.end());
  std::mt19937_64 random(1);
  std::vector<Texts> before;
  for (const auto& disk : logs.disks) before.push_back(TextsOf(disk));
  logs.Reopen(random);
  for (size_t i = 0; i < 3; ++i) EXPECT_EQ(TextsOf(logs.disks[i]), before[i]);
}

TEST(Journal, WaitsForRoomAndGoesOnWhenThereIsSome) {
  JournalFixture t;
  t.Open();
  Logs logs(t, 2);
  logs[0].is_deaf = true;
  logs[0].Append(std::string(3000, 'x'));
  t.world.RunAll();
  for (int i = 0; i < 40; ++i) logs[1].Append(std::string(3000, 'y'));
  t.world.RunAll();
  EXPECT_EQ(logs[0].durable, Offset(1));
  EXPECT_GT(logs[1].durable, Offset(5));
  EXPECT_LT(logs[1].durable, Offset(40)) << "what the first one needs is written over";
  logs[0].is_deaf = false;
  logs[0].OnSyncWanted();
  t.world.RunAll();
  EXPECT_EQ(logs[1].durable, Offset(40));
}

TEST(Journal, TakesNothingThatIsTooLargeForIt) {
  JournalFixture t;
  t.Open();
  Logs logs(t, 1);
  EXPECT_FALSE(logs[0].Append(std::string(30'000, 'x')));
  EXPECT_TRUE(logs[0].Append("y"));
  t.world.RunAll();
  EXPECT_EQ(logs[0].durable, Offset(2));
  std::mt19937_64 random(1);
  logs.Reopen(random);
  EXPECT_EQ(logs.disks[0].end(), Offset(2));
}

TEST(Journal, GrowsToItsSizeWhileItIsUsed) {
  JournalFixture t(1, 512 << 10);
  t.Open();
  EXPECT_EQ(t.file().size(), 64u << 10);
  Logs logs(t, 1);
  for (int i = 0; i < 200; ++i) {
    logs[0].Append(std::string(3000, 'x'));
    t.world.RunAll();
  }
  EXPECT_EQ(t.file().size(), 512u << 10);
  EXPECT_EQ(logs[0].durable, Offset(200));
}

TEST(Journal, DoesWithWhatItHasWhileTheDiskHasNoRoom) {
  JournalFixture t(1, 512 << 10);
  bool has_room = false;
  t.options.may_grow = [&](uint64_t bytes) {
    EXPECT_EQ(bytes, 64u << 10);
    return has_room;
  };
  t.Open();
  Logs logs(t, 1);
  for (int i = 0; i < 200; ++i) {
    logs[0].Append(std::string(3000, 'x'));
    t.world.RunAll();
  }
  EXPECT_EQ(t.file().size(), 64u << 10);
  EXPECT_EQ(logs[0].durable, Offset(200));
  has_room = true;
  for (int i = 0; i < 200; ++i) {
    logs[0].Append(std::string(3000, 'x'));
    t.world.RunAll();
  }
  EXPECT_EQ(t.file().size(), 512u << 10);
  EXPECT_EQ(logs[0].durable, Offset(400));
}

// Whoever measures the disk must see what it has allowed, or it gives the same room away twice.
TEST(Journal, AsksForRoomWhenAllThatItWasAllowedIsInTheFile) {
  JournalFixture t(1, 2 << 20);
  t.options.step_bytes = 1 << 20;
  uint64_t allowed = 1 << 20;
  int asked = 0;
  t.options.may_grow = [&](uint64_t bytes) {
    EXPECT_EQ(t.file().size(), allowed);
    allowed += bytes;
    ++asked;
    return true;
  };
  t.Open();
  Logs logs(t, 1);
  for (int i = 0; i < 600; ++i) {
    logs[0].Append(std::string(3000, 'x'));
    t.world.RunAll();
  }
  EXPECT_EQ(t.file().size(), 2u << 20);
  EXPECT_GT(asked, 1);
}

TEST(Journal, TellsOnceThatItFailed) {
  for (const char* kind : {"write", "sync"}) {
    JournalFixture t;
    t.Open();
    Logs logs(t, 2);
    logs[0].Append("a");
    t.world.RunAll();
    t.world.FailFrom(kind, kPath, Error{Error::Kind::kIo, "broken"});
    logs[0].Append("b");
    logs[1].Append("c");
    t.world.RunAll();
    logs[0].Append("d");
    t.world.RunAll();
    for (size_t i : {0u, 1u}) {
      ASSERT_EQ(logs[i].failed.size(), 1u);
      EXPECT_NE(logs[i].failed[0].message.find("broken"), std::string::npos);
    }
    EXPECT_EQ(logs[0].durable, Offset(1));
    EXPECT_EQ(logs[1].durable, Offset(0));
    EXPECT_TRUE(t.journal->failure());
    // Who comes later hears of it too.
    ModelLog::Segments disk;
    ModelLog late(t.world, PartitionOf(7), disk);
    EXPECT_EQ(late.Open(*t.journal), "");
    t.world.RunAll();
    EXPECT_EQ(late.failed.size(), 1u);
  }
}

// How many frames the journal writes when so much time has passed.
uint64_t FramesAfter(JournalFixture& t, Duration time) {
  const uint64_t before = t.journal->frames();
  t.world.Advance(time);
  t.world.RunAll();
  return t.journal->frames() - before;
}

TEST(Journal, WritesOneClosingFrameWhenItIsIdle) {
  JournalFixture t(1, 512 << 10);
  t.Open();
  Logs logs(t, 1);
  EXPECT_EQ(FramesAfter(t, kIdle), 0u);
  for (int i = 0; i < 5; ++i) {
    logs[0].Append("batch " + std::to_string(i));
    t.world.RunAll();
    EXPECT_EQ(FramesAfter(t, kIdle / 2), 0u);
  }
  EXPECT_EQ(FramesAfter(t, kIdle / 2), 1u);
  EXPECT_EQ(FramesAfter(t, kIdle), 0u);
  t.journal.reset();
  t.file()[t.file().find("batch 4")] ^= 1;
  t.Open();
  EXPECT_EQ(t.journal->TailOf(PartitionOf(0)).size(), 5u);
  EXPECT_EQ(FramesAfter(t, kIdle), 0u);
}

TEST(Journal, WritesTheClosingFrameThatACrashPrevented) {
  JournalFixture t;
  t.Open();
  Logs logs(t, 1);
  logs[0].Append("a");
  t.world.RunAll();
  std::mt19937_64 random(1);
  logs.Reopen(random);
  EXPECT_EQ(FramesAfter(t, kIdle), 1u);
}

TEST(Journal, WritesAnIdentifierWithTheNextFrameOrAfterAShortDelay) {
  for (const std::string way : {"append", "idle", "forget", "close"}) {
    JournalFixture t;
    t.Open();
    Logs logs(t, 2);
    logs[0].stream().AppendIdentifier(
        {.length = 1 << 20, .base = Offset(3), .end = Offset(9), .epoch = LeaderEpoch(2)});
    EXPECT_EQ(FramesAfter(t, kIdle / 40), 0u);
    if (way == "append") logs[1].Append("a");
    if (way == "idle") {
      EXPECT_EQ(FramesAfter(t, kIdle / 40), 1u);
      EXPECT_EQ(FramesAfter(t, kIdle), 0u);
    }
    if (way == "forget") t.journal->Forget(PartitionOf(7), [](Result<void>) {});
    if (way == "close") t.Close();
    t.world.RunAll();
    EXPECT_EQ(t.journal->frames(), 1u) << way;
    t.journal.reset();
    t.Open();
    EXPECT_EQ(t.journal->TailOf(PartitionOf(0)),
              (Tail{{0, 1 << 20, Offset(3), Offset(9), LeaderEpoch(2), false}}));
  }
}

// Such frames need several blocks to be repeated, also by the frame that makes room.
TEST(Journal, NeverStandsStillWithLongTablesAndLargeBatches) {
  for (uint64_t seed = 1; seed <= 60; ++seed) {
    JournalFixture t(seed, (16 + seed % 20) * kBlockBytes);
    t.Open();
    Logs logs(t, 2);
    std::mt19937_64 random(seed);
    for (int round = 0; round < 30; ++round) {
      logs[0].is_deaf = true;
      for (uint64_t i = random() % 500; i > 0; --i) logs[random() % 2].Append("x");
      logs[1].Append(std::string(t.journal->progress().append_bytes_max, 'x'));
      t.world.RunAll();
      FramesAfter(t, kIdle * (random() % 2));
      if (random() % 2 == 0) continue;
      logs[0].is_deaf = false;
      logs[0].OnSyncWanted();
      t.world.RunAll();
      ASSERT_EQ(logs[1].durable, logs.disks[1].end()) << "seed " << seed;
      if (random() % 2 == 0) logs.Reopen(random);
      ASSERT_FALSE(t.journal->has_lost_records()) << "seed " << seed;
    }
  }
}

TEST(Journal, TakesNoBytesOfAClientForAFrame) {
  JournalFixture t;
  t.Open();
  Logs logs(t, 1);
  // A frame as it lies in the file, sent as a record, so that it begins at a block.
  logs[0].Append("first");
  t.world.RunAll();
  std::string frame = t.file().substr(kOffsetOfFrames + kBlockBytes, kBlockBytes);
  logs[0].Append(std::string(kBlockBytes - 2 * FrameHead::SummaryBytes(1), '.') + frame);
  t.world.RunAll();
  logs[0].OnSyncWanted();
  std::mt19937_64 random(1);
  // No client knows the file's id. Even with it, a frame counts only at its own position.
  logs.Reopen(random);
  EXPECT_EQ(logs.disks[0].end(), Offset(2));
}

TEST(Journal, NeverStandsStillWhileItGrows) {
  for (uint64_t seed = 1; seed <= 100; ++seed) {
    JournalFixture t(seed, 512 << 10);
    t.Open();
    Logs logs(t, 3);
    std::mt19937_64 random(seed);
    for (int i = 0; i < 300; ++i) {
      ModelLog& log = logs[random() % 3];
      log.Append(std::string(random() % 9000, 'x'));
      // So that it comes round before it has grown.
      if (random() % 4 == 0) log.OnSyncWanted();
      for (uint64_t steps = random() % 6; steps > 0; --steps) t.world.RunOne();
    }
    t.world.RunAll();
    for (int i = 0; i < 3; ++i) {
      EXPECT_EQ(logs[static_cast<size_t>(i)].durable, logs.disks[static_cast<size_t>(i)].end())
          << "seed " << seed;
    }
  }
}

TEST(Journal, CutsAndRestartsInTheirOrder) {
  JournalFixture t;
  t.Open();
  Logs logs(t, 2);
  std::mt19937_64 random(3);
  for (int i = 0; i < 10; ++i) logs[0].Append(std::to_string(i));
  t.world.RunAll();
  logs[0].Cut(Offset(4));
  t.world.RunAll();
  logs[0].Append("new");
  t.world.RunAll();
  logs[1].Append("gone");
  t.world.RunAll();
  logs[1].Restart(Offset(100));
  t.world.RunAll();
  logs[1].Append("here");
  t.world.RunAll();
  logs.Reopen(random);
  EXPECT_EQ(TextsOf(logs.disks[0]), (Texts{"0", "1", "2", "3", "new"}));
  EXPECT_EQ(logs.disks[1].start, Offset(100));
  EXPECT_EQ(TextsOf(logs.disks[1]), Texts{"here"});
}

}  // namespace
}  // namespace weir::journal
