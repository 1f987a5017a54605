// SPDX-License-Identifier: Apache-2.0
#include "common/host/scheduling/disk_meter.h"

#include <gtest/gtest.h>

#include <chrono>
#include <vector>

namespace weir::host {
namespace {

using Kind = DiskOperation::Kind;
using std::chrono::milliseconds;

class DiskMeterTest : public testing::Test {
 protected:
  void Run(DiskOperation operation, int ms) {
    const DiskMeter::Ticket ticket = meter_.Start(operation, now_);
    Wait(ms);
    meter_.End(ticket, now_);
  }
  void Wait(int ms) { now_ = now_ + milliseconds(ms); }
  DiskActivity Read() { return meter_.Read(now_); }

  Instant now_;
  DiskMeter meter_;
};

TEST_F(DiskMeterTest, AnIdleDiskHasNoLatencyAtAll) {
  EXPECT_EQ(Read().latency, std::nullopt);
  Run({Kind::kSync, 4096}, 150);
  EXPECT_EQ(Read().latency, milliseconds(150));
  Wait(2000);
  EXPECT_EQ(Read().latency, std::nullopt);
}

TEST_F(DiskMeterTest, OneSlowSyncCountsOnlyWhileItLasts) {
  Run({Kind::kSync, 4096}, 1);
  const DiskMeter::Ticket slow = meter_.Start({Kind::kSync, 4096}, now_);
  Wait(500);
  EXPECT_EQ(Read().latency, milliseconds(500));
  meter_.End(slow, now_);
  EXPECT_EQ(Read().latency, milliseconds(1));
}

TEST_F(DiskMeterTest, EmptySyncsLargeSyncsAndReadsSayNothingOfTheLatency) {
  Run({Kind::kLazySync, 0}, 1);
  Run({Kind::kSync, 100 << 20}, 900);
  Run({Kind::kBackground, 4096}, 1);
  EXPECT_EQ(Read().latency, std::nullopt);
}

TEST_F(DiskMeterTest, ASyncDoesNotStallWhileTheReadsAheadOfItComplete) {
  const auto first = meter_.Start({Kind::kBackground, 16 << 20}, now_);
  const auto second = meter_.Start({Kind::kBackground, 16 << 20}, now_);
  meter_.Start({Kind::kSync, 4096}, now_);
  for (const auto read : {first, second}) {
    now_ = now_ + milliseconds(1600);
    meter_.End(read, now_);
  }
  now_ = now_ + milliseconds(10);
  EXPECT_EQ(Read().stall, milliseconds(10));
}

TEST_F(DiskMeterTest, AReadThatHangsStallsAlthoughThePageCacheServesOthers) {
  meter_.Start({Kind::kBackground, 4096}, now_);
  Run({Kind::kBackground, 4096}, 500);
  EXPECT_EQ(Read().stall, Duration());
  Run({Kind::kBackground, 4096}, 2500);
  EXPECT_EQ(Read().stall, milliseconds(3000));
}

TEST_F(DiskMeterTest, AStallEndsOnlyWithProgressOfTheSameKind) {
  meter_.Start({Kind::kLazySync, 4096}, now_);
  Run({Kind::kWrite, 4096}, 1000);
  Run({Kind::kBackground, 4096}, 1000);
  Run({Kind::kLazySync, 0}, 1000);
  EXPECT_EQ(Read().stall, milliseconds(3000));
  Run({Kind::kLazySync, 4096}, 1000);
  EXPECT_EQ(Read().stall, milliseconds(0));
}

TEST_F(DiskMeterTest, ASyncThatOnlyLaterOnesPassIsStuck) {
  meter_.Start({Kind::kSync, 4096}, now_);
  for (int i = 0; i < 300; ++i) Run({Kind::kSync, 1 << 20}, 10);
  EXPECT_EQ(Read().stall, milliseconds(3000));
  EXPECT_EQ(Read().pending_bytes, 9U * 4096);
}

TEST_F(DiskMeterTest, ASyncAtTheEndOfAMovingQueueIsNotStuck) {
  std::vector<DiskMeter::Ticket> ahead(10);
  for (DiskMeter::Ticket& each : ahead) each = meter_.Start({Kind::kSync, 4096}, now_);
  meter_.Start({Kind::kSync, 4096}, now_);
  for (const DiskMeter::Ticket& each : ahead) {
    Wait(500);
    meter_.End(each, now_);
  }
  EXPECT_EQ(Read().stall, milliseconds(0));
}

TEST_F(DiskMeterTest, LazyWritesCountAsPendingUntilTheKernelHasWrittenThemBack) {
  Run({Kind::kWrite, 5 << 20}, 0);
  Run({Kind::kLazyWrite, 30 << 20}, 0);
  meter_.Start({Kind::kSync, 1 << 20}, now_);
  EXPECT_EQ(Read().pending_bytes, 31U << 20);
  Wait(300'000);
  EXPECT_LT(Read().pending_bytes, (1U << 20) + 4096);
}

}  // namespace
}  // namespace weir::host
