// SPDX-License-Identifier: Apache-2.0
#include "common/host/scheduling/disk_scheduler.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>

namespace weir::host {
namespace {

using std::chrono::microseconds;
using std::chrono::seconds;

class DiskSchedulerTest : public testing::Test {
 protected:
  using Kind = DiskOperation::Kind;
  static constexpr uint64_t kSlice = DiskScheduler::kSliceBytes;
  static constexpr uint64_t kLarge = 64 << 20;

  DiskScheduler::Ticket Add(Kind kind, uint64_t bytes = 4096) {
    return scheduler_.Add({kind, bytes}, now_);
  }
  std::optional<uint64_t> Try(DiskScheduler::Ticket ticket) {
    return scheduler_.TryStart(ticket, now_);
  }
  DiskScheduler::Ticket Start(Kind kind, uint64_t bytes = 4096) {
    const auto ticket = Add(kind, bytes);
    EXPECT_TRUE(Try(ticket));
    return ticket;
  }
  void End(DiskScheduler::Ticket ticket) { scheduler_.End(ticket, now_); }
  // Replays beside a producer for a second, and returns the size of the last slice.
  uint64_t SliceAt(uint64_t megabytes_per_second, Duration latency = {}) {
    uint64_t slice = 0;
    for (const Instant end = now_ + seconds(1); now_ < end;) {
      const auto sync = Start(Kind::kSync);
      now_ = now_ + latency;
      End(sync);
      const auto read = Add(Kind::kBackground, kLarge);
      slice = Try(read).value_or(0);
      now_ = now_ + latency + microseconds(1 + (slice / megabytes_per_second));
      End(read);
    }
    return slice;
  }

