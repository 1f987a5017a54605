// SPDX-License-Identifier: Apache-2.0
// Small batches that are durable in the journal before their segment has them.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/concat.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "storage/log/format/names.h"
#include "storage/log/log_fixture.h"
#include "storage/log/recent_batches.h"

namespace weir::log {
namespace {

// The first batch of a log is written at once, and reserves space for the next ones.
class DeferringLog : public LogFixture {
 public:
  explicit DeferringLog(size_t memory_bytes = 1 << 20)
      : LogFixture({.has_other_replicas = true}, 1, Flush::kJournal, memory_bytes) {
    journal_options = {.bytes = 4 << 20, .step_bytes = 4 << 20};
    world.timers.emplace();
    Open();
    AppendEach(1);
  }

  void AppendEach(int count, size_t value_bytes = 10) {
    for (int i = 0; i < count; ++i) {
      std::string value = Concat(values.size());
      value.resize(value_bytes, '.');
      if (Append(BatchOf(value))) values.push_back(value);
      world.RunAll();
    }
  }
  size_t file_bytes() { return world.Find(Concat(kFolder, "/", RecordsName(Offset(0))))->size(); }
  size_t deferred_bytes() { return log->bytes() - file_bytes(); }
  void RunTimers() {
    for (auto& timer : std::exchange(*world.timers, {})) timer();
    world.RunAll();
  }

  std::vector<std::string> values;
};

TEST(WriteBehind, AcknowledgesASmallBatchAfterOneWrite) {
  DeferringLog t;
  const int writes = t.world.writes;
  t.AppendEach(10);
  EXPECT_EQ(t.log->durable(), Offset(11));
  EXPECT_EQ(t.log->written(), Offset(11));
  EXPECT_EQ(t.world.writes - writes, 10);
  EXPECT_EQ(t.file_bytes() * 11, t.log->bytes());
}

TEST(WriteBehind, AnOnlyReplicaDefersNothing) {
  DeferringLog t;
  t.options.has_other_replicas = false;
  t.log->SetOptions(t.options);
  t.AppendEach(10);
  EXPECT_EQ(t.deferred_bytes(), 0U);
}

TEST(WriteBehind, WritesWhenItsTimerFires) {
  DeferringLog t;
  for (int round = 0; round < 2; ++round) {
    t.AppendEach(5);
    ASSERT_GT(t.deferred_bytes(), 0U);
    t.RunTimers();
    EXPECT_EQ(t.deferred_bytes(), 0U);
  }
}

TEST(WriteBehind, HoldsNoMoreThanItsShareOfMemory) {
  for (const auto& [memory, most] : {std::pair{16 << 10, 2 << 10}, {64 << 20, 64 << 10}}) {
    DeferringLog t(memory);
    size_t peak = 0;
    for (int i = 0; i < 300; ++i) {
      t.AppendEach(1, 500);
      peak = std::max(peak, t.deferred_bytes());
    }
    EXPECT_LE(peak, most);
    EXPECT_GT(peak, most / 4);
  }
}

TEST(WriteBehind, AReadFromTheFileFindsDeferredBatches) {
  DeferringLog t;
  t.AppendEach(10);
  EXPECT_EQ(t.Values(), t.values);
  EXPECT_TRUE(t.log->damages().empty());
}

TEST(WriteBehind, ALargeBatchGoesBehindTheDeferredOnes) {
  DeferringLog t;
  t.AppendEach(3);
  t.AppendEach(1, 200 << 10);
  EXPECT_EQ(t.deferred_bytes(), 0U);
  EXPECT_EQ(t.Values(), t.values);
}

TEST(WriteBehind, RecoveryTakesDeferredBatchesFromTheJournal) {
  DeferringLog t;
  t.AppendEach(10);
  t.Crash();
  t.Open();
  EXPECT_EQ(t.Values(), t.values);
}

// The log cannot be opened for as long as it is taken for that of another topic.
TEST(WriteBehind, AnUnopenableLogKeepsWhatOnlyTheJournalHadWhereverItCrashes) {
  bool has_finished = false;
  for (int steps = 0; !has_finished; ++steps) {
    SCOPED_TRACE(steps);
    DeferringLog t;
    t.Close();
    t.options.topic = t.id.topic;
    t.Open();
    t.AppendEach(1);
    t.Close();
    t.Open();
    t.AppendEach(10);
    ASSERT_GT(t.deferred_bytes(), 0U);
    const auto crash_while_opening = [&] {
      t.Crash();
      t.StartOpening([](const auto&) {});
      int step = 0;
      while (step < steps && t.world.RunOne()) ++step;
      t.Crash();
      return step < steps;
    };
    t.options.topic = TopicId(Uuid::FromRandom(2, 2));
    const bool has_saved = crash_while_opening();
    ASSERT_EQ(t.TryOpen().error().kind, Error::Kind::kCorrupt);
    ASSERT_TRUE(t.Wait<Result<void>>([&](auto done) { t.journal->Forget(t.id, std::move(done)); }));
    t.options.topic = t.id.topic;
    has_finished = crash_while_opening() && has_saved;
    t.Open();
    ASSERT_EQ(t.Values(), t.values);
    EXPECT_EQ(t.world.Find(Concat(kFolder, "/weir-journal")), nullptr);
  }
}

TEST(WriteBehind, ATruncationKeepsTheDeferredBatchesBelowIt) {
  DeferringLog t;
  t.AppendEach(10);
  ASSERT_TRUE(t.Append(BatchOf("not committed yet")));
  ASSERT_TRUE(t.Truncate(6));
  t.values.resize(6);
  t.AppendEach(3);
  t.Crash();
  t.Open();
  EXPECT_EQ(t.Values(), t.values);
}

TEST(WriteBehind, ADiskThatFillsUpLosesNoAcknowledgedBatch) {
  DeferringLog t;
  t.AppendEach(3);
  t.world.capacity = 0;
  t.AppendEach(100);
  ASSERT_EQ(t.events.failed.size(), 1U);
  EXPECT_EQ(t.events.failed.front().kind, Error::Kind::kFull);
  t.values.resize(t.log->durable().value());
  EXPECT_GT(t.values.size(), 4U);
  t.world.capacity.reset();
  t.Open();
  EXPECT_EQ(t.Values(), t.values);
}

TEST(WriteBehind, AFailureIsReportedOnlyOnceTheFileHasAllBatches) {
  DeferringLog t;
  t.AppendEach(3);
  t.world.FailFrom("write", ".log", {Error::Kind::kUnavailable, "too many open files"});
  t.RunTimers();
  EXPECT_FALSE(t.Append(BatchOf("refused")));
  EXPECT_TRUE(t.events.failed.empty());
  t.world.FailNoMore();
  t.RunTimers();
  EXPECT_EQ(t.events.failed.size(), 1U);
  t.Open();
  EXPECT_EQ(t.Values(), t.values);
}

TEST(WriteBehind, ClosingTheLogGivesReservedSpaceBack) {
  DeferringLog t;
  t.AppendEach(400, 1000);
  const auto unused = [&] {
    size_t used = 0;
    for (const std::string& path : t.world.Paths()) {
      if (const std::string* file = t.world.Find(path)) used += file->size();
    }
    return t.world.TotalSize() - used;
  };
  t.RunTimers();
  ASSERT_GT(unused(), 0U);
  EXPECT_LE(unused(), 256U << 10);
  t.Close();
  EXPECT_EQ(unused(), 0U);
}

}  // namespace
}  // namespace weir::log
