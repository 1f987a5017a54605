// SPDX-License-Identifier: Apache-2.0
#include "storage/failover/disk_monitor.h"

#include <gtest/gtest.h>

#include <chrono>
#include <utility>
#include <vector>

#include "tests/sim/world.h"

namespace weir::failover {
namespace {

using std::chrono::milliseconds;

class DiskMonitorTest : public testing::Test, private host::DiskSensor {
 protected:
  // Reads as heartbeats do, and returns the last reading.
  DiskReading ReadFor(int seconds) {
    DiskReading reading;
    for (int i = 0; i < 4 * seconds; ++i) {
      world_.RunFor(milliseconds(250));
      if (done_) std::exchange(done_, nullptr)(unloaded_);
      reading = monitor_.Read(image_);
    }
    return reading;
  }

  host::DiskActivity activity_{.latency = milliseconds(150)};
  Result<Duration> unloaded_ = milliseconds(140);
  metadata::Image image_;
  int probes_ = 0;

 private:
  host::DiskActivity Activity() override { return activity_; }
  void Probe(Duration /*fast*/, Callback<void(Result<Duration>)> done) override {
    ++probes_;
    done_ = std::move(done);
  }

  Callback<void(Result<Duration>)> done_;
  sim::World world_{1};
  DiskMonitor monitor_{world_.AddProcess("node").host().clock, *this};
};

TEST_F(DiskMonitorTest, NeverProbesADiskThatIsFastOrIdle) {
  activity_.latency = milliseconds(99);
  ReadFor(10);
  activity_.latency.reset();
  ReadFor(10);
  EXPECT_EQ(probes_, 0);
}

TEST_F(DiskMonitorTest, ProbesForHealthWhereSelfHealingIsOff) {
  image_.configs.Set({metadata::ConfigScope::kCluster, "", "weir.self.healing.enable"}, "false");
  EXPECT_EQ(ReadFor(2).probe, milliseconds(140));
}

TEST_F(DiskMonitorTest, TriesAgainSoonAfterABurstOfWriteback) {
  unloaded_ = Fail(Error::Kind::kInUse, "writeback");
  EXPECT_EQ(ReadFor(60).probe, std::nullopt);
  unloaded_ = milliseconds(140);
  EXPECT_EQ(ReadFor(3).probe, milliseconds(140));
}

TEST_F(DiskMonitorTest, ForgetsAProbeWhenTheDiskNoLongerBecomesIdle) {
  ReadFor(2);
  unloaded_ = Fail(Error::Kind::kUnavailable, "not idle");
  EXPECT_EQ(ReadFor(10).probe, std::nullopt);
}

TEST_F(DiskMonitorTest, ForgetsAProbeWhenTheDiskIsFastAgain) {
  EXPECT_EQ(ReadFor(2).probe, milliseconds(140));
  activity_.latency = milliseconds(1);
  EXPECT_EQ(ReadFor(1).probe, std::nullopt);
}

TEST_F(DiskMonitorTest, ProbesASlowDiskRarelyAlthoughItIsOftenIdle) {
  for (int i = 0; i < 30; ++i) {
    activity_.latency = milliseconds(150);
    ReadFor(3);
    activity_.latency.reset();
    ReadFor(1);
  }
  EXPECT_LE(probes_, 10);
}

TEST_F(DiskMonitorTest, ProbesASlowDiskRarelyAndABusyOneOften) {
  ReadFor(120);
  EXPECT_LE(std::exchange(probes_, 0), 10);
  unloaded_ = milliseconds(1);
  ReadFor(120);
  EXPECT_GE(probes_, 25);
}

TEST_F(DiskMonitorTest, ProbesSoonForANewController) {
  ReadFor(16);
  probes_ = 0;
  image_.opened_term = Term(2);
  ReadFor(1);
  EXPECT_EQ(probes_, 1);
}

TEST_F(DiskMonitorTest, ProbesSoonAfterAHang) {
  activity_.stall = milliseconds(5000);
  ReadFor(16);
  probes_ = 0;
  activity_.stall = {};
  ReadFor(1);
  EXPECT_EQ(probes_, 1);
}

}  // namespace
}  // namespace weir::failover
