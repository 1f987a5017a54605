// SPDX-License-Identifier: Apache-2.0
// When a log syncs its segment without being asked, and what it tells the disk about its writes.
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "common/base/planted_bug.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

using host::WriteHint;

constexpr size_t kMebibyte = 1 << 20;
constexpr size_t kSmallAppend = 32 << 10;
constexpr size_t kLargeAppend = 256 << 10;

// Returns the number of syncs that it caused.
int AppendBytes(LogFixture& t, size_t bytes) {
  const int before = t.world.syncs;
  EXPECT_TRUE(t.Append(BatchOf(std::string(bytes, 'x'))));
  t.world.RunAll();
  return t.world.syncs - before;
}

TEST(BackgroundSync, LeavesLittleOfACachedSegmentForItsRoll) {
  LogFixture t;
  t.options.flush = false;
  t.options.roll.bytes = 16 * kMebibyte;
  t.Open();
  AppendBytes(t, kLargeAppend);
  for (int i = 1; i < 47; ++i) ASSERT_EQ(AppendBytes(t, kLargeAppend), 0) << "far from the roll";
  for (int i = 47; i < 63; ++i) AppendBytes(t, kLargeAppend);
  EXPECT_GE(t.log->durable(), Offset(63 - 4));
}

// Crashes after each step of the appends around a roll. Returns how often that lost a batch which
// had been reported as durable.
int LossesInCrashesNearARoll() {
  int losses = 0;
  for (int steps = 0;; ++steps) {
    LogFixture t({}, static_cast<uint64_t>(steps) + 1);
    t.options.flush = false;
    t.options.roll.bytes = 2 * kMebibyte;
    t.Open();
    int left = steps;
    for (int i = 0; i < 9 && left > 0; ++i) {
      EXPECT_TRUE(t.Append(BatchOf(std::string(kLargeAppend, 'x'))));
      while (left > 0 && t.world.RunOne()) --left;
    }
    const Offset durable = t.log->durable();
    t.Crash();
    t.Open();
    if (t.log->end() < durable || !t.log->damages().empty()) ++losses;
    if (left > 0) return losses;
  }
}

TEST(BackgroundSync, KeepsWhatItCalledDurableThroughACrashAtAnyStep) {
  EXPECT_EQ(LossesInCrashesNearARoll(), 0);
  if (!kHasPlantedBugs) return;
  planted_bug = "log: durable before the sync";
  EXPECT_GT(LossesInCrashesNearARoll(), 0);
  planted_bug = {};
}

TEST(BackgroundSync, ComesAtDifferentTimesInLogsThatFillAlike) {
  std::set<size_t> first_syncs;
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    LogFixture t({}, seed, Flush::kJournal);
    t.journal_options = {.bytes = 4 * kMebibyte, .step_bytes = 4 * kMebibyte};
    t.Open();
    AppendBytes(t, kSmallAppend);
    size_t bytes = 2 * kSmallAppend;
    // One sync is the journal's.
    while (AppendBytes(t, kSmallAppend) == 1) bytes += kSmallAppend;
    EXPECT_LE(bytes, kMebibyte);
    first_syncs.insert(bytes);
  }
  EXPECT_GE(first_syncs.size(), 5U);
}

TEST(WriteHints, CallOnlyWhatTheJournalCarriesJournaled) {
  LogFixture t({}, 1, Flush::kJournal);
  t.Open();
  AppendBytes(t, 10);
  EXPECT_EQ(t.world.segment_hint, WriteHint::kJournaled);
  AppendBytes(t, kLargeAppend);
  EXPECT_EQ(t.world.segment_hint, WriteHint::kNone);
}

TEST(WriteHints, CallALargeAppendUnreadOnlyAtAFollowerThatFlushes) {
  LogFixture leader;
  leader.Open();
  AppendBytes(leader, kLargeAppend);
  for (const bool flush : {true, false}) {
    LogFixture follower({}, 1, Flush::kJournal);
    follower.options.flush = flush;
    follower.Open();
    ASSERT_TRUE(follower.log->AppendAsFollower(leader.Read(0, 1).value(), LeaderEpoch(1)));
    follower.world.RunAll();
    EXPECT_EQ(follower.world.segment_hint, flush ? WriteHint::kUnread : WriteHint::kLazy);
    AppendBytes(follower, kLargeAppend);
    EXPECT_EQ(follower.world.segment_hint, flush ? WriteHint::kNone : WriteHint::kLazy)
        << "it has become the leader";
  }
}

TEST(WriteHints, LetTheLargeAppendsOfABackgroundLogYield) {
  LogFixture t({}, 1, Flush::kJournal);
  t.options.is_background = true;
  t.Open();
  AppendBytes(t, kLargeAppend);
  EXPECT_EQ(t.world.segment_hint, WriteHint::kBackground);
}

}  // namespace
}  // namespace weir::log
