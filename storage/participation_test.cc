// SPDX-License-Identifier: Apache-2.0
#include "storage/participation.h"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

namespace weir::storage {
namespace {

constexpr NodeId kSelf(2);
constexpr NodeEpoch kEpoch(7);

class ParticipationTest : public testing::Test {
 protected:
  ParticipationTest() { SetNode(metadata::NodeState::kActive, kEpoch); }

  void SetNode(metadata::NodeState state, NodeEpoch epoch) {
    metadata::Node node;
    node.id = kSelf;
    node.epoch = epoch;
    node.state = state;
    image_.nodes.Set(kSelf, node);
  }
  // On nodes 1 to 3.
  void SetPartition(int index, std::vector<NodeId> isr, std::vector<NodeId> adding = {}) {
    metadata::Partition partition;
    for (int id : {1, 2, 3}) partition.replicas.push_back({NodeId(id), {}});
    partition.leader = isr.empty() ? kNoNode : isr.front();
    partition.isr = std::move(isr);
    partition.adding = std::move(adding);
    image_.partitions.Set({TopicId(), PartitionIndex(index)}, partition);
  }
  bool Holds() {
    image_.index = image_.index + 1;
    const bool holds = participation_.Holds(image_, kSelf, kEpoch);
    EXPECT_EQ(participation_.Holds(image_, kSelf, kEpoch), holds) << "asked again";
    return holds;
  }

  metadata::Image image_;
  Participation participation_;
};

TEST_F(ParticipationTest, NeedsAnActiveNodeOfThisSession) {
  SetNode(metadata::NodeState::kFenced, kEpoch);
  EXPECT_FALSE(Holds());
  SetNode(metadata::NodeState::kActive, NodeEpoch(6));
  EXPECT_FALSE(Holds()) << "that was the life before";
  SetNode(metadata::NodeState::kStopping, kEpoch);
  EXPECT_FALSE(Holds());
  SetNode(metadata::NodeState::kActive, kEpoch);
  EXPECT_TRUE(Holds());
  image_.nodes.Erase(kSelf);
  EXPECT_FALSE(Holds());
}

TEST_F(ParticipationTest, BeginsWhenAllThatLiesThereIsInSync) {
  SetPartition(0, {NodeId(1), NodeId(2)});
  SetPartition(1, {NodeId(1)});
  EXPECT_FALSE(Holds());
  SetPartition(1, {NodeId(1), NodeId(2)});
  EXPECT_TRUE(Holds());
  // Under load a replica may fall behind.
  SetPartition(0, {NodeId(1)});
  EXPECT_TRUE(Holds());
  // Only a controller lets it in again, and there may be none.
  SetNode(metadata::NodeState::kFenced, kEpoch);
  EXPECT_TRUE(Holds());
}

TEST_F(ParticipationTest, WaitsForNothingThatMayNeverCome) {
  // Nobody leads it; it is still on its way here.
  SetPartition(0, {});
  SetPartition(1, {NodeId(1), NodeId(3)}, {kSelf});
  EXPECT_TRUE(Holds());
}

}  // namespace
}  // namespace weir::storage
