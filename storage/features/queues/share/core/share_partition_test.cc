// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/core/share_partition.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "storage/features/queues/share/core/progress_fixture.h"

namespace weir::share {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using enum AckType;

class SharePartitionTest : public testing::Test {
 protected:
  void Append(int32_t records, WallTime due = kNoDue, KeyHash key = kNoKey) {
    log_.spans.push_back({log_.end, log_.end + records, log_.batches.size(), due, key});
    log_.batches.push_back({static_cast<size_t>(records) * 100, records});
    log_.end += records;
  }
  void AppendKeys(const std::string& keys) {
    for (const char key : keys) Append(1, kNoDue, key == '-' ? kNoKey : KeyHash(key));
  }

  // "0-9#1 10-10#2": the ranges, with their delivery counts.
  std::string Fetch(const std::string& member, AcquireLimits limits = {500, 0, 1 << 20}) {
    state_.Configure(config_);
    TickUntilIdle(state_, now_);
    if (!state_.CanAcquire()) return "";
    state_.Offer(log_, now_.wall);
    std::string text;
    for (const auto& range : state_.Acquire(member, limits, false, log_, now_.monotonic).ranges) {
      text += (text.empty() ? "" : " ") + std::to_string(range.first.value()) + "-" +
              std::to_string(range.last.value()) + "#" + std::to_string(range.delivery_count);
    }
    return text;
  }

  std::string_view Ack(const std::string& member, const std::vector<AckRange>& ranges) {
    const auto acknowledged = state_.Acknowledge(member, ranges, now_);
    return NameOf(acknowledged ? ErrorCode::kNone : acknowledged.error().code);
  }
  std::string_view Ack(const std::string& member, int64_t first, int64_t last, AckType type) {
    return Ack(member, {{Offset(first), Offset(last), {type}}});
  }

  void Pass(milliseconds time) { now_ = {now_.monotonic + time, {now_.wall.ms + time.count()}}; }
  WallTime After(milliseconds time) const { return {now_.wall.ms + time.count()}; }
  const Summary& Flush() {
    stored_.Flush(state_);
    return stored_.summary();
  }
  void FailOver() { state_ = stored_.Load(config_); }

