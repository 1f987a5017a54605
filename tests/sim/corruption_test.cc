// SPDX-License-Identifier: Apache-2.0
#include "tests/sim/corruption.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/sim/chance.h"
#include "tests/sim/file_tree.h"

namespace weir::sim {
namespace {

constexpr uint64_t kCorruptionSeeds = 1000;

FileTree TreeOf(const std::vector<std::string>& paths) {
  FileTree files;
  for (const std::string& path : paths) {
    std::string contents;
    while (contents.size() < 5000) contents += path + std::to_string(contents.size());
    files.Create(path).value()->content.Write(0, contents);
  }
  return files;
}

TEST(Corruption, StrikesEveryGivenFileInEveryWayAndNoOther) {
  const std::vector<std::string> targets = {"0.log", "0.unheard-of", "journal"};
  const FileTree intact = TreeOf({"0.log", "0.unheard-of", "identity", "journal"});
  std::set<std::pair<std::string, CorruptionKind>> seen;
  for (uint64_t seed = 1; seed <= kCorruptionSeeds; ++seed) {
    Chance chance(seed);
    FileTree files = intact.Copy();
    const Corruption corruption =
        CorruptFile(chance, files, FileTree(), targets).value_or(Corruption());
    seen.emplace(corruption.path, corruption.kind);
    for (const std::string& path : intact.Files()) {
      const auto now = files.Find(path);
      const bool is_intact = now && now->content.now() == intact.Find(path)->content.now();
      ASSERT_EQ(is_intact, path != corruption.path) << path << ", seed " << seed;
    }
  }
  EXPECT_EQ(seen.size(), targets.size() * (static_cast<size_t>(CorruptionKind::kMissingFile) + 1));
}

TEST(Corruption, PrefersTheLastWriteWhereverItIs) {
  const std::vector<std::string> targets = {"journal"};
  FileTree earlier;
  earlier.Create("journal").value()->content.Write(0, std::string(64 << 10, 'o'));
  uint64_t hits = 0;
  for (uint64_t seed = 1; seed <= kCorruptionSeeds; ++seed) {
    Chance chance(seed);
    FileTree files = earlier.Copy();
    files.Find("journal")->content.Write(8192, std::string(512, 'n'));
    const std::optional<Corruption> corruption = CorruptFile(chance, files, earlier, targets);
    if (corruption && corruption->from() / 512 == 8192 / 512) ++hits;
  }
  EXPECT_GT(hits, kCorruptionSeeds / 3);
}

}  // namespace
}  // namespace weir::sim
