// SPDX-License-Identifier: Apache-2.0
#include "common/telemetry/memory_limit.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <string>

#include "common/telemetry/cpu_limit.h"

namespace weir::telemetry {
namespace {

std::string MachineWith(const std::string& groups, std::map<std::string, std::string> files) {
  const std::string root = testing::TempDir() + "/machine";
  std::filesystem::remove_all(root);
  files["../../../proc/self/cgroup"] = groups;
  for (const auto& [name, text] : files) {
    const auto path = (std::filesystem::path(root) / "sys/fs/cgroup" / name).lexically_normal();
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path) << text << "\n";
  }
  return root;
}

std::optional<int64_t> LimitWith(const std::string& groups,
                                 const std::map<std::string, std::string>& files) {
  return MemoryLimit(MachineWith(groups, files));
}

TEST(MemoryLimit, IsTheLeastOfTheGroupsAbove) {
  EXPECT_EQ(
      LimitWith("0::/a/b/c",
                {{"a/memory.max", "100"}, {"a/b/memory.max", "200"}, {"a/b/c/memory.max", "max"}}),
      100);
}

TEST(MemoryLimit, IsTheLowerOfHighAndMax) {
  EXPECT_EQ(LimitWith("0::/a", {{"a/memory.high", "100"}, {"a/memory.max", "max"}}), 100);
  EXPECT_EQ(LimitWith("0::/a/b", {{"a/memory.high", "100"}, {"a/b/memory.max", "200"}}), 100);
  EXPECT_EQ(LimitWith("0::/a", {{"a/memory.high", "max"}, {"a/memory.max", "200"}}), 200);
}

TEST(MemoryLimit, IsAtTheTopInAContainer) {
  EXPECT_EQ(LimitWith("0::/", {{"memory.max", "100"}}), 100);
  EXPECT_EQ(LimitWith("4:memory:/kubepods/x\n0::/", {{"memory/memory.limit_in_bytes", "100"}}),
            100);
}

TEST(MemoryLimit, IsNothingWhereNoneIsSet) {
  EXPECT_EQ(LimitWith("0::/", {{"memory.max", "max"}}), std::nullopt);
  EXPECT_EQ(LimitWith("4:memory:/", {{"memory/memory.limit_in_bytes", "9223372036854771712"}}),
            std::nullopt);
}

TEST(CpuLimit, IsTheLowestQuotaRoundedUp) {
  EXPECT_EQ(CpuLimit(MachineWith("0::/a/b/c", {{"a/cpu.max", "800000 100000"},
                                               {"a/b/cpu.max", "250000 100000"},
                                               {"a/b/c/cpu.max", "max 100000"}})),
            3);
  EXPECT_EQ(
      CpuLimit(MachineWith("3:cpu,cpuacct:/kubepods/x", {{"cpu/cpu.cfs_quota_us", "400000"},
                                                         {"cpu/cpu.cfs_period_us", "100000"}})),
      4);
}

TEST(CpuLimit, IsNothingWithoutAQuota) {
  EXPECT_EQ(CpuLimit(MachineWith("0::/", {{"cpu.max", "max 100000"}})), std::nullopt);
  EXPECT_EQ(CpuLimit(MachineWith(
                "3:cpu:/", {{"cpu/cpu.cfs_quota_us", "-1"}, {"cpu/cpu.cfs_period_us", "100000"}})),
            std::nullopt);
}

}  // namespace
}  // namespace weir::telemetry
