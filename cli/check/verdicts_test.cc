// SPDX-License-Identifier: Apache-2.0
#include "cli/check/verdicts.h"

#include <gtest/gtest.h>
#include <linux/magic.h>

namespace weir::cli {
namespace {

Machine Fit() {
  return {.open_files = 65536,
          .memory_bytes = 4'000'000'000,
          .now = {1'800'000'000'000},
          .is_clock_synchronized = true,
          .folders = {{.path = "/a",
                       .device = 1,
                       .file_system = XFS_SUPER_MAGIC,
                       .free_bytes = 50'000'000'000,
                       .total_bytes = 100'000'000'000}},
          .ports = {{":9092", ""}}};
}

// "check!" for a failure, "check?" for a warning.
std::string Faults(const Machine& machine, const Needs& needs = {}) {
  std::string faults;
  for (const Verdict& each : Judge(machine, needs)) {
    EXPECT_EQ(each.advice.empty(), each.status == Verdict::Status::kOk);
    if (!each.advice.empty())
      faults += each.check + (each.status == Verdict::Status::kFailed ? "!" : "?");
  }
  return faults;
}

TEST(Verdicts, GoByWhatTheServiceNeeds) {
  EXPECT_EQ(Faults(Fit()), "");
  EXPECT_EQ(Faults(Fit(), {.memory_mib = 8000, .min_free_mib = 60000}), "memory!free_space!");
  Machine small = Fit();
  small.open_files = 4096;
  small.memory_bytes = 512 << 20;
  EXPECT_EQ(Faults(small), "open_files?memory?");
  EXPECT_EQ(Faults(small, {.is_storage = false}), "");
}

TEST(Verdicts, WarnOfWhatWorksBadly) {
  Machine machine = Fit();
  machine.is_clock_synchronized = false;
  machine.folders.push_back(
      {"/b", "", 1, TMPFS_MAGIC, 5'000'000'000, 100'000'000'000, std::chrono::milliseconds(30)});
  EXPECT_EQ(Faults(machine), "clock?folder?file_system?free_space?sync?");
}

TEST(Verdicts, FailWhatDoesNotWork) {
  EXPECT_EQ(Faults({.open_files = 64,
                    .file_bytes_max = 1000,
                    .folders = {{"/a", "Read-only"}},
                    .ports = {{":1", "In use"}}}),
            "open_files!file_size!memory!clock!folder!port!");
}

}  // namespace
}  // namespace weir::cli