  metadata::ShareGroupConfig config_ = DefaultConfig();
  SharePartition state_{config_, {}};
  StoredProgress stored_;
  LogSlice log_;
  Now now_{{}, {1'800'000'000'000}};
};

TEST_F(SharePartitionTest, AcquiresWithoutAWriteAndAcceptsWithOne) {
  Append(10);
  EXPECT_EQ(Fetch("a"), "0-9#1");
  EXPECT_EQ(Fetch("b"), "");
  EXPECT_FALSE(state_.needs_write());
  EXPECT_EQ(Ack("a", 0, 9, kAccept), "NONE");
  ASSERT_TRUE(state_.needs_write());
  const StateWrite write = state_.TakeWrite();
  EXPECT_EQ(write.summary, (Summary{Offset(10), Offset(10)}));
  EXPECT_TRUE(write.pages.empty());
}

TEST_F(SharePartitionTest, StoresItsFirstPosition) {
  state_ = SharePartition::StartingAt(config_, Offset(77));
  EXPECT_TRUE(state_.needs_write());
  EXPECT_EQ(Flush(), (Summary{Offset(77), Offset(77)}));
}

TEST_F(SharePartitionTest, ExceedsTheRecordLimitOnlyToEndABatchAndOnlyIfNotStrict) {
  for (int i = 0; i < 4; ++i) Append(10);
  EXPECT_EQ(Fetch("a", {15, 0, 1 << 20, /*is_strict=*/true}), "0-14#1");
  EXPECT_EQ(Fetch("b", {7, 0, 1 << 20}), "15-29#1");
}

TEST_F(SharePartitionTest, SplitsRangesAtTheBatchBoundaryAfterTheBatchSize) {
  for (int i = 0; i < 5; ++i) Append(10);
  EXPECT_EQ(Fetch("a", {500, 15, 1 << 20}), "0-19#1 20-39#1 40-49#1");
}

TEST_F(SharePartitionTest, ExceedsTheByteLimitOnlyWithTheFirstBatchOfAResponse) {
  for (int i = 0; i < 5; ++i) Append(10);
  EXPECT_EQ(Fetch("a", {500, 0, 1}), "0-9#1");
  EXPECT_EQ(Fetch("a", {500, 0, 2999}), "10-29#1");
  EXPECT_TRUE(state_.Acquire("a", {500, 0, 999}, /*must_fit=*/true, log_, {}).ranges.empty());
}

TEST_F(SharePartitionTest, CountsOnlyRecordsInFlightAgainstTheLockLimit) {
  config_.locks_max = 100;
  for (int i = 0; i < 300; ++i) Append(10);
  EXPECT_EQ(Fetch("slow", {1, 0, 1 << 20, /*is_strict=*/true}), "0-0#1");
  for (int64_t first = 1; first < 2900; first += 99) {
    EXPECT_EQ(Fetch("a", {500, 0, 1 << 20, /*is_strict=*/true}),
              std::to_string(first) + "-" + std::to_string(first + 98) + "#1");
    EXPECT_EQ(Fetch("b"), "");
    EXPECT_EQ(Ack("a", first, first + 98, kAccept), "NONE");
  }
  EXPECT_EQ(Flush().start, Offset(0));
}

TEST_F(SharePartitionTest, AppliesAllOfAnAcknowledgementOrNothing) {
  Append(5);
  Fetch("a");
  Append(5);
  Fetch("b");
  EXPECT_EQ(Ack("a", 0, 5, kAccept), "INVALID_RECORD_STATE");
  EXPECT_EQ(Ack("b", 5, INT64_MAX - 1, kGap), "INVALID_RECORD_STATE");
  EXPECT_EQ(Ack("a", 3, 2, kAccept), "INVALID_REQUEST");
  EXPECT_EQ(Ack("a", -1, 2, kAccept), "INVALID_REQUEST");
  EXPECT_EQ(Ack("a", 0, INT64_MAX, kAccept), "INVALID_REQUEST");
  EXPECT_EQ(Ack("a", 0, 2, static_cast<AckType>(5)), "INVALID_REQUEST");
  EXPECT_EQ(Ack("a", {{Offset(0), Offset(2), {kAccept, kAccept}}}), "INVALID_REQUEST");
  EXPECT_EQ(Ack("a", {{Offset(0), Offset(2), {kAccept}}, {Offset(2), Offset(3), {kAccept}}}),
            "INVALID_REQUEST");
  EXPECT_EQ(state_.in_flight(), 10);
  EXPECT_EQ(Ack("a", {{Offset(0), Offset(4), {kAccept, kRelease, kReject, kGap, kRelease}}}),
            "NONE");
  EXPECT_EQ(Ack("a", 0, 0, kAccept), "INVALID_RECORD_STATE");
  EXPECT_EQ(Fetch("c"), "1-1#2 4-4#2");
}

TEST_F(SharePartitionTest, RedeliversWhenALockExpiresUnlessItWasRenewed) {
  Append(4);
  Fetch("a");
  Pass(seconds(20));
  EXPECT_EQ(Ack("a", 1, 2, kRenew), "NONE");
  EXPECT_FALSE(state_.needs_write());
  EXPECT_EQ(state_.NextTick(now_), now_.monotonic + seconds(10));
  Pass(seconds(10));
  EXPECT_EQ(Fetch("b"), "0-0#2 3-3#2");
  EXPECT_EQ(Ack("a", 0, 0, kAccept), "INVALID_RECORD_STATE");
  config_.allows_renewal = false;
  Pass(seconds(20));
  EXPECT_EQ(Fetch("b"), "1-2#2");
  EXPECT_EQ(Ack("b", 1, 2, kRenew), "INVALID_RECORD_STATE");
}

TEST_F(SharePartitionTest, CountsADeliveryForAClosedSessionButNotForAReturn) {
  Append(4);
  Fetch("a");
  state_.Return("b", {{{Offset(0), Offset(3), 1}}});
  state_.Return("a", {{{Offset(0), Offset(1), 1}}});
  state_.ReleaseAll("a", now_);
  EXPECT_EQ(Fetch("b"), "0-1#1 2-3#2");
}

TEST_F(SharePartitionTest, IsolatesRecordsNearTheDeliveryLimitAndThenArchivesThem) {
  config_.delivery_limit = 6;
  Append(16);
  for (const char* expected : {"0-15#1", "0-15#2", "0-15#3", "0-7#4", "0-3#5", "0-0#6", "1-1#6"}) {
    EXPECT_EQ(Fetch("a"), expected);
    state_.ReleaseAll("a", now_);
  }
  EXPECT_EQ(Flush().start, Offset(2));
}

TEST_F(SharePartitionTest, IsolatesTheLastDeliveryAtTheLowestLimit) {
  config_.delivery_limit = 2;
  Append(3);
  EXPECT_EQ(Fetch("a"), "0-2#1");
  state_.ReleaseAll("a", now_);
  Append(2);
  EXPECT_EQ(Fetch("a"), "0-0#2");
  // A response that has records of another partition takes only those that can fail again.
  const Acquisition beside = state_.Acquire("b", {500, 0, 1 << 20}, /*must_fit=*/true, log_, {});
  EXPECT_EQ(beside.ranges, (std::vector<AcquiredRange>{{Offset(3), Offset(4), 1}}));
}

TEST_F(SharePartitionTest, StopsWithinABatchAtItsMemoryLimitAndGoesOnAsKeysFinish) {
  config_.orders_by_key = true;
  state_.LimitMemory({.blocked_bytes_max = 16 * kBlockedRecordBytes});
  AppendKeys(std::string(100, 'a'));
  for (LogSlice::Span& span : log_.spans) span.batch = 0;
  for (int offset = 0; offset < 100; ++offset) {
    const std::string text = std::to_string(offset);
    ASSERT_EQ(Fetch("m"), text + "-" + text + "#1");
    EXPECT_LE(state_.waiting(), 16);
    Ack("m", offset, offset, kAccept);
    Flush();
  }
}

TEST(MemoryLimits, KeepAnyNumberOfSharePartitionsWithinHalfOfTheBudget) {
  constexpr int64_t kBudget = 256 << 20;
  constexpr int64_t kCount = 1000;
  int64_t used = 0;
  for (int64_t i = 0; i < kCount; ++i) used += MemoryLimitsOf(kBudget, used).bytes_max;
  EXPECT_LE(used, kBudget / 2 + kCount * kGuaranteedBytes);
  EXPECT_TRUE(MayLoad(kBudget, used, kBudget / 4));
  EXPECT_FALSE(MayLoad(kBudget, used, kBudget / 2));
  EXPECT_TRUE(MayLoad(kBudget, 0, 2 * kBudget));
}

TEST_F(SharePartitionTest, BacksOffByTheFactorUpToTheMaximum) {
  config_.backoff = {.first = seconds(1), .factor = 3, .max = seconds(5)};
  Append(1);
  Fetch("a");
  int count = 1;
  for (const int wait : {1, 3, 5}) {
    Ack("a", 0, 0, kRelease);
    Flush();
    FailOver();
    Pass(seconds(wait));
    EXPECT_EQ(Fetch("a"), "");
    Pass(milliseconds(1));
    EXPECT_EQ(Fetch("a"), "0-0#" + std::to_string(++count));
  }
}

TEST_F(SharePartitionTest, DeliversPastADelayedRecordUntilTooManyWait) {
  config_.waiting_max = 3;
  Append(2, After(seconds(9)));
  Append(1, After(seconds(-1)));
  Append(1, After(seconds(5)));
  Append(1);
  EXPECT_EQ(Fetch("a"), "2-2#1");
  EXPECT_EQ(state_.NextRead({}, log_.end), std::nullopt);
  EXPECT_EQ(Flush().delayed_count, 3);
  Pass(seconds(5));
  EXPECT_EQ(Fetch("a"), "3-4#1");
}

TEST_F(SharePartitionTest, DeliversTheNextRecordOfAKeyOnceThePreviousEndIsDurable) {
  config_.orders_by_key = true;
  config_.backoff = {.first = seconds(1), .factor = 1, .max = seconds(1)};
  AppendKeys("aba--b");
  EXPECT_EQ(Fetch("m"), "0-1#1 3-4#1");
  Ack("m", 0, 0, kAccept);
  Ack("m", 1, 1, kRelease);
  EXPECT_EQ(Fetch("m"), "");
  Flush();
  EXPECT_EQ(Fetch("m"), "2-2#1");
  FailOver();
  EXPECT_EQ(Fetch("m"), "2-4#1");
  Pass(seconds(2));
  EXPECT_EQ(Fetch("m"), "1-1#2");
  config_.orders_by_key = false;
  EXPECT_EQ(Fetch("m"), "5-5#1");
}

TEST_F(SharePartitionTest, KeepsARecordAndItsKeyUntilItsDeadLetterIsWritten) {
  config_.dead_letter_topic = "dlq.jobs";
  config_.delivery_limit = 2;
  config_.orders_by_key = true;
  AppendKeys("aba");
  Fetch("m");
  Ack("m", {{Offset(0), Offset(1), {kReject, kRelease}}});
  Fetch("m");
  Ack("m", 1, 1, kRelease);
  Flush();
  FailOver();
  EXPECT_EQ(Fetch("m"), "");
  const auto dead = state_.DeadLetters(10);
  ASSERT_EQ(dead.size(), 2u);
  EXPECT_EQ(dead[0].state, RecordState::kRejected);
  EXPECT_EQ(dead[0].attempts, 1);
  EXPECT_EQ(dead[1].state, RecordState::kExhausted);
  EXPECT_EQ(dead[1].attempts, 2);
  state_.Archive(dead[0]);
  EXPECT_EQ(Flush().dead_letter_count, 1);
  config_.dead_letter_topic.clear();
  EXPECT_EQ(Fetch("m"), "2-2#1");
  EXPECT_EQ(state_.awaiting_dead_letter(), 0);
}

TEST_F(SharePartitionTest, PassesOverOffsetsWithoutRecordsAlsoIfTheyHadOneBefore) {
  Append(2);
  log_.end += 3;
  Append(2);
  log_.end += 1;
  EXPECT_EQ(Fetch("a"), "0-1#1 5-6#1");
  EXPECT_EQ(Ack("a", 2, 4, kGap), "NONE");
  state_.ReleaseAll("a", now_);
  log_.spans.front().end = Offset(1);
  EXPECT_EQ(Fetch("a"), "0-0#2 5-6#2");
  EXPECT_EQ(Flush(), (Summary{Offset(0), Offset(8), 3}));
}

TEST_F(SharePartitionTest, FollowsTheLogStartAndLetsMembersFinishWhatTheyHold) {
  Append(2);
  Append(4, After(seconds(9)));
  Fetch("a");
  state_.SetLogStart(Offset(4));
  EXPECT_EQ(Fetch("b"), "");
  EXPECT_EQ(Ack("a", {{Offset(0), Offset(1), {kAccept, kRelease}}}), "NONE");
  EXPECT_EQ(Fetch("b"), "");
  EXPECT_EQ(Flush(), (Summary{Offset(4), Offset(6), 2, 2, 0, 3}));
}

TEST_F(SharePartitionTest, PurgesRecordsInEveryState) {
  config_.dead_letter_topic = "dlq.jobs";
  Append(3);
  Append(2, After(seconds(9)));
  Fetch("a");
  Ack("a", {{Offset(0), Offset(1), {kAccept, kReject}}});
  Append(5);
  EXPECT_EQ(state_.Purge(log_.end), 9);
  Append(1);
  EXPECT_EQ(Fetch("b"), "10-10#1");
  EXPECT_EQ(Ack("a", 2, 2, kAccept), "INVALID_RECORD_STATE");
  EXPECT_EQ(Flush(), (Summary{Offset(10), Offset(11), 1}));
}

TEST_F(SharePartitionTest, GoesBackToTheEndOfATruncatedLogInBoundedWrites) {
  for (int i = 0; i < 300; ++i) Append(kPageOffsets, After(seconds(9)));
  Fetch("a");
  EXPECT_GE(stored_.Flush(state_), 3);
  FailOver();
  while (state_.frontier() > Offset(5)) {
    state_.TruncateTowards(Offset(5));
    EXPECT_EQ(stored_.Flush(state_), 1);
  }
  EXPECT_EQ(stored_.summary(), (Summary{Offset(0), Offset(5), 5, 5}));
}

TEST_F(SharePartitionTest, ReadsUpTheLogAndGivesTheFrontierATurn) {
  Append(10);
  Fetch("a");
  Ack("a", {{Offset(2), Offset(2), {kRelease}}, {Offset(7), Offset(7), {kRelease}}});
  EXPECT_EQ(state_.NextRead(Offset(0), Offset(20)), Offset(2));
  EXPECT_EQ(state_.NextRead(Offset(3), Offset(20)), Offset(7));
  EXPECT_EQ(state_.NextRead(Offset(8), Offset(20)), Offset(10));
  EXPECT_EQ(state_.NextRead(Offset(8), Offset(10)), Offset(2));
  EXPECT_EQ(state_.NextRead(Offset(0), Offset(2)), std::nullopt);
}

// The worst case: no two records share a due time or a key.
TEST_F(SharePartitionTest, KeepsAMillionWaitingRecordsIn64BytesEachThroughAFailover) {
  constexpr int64_t kRecords = 1'000'000;
  config_.orders_by_key = true;
  state_.Configure(config_);
  for (uint64_t i = 1; i <= kRecords; ++i) {
    Append(1, After(milliseconds(1000 + i * 7919 % kRecords)), KeyHash(i * 0x9e3779b97f4a7c15));
    if (i % 50'000 != 0) continue;
    state_.Offer(log_, now_.wall);
    log_ = {log_.end, log_.end};
    Flush();
  }
  EXPECT_EQ(stored_.summary().delayed_count, kRecords);
  EXPECT_LE(state_.allocated_bytes(), 64 * kRecords);
  EXPECT_NEAR(state_.estimated_bytes(), state_.allocated_bytes(), 8 * kRecords);
  FailOver();
  EXPECT_EQ(state_.delayed(), kRecords);
  EXPECT_LE(state_.allocated_bytes(), 64 * kRecords);
  EXPECT_EQ(state_.NextTick(now_), now_.monotonic + seconds(1));
  // One tick does only a small part of the work when they all come due.
  Pass(seconds(2000));
  state_.Tick(now_);
  EXPECT_GT(state_.available(), 0);
  EXPECT_LT(state_.available(), kRecords / 100);
}

TEST(SharePage, KeepsItsFormat) {
  const std::vector<share::Run> runs = {
      {.first = Offset(1025), .end = Offset(1030), .attempts = 1},
      {Offset(1030), Offset(1031), RecordState::kDelayed, 0, WallTime{64}, {}, KeyHash(258)},
      {Offset(2040), Offset(2048), RecordState::kExhausted, 25}};
  const Page page = EncodePage(PageIndex(1), runs);
  using std::string_literals::operator""s;
  EXPECT_EQ(page.bytes, "\x01\x08\x02\x0a\x05\0\0\0\0\0\0\0\x01\x02\x80\x01\xcb\xe2\x0f\x10"s);
  EXPECT_EQ(DecodePage(page), runs);
}

TEST(SharePage, IsRefusedIfItIsMalformedOrOutOfPlace) {
  const Page page = EncodePage(PageIndex(1), {{{Offset(1024), Offset(1030)}}});
  EXPECT_FALSE(DecodePage({page.index, "\x02" + page.bytes.substr(1)}));
  EXPECT_FALSE(DecodePage({page.index, page.bytes.substr(0, 3)}));
  EXPECT_FALSE(DecodePage({PageIndex(-1), page.bytes}));
  EXPECT_FALSE(SharePartition(DefaultConfig(), {.frontier = Offset(1029)}).Restore(page));
  SharePartition state(DefaultConfig(), {.frontier = Offset(1030)});
  EXPECT_TRUE(state.Restore(page));
  EXPECT_FALSE(state.Restore(page));
}

}  // namespace
}  // namespace weir::share