  Instant now_;
  DiskScheduler scheduler_;
};

TEST_F(DiskSchedulerTest, TheBackgroundIsNotLimitedWhileNoProducerWaits) {
  End(Start(Kind::kSync));
  now_ = now_ + DiskScheduler::kForegroundLasts;
  End(Start(Kind::kLazySync));
  EXPECT_EQ(Try(Add(Kind::kBackground, kLarge)), kLarge);
  EXPECT_EQ(Try(Add(Kind::kBackground, kLarge)), kLarge);
}

TEST_F(DiskSchedulerTest, TheBackgroundIsNotLimitedWhereThatIsTurnedOff) {
  scheduler_ = DiskScheduler(Duration());
  EXPECT_EQ(SliceAt(100), kLarge);
}

TEST_F(DiskSchedulerTest, ASliceIsWhatTheDeviceMovesInTheAllowedDelay) {
  EXPECT_EQ(SliceAt(20), kSlice);
  EXPECT_NEAR(SliceAt(2000), 4'000'000, kSlice);
  EXPECT_NEAR(SliceAt(300), 600'000, kSlice);
}

TEST_F(DiskSchedulerTest, TheDevicesOwnLatencyIsNoQueue) {
  SliceAt(500, microseconds(5000));
  EXPECT_NEAR(SliceAt(500, microseconds(5000)), 2'500'000, kSlice);
  EXPECT_NEAR(SliceAt(500), 1'000'000, kSlice);
}

TEST_F(DiskSchedulerTest, ALatencyThatVariesDoesNotCloseTheWindow) {
  SliceAt(500, microseconds(5000));
  uint64_t slice = 0;
  for (int i = 0; i < 150; ++i) {
    const auto write = Add(Kind::kBackground, kLarge);
    slice = Try(write).value_or(0);
    now_ = now_ + microseconds((i % 3 == 0 ? 15'000 : 5000) + (slice / 500));
    End(write);
  }
  EXPECT_GT(slice, 1'000'000U);
}

TEST_F(DiskSchedulerTest, TheBackgroundsQueueIsNotTakenForTheDevicesLatency) {
  uint64_t slice = 0;
  for (const Instant end = now_ + seconds(300); now_ < end;) {
    const auto read = Add(Kind::kBackground, kLarge);
    now_ = now_ + DiskScheduler::kMeasuringPause;
    slice = Try(read).value_or(0);
    const auto sync = Start(Kind::kSync);
    now_ = now_ + microseconds(slice / 500);
    End(read);
    End(sync);
  }
  EXPECT_LT(slice, 1'500'000U);
}

TEST_F(DiskSchedulerTest, ALongReplayDoesNotWidenTheWindow) {
  const uint64_t first = SliceAt(80);
  uint64_t largest = 0;
  for (const Instant end = now_ + seconds(60); now_ < end;) {
    auto read = Add(Kind::kBackground, kLarge);
    std::optional<uint64_t> slice;
    while (!(slice = Try(read))) {
      const auto alone = Start(Kind::kSync);
      now_ = now_ + microseconds(300);
      End(alone);
    }
    largest = std::max(largest, *slice);
    // The write and the flush of a sync each wait behind a slice.
    const auto sync = Start(Kind::kSync);
    now_ = now_ + microseconds(*slice / 80);
    End(read);
    now_ = now_ + microseconds(300 + (*slice / 80));
    End(sync);
  }
  EXPECT_EQ(largest, first);
}

TEST_F(DiskSchedulerTest, BackgroundOperationsTakeTurnsAndSyncsPassThem) {
  SliceAt(20);
  const auto first = Start(Kind::kBackground);
  const auto second = Add(Kind::kBackground);
  const auto third = Add(Kind::kBackground);
  EXPECT_FALSE(Try(second));
  End(Start(Kind::kSync));
  End(first);
  EXPECT_FALSE(Try(third));
  EXPECT_TRUE(Try(second));
}

TEST_F(DiskSchedulerTest, TheBackgroundGetsAsMuchOfTheQueueAsProducersTake) {
  SliceAt(20);
  Start(Kind::kSync, 4 << 20);
  EXPECT_EQ(Try(Add(Kind::kBackground, kLarge)), 4U << 20);
}

TEST_F(DiskSchedulerTest, AReadThatHangsDoesNotStopAllOthers) {
  SliceAt(20);
  Start(Kind::kBackground);
  const auto next = Add(Kind::kBackground);
  EXPECT_FALSE(Try(next));
  now_ = now_ + DiskScheduler::kBackgroundWaitMax;
  EXPECT_TRUE(Try(next));
}

TEST_F(DiskSchedulerTest, AProbeRunsAlone) {
  const auto running = Start(Kind::kSync);
  const auto probe = Add(Kind::kProbe);
  const auto later = Add(Kind::kSync);
  EXPECT_FALSE(Try(probe));
  EXPECT_FALSE(Try(later));
  End(Start(Kind::kWrite));
  End(running);
  EXPECT_EQ(Try(probe), 4096U);
  EXPECT_FALSE(Try(later));
  End(probe);
  EXPECT_TRUE(Try(later));
}

TEST_F(DiskSchedulerTest, AProbeGivesUpWhereTheDiskDoesNotBecomeIdle) {
  Start(Kind::kBackground);
  const auto probe = Add(Kind::kProbe);
  const auto later = Add(Kind::kSync);
  now_ = now_ + DiskScheduler::kProbeHoldMax;
  EXPECT_TRUE(Try(later));
  EXPECT_EQ(Try(probe), 0U);
  End(probe);
}

TEST_F(DiskSchedulerTest, AProbeDoesNotWaitForALargeSync) {
  const auto large = Start(Kind::kLazySync, kLarge);
  EXPECT_EQ(Try(Add(Kind::kProbe)), 0U);
  End(large);
  EXPECT_TRUE(Try(Add(Kind::kSync)));
}

TEST_F(DiskSchedulerTest, ManyLazyWritesMayKeepTheDiskBusy) {
  End(Start(Kind::kLazyWrite, kLarge / 2));
  EXPECT_FALSE(scheduler_.MayBeWritingBack(now_));
  End(Start(Kind::kLazyWrite, kLarge));
  EXPECT_TRUE(scheduler_.MayBeWritingBack(now_));
}

}  // namespace
}  // namespace weir::host
