// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/no_harm.h"

#include <gtest/gtest.h>

#include <functional>

namespace weir::checker {
namespace {

bool IsHarm(const std::function<void(metadata::Node&, metadata::Partition&)>& change) {
  metadata::Node node;
  node.state = metadata::NodeState::kActive;
  metadata::Partition partition;
  partition.replicas = {{NodeId(1), DirectoryId()}, {NodeId(2), DirectoryId()}};
  partition.isr = {NodeId(1), NodeId(2)};
  const auto image = [&] {
    metadata::Image made;
    made.nodes.Set(NodeId(1), node);
    made.partitions.Set(PartitionId(), partition);
    return made;
  };
  const metadata::Image before = image();
  change(node, partition);
  Findings findings;
  FindAutomaticActions(before, image(), findings);
  return !findings.empty();
}

TEST(NoHarm, AllowsOnlyThatAFollowerLags) {
  EXPECT_FALSE(IsHarm([](auto&, auto& partition) { partition.isr.pop_back(); }));
  EXPECT_TRUE(IsHarm([](auto&, auto& partition) { ++partition.leader_epoch; }));
  EXPECT_TRUE(IsHarm([](auto&, auto& partition) { partition.replicas.pop_back(); }));
  EXPECT_TRUE(IsHarm([](auto& node, auto&) { node.state = metadata::NodeState::kFenced; }));
  EXPECT_TRUE(IsHarm([](auto& node, auto&) { node.is_isolated = true; }));
  EXPECT_TRUE(IsHarm([](auto& node, auto&) { node.slow_directories.emplace_back(); }));
  EXPECT_TRUE(IsHarm([](auto& node, auto&) { node.failed_directories.emplace_back(); }));
}

}  // namespace
}  // namespace weir::checker
