// SPDX-License-Identifier: Apache-2.0
// When a process may say that another one can be stopped: whoever replaces them one by one goes by
// nothing else.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include "controller/controller.h"
#include "storage/storage_node.h"
#include "tests/cluster/cluster.h"

namespace weir::cluster {
namespace {

using std::chrono::seconds;

class Readiness : public testing::Test {
 protected:
  Readiness() : cluster_(5, {.controllers = 3, .nodes = 3}) {
    EXPECT_TRUE(cluster_.Boot()) << cluster_.Ailments();
    EXPECT_TRUE(cluster_.CreateTopic("numbers", 4, 3, {{"min.insync.replicas", "2"}}));
    EXPECT_TRUE(cluster_.RunUntilHealthy(seconds(30)));
  }

  bool IsReady(const std::string& name) {
    if (auto* controller = cluster_.controller(name)) return controller->TakesPart();
    auto* node = cluster_.node(name);
    return node != nullptr && node->TakesPart();
  }
  bool AllReady(const std::vector<std::string>& names) {
    return std::ranges::all_of(names, [this](const auto& name) { return IsReady(name); });
  }
  bool RunUntilReady(const std::vector<std::string>& names) {
    return cluster_.world().RunUntil([&] { return AllReady(names); }, seconds(30));
  }
  // As the others see it.
  bool IsInAllIsrs(NodeId node) {
    const metadata::Image& image = cluster_.active()->machine().committed();
    return std::ranges::all_of(image.partitions,
                               [node](const auto& each) { return each.second.IsInSync(node); });
  }

  Cluster cluster_;
};

TEST_F(Readiness, OfControllersNeedsAQuorumOnce) {
  const auto names = cluster_.controller_names();
  ASSERT_TRUE(RunUntilReady(names));
  cluster_.Kill(names[0]);
  ASSERT_TRUE(RunUntilReady({names[1], names[2]}));
  cluster_.Kill(names[1]);
  EXPECT_FALSE(cluster_.world().RunUntil([&] { return !IsReady(names[2]); }, seconds(5)));
  cluster_.Kill(names[2]);
  cluster_.Restart(names[2]);
  EXPECT_FALSE(cluster_.world().RunUntil([&] { return IsReady(names[2]); }, seconds(5)));
  cluster_.Restart(names[0]);
  EXPECT_FALSE(IsReady(names[0]));
  EXPECT_TRUE(RunUntilReady({names[0], names[2]}));
  cluster_.Restart(names[1]);
  EXPECT_TRUE(RunUntilReady(names));
}

TEST_F(Readiness, OfANodeComesOnceItIsInAllItsIsrs) {
  const auto names = cluster_.node_names();
  ASSERT_TRUE(RunUntilReady(names));
  const NodeId id = cluster_.node(names[0])->id();
  cluster_.Kill(names[0]);
  ASSERT_TRUE(cluster_.world().RunUntil(
      [&] { return cluster_.active() != nullptr && !IsInAllIsrs(id); }, seconds(30)));
  cluster_.Restart(names[0]);
  ASSERT_TRUE(RunUntilReady({names[0]}));
  EXPECT_TRUE(IsInAllIsrs(id));
}

// The cluster serves on without its controllers, and so must whoever leads clients to it.
TEST_F(Readiness, OfNodesOutlivesAQuorum) {
  const auto nodes = cluster_.node_names();
  ASSERT_TRUE(RunUntilReady(nodes));
  for (const auto& name : cluster_.controller_names()) cluster_.Kill(name);
  cluster_.world().RunFor(seconds(30));
  EXPECT_TRUE(AllReady(nodes));
}

}  // namespace
}  // namespace weir::cluster
