// SPDX-License-Identifier: Apache-2.0
#include "common/telemetry/memory_limit.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <string>

namespace weir::telemetry {
namespace {

std::optional<int64_t> LimitWith(const std::string& groups,
                                 std::map<std::string, std::string> files) {
  const std::string root = testing::TempDir() + "/machine";
  std::filesystem::remove_all(root);
  files["../../../proc/self/cgroup"] = groups;
  for (const auto& [name, text] : files) {
    const auto path = (std::filesystem::path(root) / "sys/fs/cgroup" / name).lexically_normal();
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path) << text << "\n";
  }
  return MemoryLimit(root);
}

TEST(MemoryLimit, IsTheLeastOfTheGroupsAbove) {
  EXPECT_EQ(
      LimitWith("0::/a/b/c",
                {{"a/memory.max", "100"}, {"a/b/memory.max", "200"}, {"a/b/c/memory.max", "max"}}),
      100);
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

}  // namespace
}  // namespace weir::telemetry
