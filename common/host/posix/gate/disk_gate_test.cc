// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/gate/disk_gate.h"

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <thread>
#include <vector>

namespace weir::host {
namespace {

using Kind = DiskOperation::Kind;

TEST(DiskGate, CoversABackgroundOperationWithSlicesWhileAProducerWaits) {
  DiskGate gate(std::chrono::nanoseconds(1));
  const DiskGate::Turn sync(gate, {Kind::kSync, 4096});
  constexpr size_t kBytes = (4 << 20) + 1;
  size_t covered = 0;
  int slices = 0;
  gate.RunInBackground(kBytes, [&](size_t from, size_t count) {
    EXPECT_EQ(from, covered);
    covered += count;
    ++slices;
    return true;
  });
  EXPECT_EQ(covered, kBytes);
  EXPECT_GT(slices, 8);
}

TEST(DiskGate, EarlierLazyWritesExplainAStallOnlyIfTheKernelWritesBackDuringIt) {
  static bool is_writing_back = false;
  is_writing_back = false;
  DiskGate gate(DiskScheduler::kDefaultBackgroundDelay, [] { return is_writing_back; });
  {
    const DiskGate::Turn burst(gate, {Kind::kLazyWrite, 100 << 20});
  }
  const DiskGate::Turn sync(gate, {Kind::kSync, 4096});
  while (gate.Activity().stall < std::chrono::milliseconds(150)) std::this_thread::yield();
  EXPECT_EQ(gate.Activity().pending_bytes, 4096U);
  for (const bool now : {true, false}) {
    is_writing_back = now;
    EXPECT_GT(gate.Activity().pending_bytes, 4096U);
  }
}

TEST(DiskGate, LetsNothingRunBesideAProbe) {
  DiskGate gate;
  std::atomic<int> running = 0;
  std::vector<std::jthread> threads;
  for (const Kind kind : {Kind::kSync, Kind::kBackground, Kind::kBackground, Kind::kDirectWrite}) {
    threads.emplace_back([&, kind](const std::stop_token& stop) {
      while (!stop.stop_requested()) {
        const DiskGate::Turn turn(gate, {kind, 4096});
        ++running;
        std::this_thread::yield();
        --running;
      }
    });
  }
  for (int probes = 0; probes < 100; ++probes) {
    while (running == 0) std::this_thread::yield();
    const DiskGate::Turn probe(gate, {Kind::kProbe, 4096});
    if (probe.bytes() > 0) EXPECT_EQ(running, 0);
  }
}

}  // namespace
}  // namespace weir::host
