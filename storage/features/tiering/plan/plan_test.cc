// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>

#include "storage/features/tiering/plan/backlog.h"
#include "storage/features/tiering/plan/commit_plan.h"
#include "storage/features/tiering/plan/object_names.h"
#include "storage/features/tiering/plan/retention_plan.h"
#include "storage/features/tiering/plan/topic_policy.h"
#include "storage/features/tiering/plan/upload_plan.h"

namespace weir::tier {
namespace {

using std::chrono::seconds;

constexpr Instant Second(int64_t count) { return Instant() + seconds(count); }

// Each offset has 10 bytes, and each segment 100 offsets. A segment's timestamp is its end.
LocalLog LogUntil(int64_t end) {
  auto tail_from = [end](Offset from) {
    LogTail tail;
    if (from.value() >= end) return tail;
    tail.bytes = tail.bytes_min = static_cast<uint64_t>(10 * (end - from.value()));
    const int64_t base = from.value() / 100 * 100;
    const int64_t first_end = std::min(base + 100, end);
    tail.first = {Offset(base),
                  Offset(first_end),
                  static_cast<uint64_t>(10 * (first_end - base)),
                  {first_end}};
    if (first_end < end) tail.closed_end = Offset((end - 1) / 100 * 100);
    return tail;
  };
  return {Offset(0), Offset(end), Offset(end), tail_from};
}

class UploadPlanTest : public testing::Test {
 protected:
  UploadPlanTest() {
    config_.retention_ms = config_.retention_bytes = -1;
    config_.segment_bytes = 1000;
    config_.segment_ms = INT64_MAX;
    config_.tiering = {.is_enabled = true, .loss_window_ms = 200'000};
  }

  // The log's records were committed at the time of the first call that saw them.
  UploadPlan Plan(const LocalLog& log, int64_t from, int64_t second = 0) {
    backlog_.Observe(log.high_watermark, Second(second));
    return planner_.Plan(PolicyOf(config_, memory_bytes_), log, backlog_, Offset(from),
                         {Second(second), {1000 + second * 1000}});
  }

  metadata::TopicConfig config_;
  int64_t memory_bytes_ = 1 << 20;
  Backlog backlog_{Offset(0), Second(0)};
  UploadPlanner planner_;
};

TEST_F(UploadPlanTest, ClosedSegmentsAreDueUpToTheLastStableOffset) {
  EXPECT_EQ(Plan(LogUntil(50), 0).limit, std::nullopt);
  LocalLog log = LogUntil(350);
  EXPECT_EQ(Plan(log, 0).limit, Offset(300));
  EXPECT_EQ(Plan(log, 0).bytes, 1000);
  EXPECT_EQ(Plan(log, 300).limit, std::nullopt);
  log.stable_end = Offset(150);
  EXPECT_EQ(Plan(log, 0).limit, Offset(100));
  EXPECT_EQ(Plan(log, 100).limit, std::nullopt);
}

TEST_F(UploadPlanTest, AFullObjectIsDueBeforeItsSegmentCloses) {
  memory_bytes_ = 300;
  EXPECT_EQ(Plan(LogUntil(29), 0).limit, std::nullopt);
  EXPECT_EQ(Plan(LogUntil(35), 0).limit, Offset(35));
  EXPECT_EQ(Plan(LogUntil(35), 0).bytes, 300);
}

TEST_F(UploadPlanTest, EverythingIsDueAfterHalfTheLossWindow) {
  EXPECT_EQ(Plan(LogUntil(10), 0).review_at, Second(100));
  EXPECT_EQ(Plan(LogUntil(20), 0, 99).limit, std::nullopt);
  EXPECT_EQ(Plan(LogUntil(20), 0, 100).limit, Offset(20));
  EXPECT_EQ(Plan(LogUntil(20), 15, 100).limit, Offset(20));
  EXPECT_EQ(Plan(LogUntil(20), 20, 100).review_at, Instant::Never());
  EXPECT_EQ(Plan(LogUntil(30), 20, 110).review_at, Second(210));
}

TEST_F(UploadPlanTest, AnIdlePartitionIsDueWhenLocalRetentionWantsItsRecords) {
  config_.tiering.local_retention_ms = 10'000;
  Plan(LogUntil(10), 0);
  EXPECT_EQ(Plan(LogUntil(20), 0, 8).review_at, Second(18));
}

TEST_F(UploadPlanTest, ALagDelaysASegmentUntilEitherLimitIsReached) {
  config_.tiering.copy_lag_ms = 50'000;
  config_.tiering.copy_lag_bytes = 2000;
  EXPECT_EQ(Plan(LogUntil(299), 0).review_at, Instant() + std::chrono::milliseconds(49'100));
  EXPECT_EQ(Plan(LogUntil(300), 0).limit, Offset(100));
  EXPECT_EQ(Plan(LogUntil(300), 100).limit, std::nullopt);
  EXPECT_EQ(Plan(LogUntil(300), 100, 50).limit, Offset(200));
  config_.tiering.copy_lag_bytes = 0;
  EXPECT_EQ(Plan(LogUntil(300), 100).limit, Offset(200));
}

TEST_F(UploadPlanTest, TheLossWindowAndAReassignmentOverrideALag) {
  config_.tiering.copy_lag_ms = -1;
  EXPECT_EQ(Plan(LogUntil(250), 0).review_at, Second(100));
  planner_.SetMoving(true, Offset(250));
  EXPECT_EQ(Plan(LogUntil(250), 0).limit, Offset(250));
  planner_.SetMoving(true, Offset(260));
  EXPECT_EQ(Plan(LogUntil(260), 250).limit, std::nullopt);
  EXPECT_EQ(Plan(LogUntil(310), 250).limit, Offset(300));
}

TEST_F(UploadPlanTest, NothingIsDueWhileCopyingIsDisabled) {
  config_.tiering.is_copy_disabled = true;
  Plan(LogUntil(500), 0);
  EXPECT_EQ(Plan(LogUntil(500), 0, 1000).limit, std::nullopt);
}

TEST(Backlog, NeverTakesARecordForYoungerThanItIs) {
  Backlog backlog(Offset(0), Second(0));
  for (int64_t i = 0; i < 1000; ++i) backlog.Observe(Offset(i + 1), Second(i));
  for (int64_t i = 0; i < 1000; ++i) {
    backlog.DropBelow(Offset(i));
    EXPECT_LE(backlog.CommittedAt(Offset(i)), Second(i));
    EXPECT_GE(backlog.CommittedAt(Offset(i)), Second(i - 150));
  }
}

TEST(Backlog, ClaimsNoCompletenessBelowInheritedRecords) {
  Backlog backlog(Offset(10), Second(0));
  backlog.Observe(Offset(20), Second(5));
  EXPECT_EQ(backlog.CompleteUntil(Offset(9), Second(9)), std::nullopt);
  EXPECT_EQ(backlog.CompleteUntil(Offset(10), Second(9)), Second(5));
  EXPECT_EQ(backlog.CompleteUntil(Offset(20), Second(9)), Second(9));
}

TEST(Backlog, BelievesOnlyPlausibleTimestamps) {
  const Root root{.activated_at = {1000}, .complete_until = {4000}};
  EXPECT_EQ(InheritedAge(root, {7000}, {9000}), seconds(2));
  for (const WallTime timestamp : {kNoTime, WallTime{2000}, WallTime{INT64_MAX}}) {
    EXPECT_EQ(InheritedAge(root, timestamp, {9000}), seconds(5));
  }
}

// Offsets 0 to 199 in two objects.
const metadata::RemoteLog kRemote{.generation = 4,
                                  .is_active = true,
                                  .start = Offset(0),
                                  .end = Offset(200),
                                  .last_epoch = LeaderEpoch(1),
                                  .clean_end = Offset(100),
                                  .bytes = 2000,
                                  .root = {}};
const Root kRoot{.manifest = ObjectId(),
                 .floor = {LeaderEpoch(1), 8},
                 .object_count = 2,
                 .oldest = {Offset(100), 1000, {100}},
                 .complete_until = {50}};

TEST(RetentionPlan, CountsEachOffsetOnce) {
  auto drops = [](uint64_t limit) {
    return PlanExpiry({{}, limit}, kRemote, kRoot, LogUntil(350), std::nullopt).drops_objects;
  };
  EXPECT_FALSE(drops(2501));
  EXPECT_TRUE(drops(2500));
}

TEST(RetentionPlan, NeedsAnAgreedTimeToExpireByAge) {
  auto plan = [](int64_t ms, std::optional<WallTime> now) {
    return PlanExpiry({ms, {}}, kRemote, kRoot, LogUntil(350), now);
  };
  EXPECT_FALSE(plan(1000, WallTime{1100}).drops_objects);
  EXPECT_EQ(plan(1000, WallTime{1100}).expires_in, std::chrono::milliseconds(1));
  EXPECT_TRUE(plan(1000, WallTime{1101}).drops_objects);
  EXPECT_FALSE(plan(0, std::nullopt).drops_objects);
  EXPECT_GT(plan(INT64_MAX, WallTime{0}).expires_in, std::chrono::years(1));
}

TEST(RetentionPlan, ExpiresLocalSegmentsOnlyAfterAllObjectsAndBelowTheHighWatermark) {
  LocalLog log = LogUntil(550);
  EXPECT_EQ(PlanExpiry({0, {}}, kRemote, kRoot, log, WallTime{9000}).start, Offset(0));
  metadata::RemoteLog empty = kRemote;
  empty.start = empty.end;
  empty.bytes = 0;
  EXPECT_EQ(PlanExpiry({{}, 1500}, empty, {}, log, std::nullopt).start, Offset(400));
  EXPECT_EQ(PlanExpiry({0, {}}, empty, {}, log, WallTime{9000}).start, Offset(550));
  log.high_watermark = Offset(399);
  EXPECT_EQ(PlanExpiry({0, {}}, empty, {}, log, WallTime{9000}).start, Offset(300));
}

TEST(CommitPlan, ALaterStartKeepsTheManifestUntilItReachesTheEnd) {
  const metadata::RemoteLog kept = ChangedLog(kRemote, kRoot, {.start = Offset(199)});
  EXPECT_EQ(kept.generation, 5);
  EXPECT_EQ(kept.last_epoch, LeaderEpoch(1));
  EXPECT_EQ(DecodeRoot(kept.root), kRoot);

  const metadata::RemoteLog empty = ChangedLog(kRemote, kRoot, {.start = Offset(250)});
  EXPECT_EQ(empty.end, Offset(250));
  EXPECT_EQ(empty.last_epoch, kNoLeaderEpoch);
  EXPECT_EQ(empty.bytes, 0);
  EXPECT_EQ(DecodeRoot(empty.root), (Root{.floor = kRoot.floor, .complete_until = {50}}));
}

TEST(CommitPlan, TheRootSummarizesANewManifest) {
  const auto content = std::make_shared<const Manifest>(Manifest{
      {{.id = {}, .base = Offset(100), .end = Offset(200), .bytes = 10, .largest_timestamp = {9}},
       {.id = {},
        .base = Offset(200),
        .end = Offset(300),
        .bytes = 20,
        .largest_timestamp = {7}}}});
  const metadata::RemoteLog log =
      ChangedLog(kRemote, kRoot,
                 {.end = Offset(300),
                  .last_epoch = LeaderEpoch(2),
                  .manifest = WrittenManifest{ObjectId(), content, Offset(100)},
                  .leaves_garbage = true});
  EXPECT_EQ(log.start, Offset(100));
  EXPECT_EQ(log.last_epoch, LeaderEpoch(2));
  EXPECT_EQ(log.bytes, 30);
  const Root root = DecodeRoot(log.root).value();
  EXPECT_EQ(root.oldest, (Root::OldestObject{Offset(200), 10, {9}}));
  EXPECT_EQ(root.largest_timestamp, WallTime{9});
  EXPECT_EQ(root.discard_count, 1);
}

TEST(CommitPlan, TheFloorSurvivesTurningTieringOffAndOn) {
  const metadata::RemoteLog off = DeactivatedLog(kRemote, kRoot, {});
  const metadata::RemoteLog on =
      ActivatedLog(off, DecodeRoot(off.root).value(), {.start = Offset(70)}, {123});
  EXPECT_EQ(on.generation, 6);
  EXPECT_EQ(on.end, Offset(70));
  EXPECT_EQ(on.clean_end, Offset(0));
  EXPECT_EQ(DecodeRoot(on.root),
            (Root{.floor = kRoot.floor, .activated_at = {123}, .discard_count = 1}));
}

TEST(ObjectNames, TheFloorStaysBelowWhatMayStillBeCommitted) {
  ObjectNames names(LeaderEpoch(3));
  names.SkipTo({LeaderEpoch(2), 50});
  names.SkipTo({LeaderEpoch(3), 10});
  const Serial first = names.Hold();
  EXPECT_EQ(names.Next(0).serial.sequence, 10);
  const Serial second = names.Hold();
  names.Next(0);
  EXPECT_EQ(names.Floor().sequence, 10);
  EXPECT_EQ(names.Floor({second}).sequence, 10);
  EXPECT_EQ(names.Floor({first}).sequence, 11);
  EXPECT_EQ(names.Floor({first, second}).sequence, 12);
}

TEST(ObjectNames, GarbageIsReportedUntilAFloorHasPassedIt) {
  ObjectNames names(LeaderEpoch(0));
  const Serial hold = names.Hold();
  names.Next(0);
  names.AddGarbage();
  EXPECT_FALSE(names.CanReportGarbage());
  names.Reported(names.ReportOf(names.Floor()));
  names.Release(hold);
  EXPECT_TRUE(names.CanReportGarbage());
  const int64_t report = names.ReportOf(names.Floor());
  names.AddGarbage();
  names.Reported(report);
  EXPECT_TRUE(names.has_garbage());
  names.Reported(names.ReportOf(names.Floor()));
  EXPECT_FALSE(names.has_garbage());
}

}  // namespace
}  // namespace weir::tier
