// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <random>

#include "common/metadata/cluster_config.h"
#include "common/metadata/records.h"
#include "common/metadata/snapshot.h"
#include "controller/decide/metadata_machine.h"
#include "controller/decide/move.h"
#include "controller/decide/operations/decisions.h"

namespace weir::decide {
namespace {

using metadata::Image;
using metadata::OperationId;

template <class Id>
Id Made(uint64_t number) {
  return Id(Uuid::FromRandom(number * 0x9e3779b97f4a7c15u, number));
}

std::vector<NodeId> Nodes(const std::vector<int>& numbers) {
  return {numbers.begin(), numbers.end()};
}
PartitionId Id(int index) { return {Made<TopicId>(1), PartitionIndex(index)}; }

// Four nodes, and six partitions of topic t on the first two.
class BeforeOperations : public testing::Test {
 protected:
  BeforeOperations() {
    metadata::v1::Entry born;
    *born.add_records() = metadata::ToFeatureRecord("metadata", 3);
    Write(born);
    for (int node = 1; node <= 4; ++node) {
      Do(RegisterNode{.node = NodeId(node),
                      .incarnation = Made<Incarnation>(1),
                      .directories = {Made<DirectoryId>(static_cast<uint64_t>(node))},
                      .features = {{"metadata", 1, 4}}});
      Unfence(node);
    }
    EXPECT_EQ(
        Do(CreateTopic{
            .name = "t", .new_id = Made<TopicId>(1), .assignments = std::vector(6, Nodes({1, 2}))}),
        "0");
  }

  void Write(const metadata::v1::Entry& entry) {
    image_ = machine_.Apply(image_, entry, {image_.index.value() + 1, 2});
    EXPECT_EQ(metadata::Violations(image_), std::vector<std::string>());
    EXPECT_TRUE(metadata::ReadSnapshot(metadata::WriteSnapshot(image_)) == image_);
  }
  // The number of its operation, or the words of a refusal.
  std::string Do(const Command& command) {
    const Decision decision = machine_.Decide(image_, command, {.wall = {image_.index.value()}});
    if (decision.entry) Write(*decision.entry);
    return decision.answer ? std::to_string(OperationOf(*decision.answer).value())
                           : decision.answer.error().message;
  }

  NodeEpoch EpochOf(NodeId node) const { return image_.nodes.Find(node)->epoch; }
  void Fence(int node) { Do(FenceNode{NodeId(node), EpochOf(NodeId(node))}); }
  void Unfence(int node) { Do(UnfenceNode{NodeId(node), EpochOf(NodeId(node)), image_.index}); }
  std::string Upgrade() { return Do(UpgradeFeature{"metadata", 4, {{"metadata", 1, 4}}}); }
  void Step() { Do(OperationStep{}); }
  std::string Cancel(int64_t id) { return Do(CancelOperation{OperationId(id)}); }
  std::string Move(int index, const std::vector<int>& to) {
    return Do(Reassign{{{{"t", PartitionIndex(index)}, Nodes(to)}}});
  }

  // The first so many partitions, two at a time.
  StartRebalance Rebalance(int count, const std::vector<int>& to) const {
    StartRebalance start{.description = "rebalance", .pace = {5000, 2}, .total = count};
    for (int i = 0; i < count; ++i)
      start.moves.push_back(
          {Id(i), {.origin = NodesOf(At(i).replicas), .target = Nodes(to), .bytes = 10}});
    return start;
  }

  void CatchUp(int index) {
    const metadata::Partition known = At(index);
    if (known.leader == kNoNode) return;
    ChangeIsr change{known.leader, EpochOf(known.leader), Id(index), known.leader_epoch,
                     known.partition_epoch};
    for (const auto& [id, node] : image_.nodes) {
      if (known.ReplicaOn(id) && node.is_active()) change.isr.push_back({id, node.epoch});
    }
    Do(change);
  }
  void RunOut() {
    for (int round = 0; round < 8; ++round) {
      Do(DrainStep{.moving_max = 6});
      for (int i = 0; i < 6; ++i) CatchUp(i);
      Step();
    }
  }

  const metadata::Partition& At(int index) const { return *image_.partitions.Find(Id(index)); }
  std::string Places() const {
    std::string places;
    for (const auto& [id, partition] : image_.partitions) places += ListOf(partition.replicas);
    return places;
  }
  // Done, skipped and failed of all.
  std::string Shown(int64_t id) const {
    const auto found = Find(image_, OperationId(id));
    if (!found) return found.error().message;
    std::ostringstream words;
    words << NameOf(found->kind) << ' ' << NameOf(found->state) << ' ' << found->done << '+'
          << found->skipped << '+' << found->failed << '/' << found->total
          << (found->note.empty() ? "" : ": ") << found->note;
    return words.str();
  }

  MetadataMachine machine_{ControllerId(1)};
  Image image_;
};

TEST_F(BeforeOperations, ADrainThatAnOldVersionHasBegunGetsOne) {
  Write(*Decide(image_, DrainNode{NodeId(1)}, {}).entry);
  EXPECT_EQ(Upgrade(), "1");
  EXPECT_EQ(Upgrade(), "0");
  Step();
  EXPECT_EQ(Shown(1), "upgrade succeeded 0+0+0/0");
  EXPECT_EQ(Shown(2), "drain running 0+0+0/6");
}

class Operations : public BeforeOperations {
 protected:
  Operations() { Upgrade(); }
};

TEST_F(Operations, AddedPartitionsGetTheReplicationFactorThatWaitsForItsTurn) {
  Do(Rebalance(6, {1, 2, 3}));
  ASSERT_FALSE(image_.moves.Find(Id(0))->has_begun);
  Do(AddPartitions{.topic = "t", .partition_count = 7});
  EXPECT_EQ(image_.partitions.Find(Id(6))->replicas.size(), 3U);
}

TEST_F(Operations, ARebalanceGoesInWavesAndThrottlesWhatItCopies) {
  EXPECT_EQ(Do(Rebalance(4, {2, 3})), "2");
  Step();
  Step();
  EXPECT_EQ(Places(), "(2 3 1)(2 3 1)(1 2)(1 2)(1 2)(1 2)");
  CatchUp(0);
  EXPECT_FALSE(metadata::IsRebalancing(image_, Id(0)));
  EXPECT_TRUE(metadata::IsRebalancing(image_, Id(1)));
  EXPECT_FALSE(metadata::IsRebalancing(image_, Id(2)));
  Step();
  EXPECT_EQ(Places(), "(2 3)(2 3 1)(2 3 1)(1 2)(1 2)(1 2)");
  EXPECT_EQ(Shown(2), "rebalance running 1+0+0/4");
  Do(PaceRebalance{OperationId(2), {.bytes_per_second = 7000}});
  EXPECT_EQ(metadata::ReplicationRatesOf(image_, NodeId(3)).as_follower, 7000);
  RunOut();
  EXPECT_EQ(Shown(2), "rebalance succeeded 4+0+0/4");
  EXPECT_EQ(metadata::ReplicationRatesOf(image_, NodeId(3)).as_follower, INT64_MAX);
  EXPECT_FALSE(CostOfStep(image_));
}

TEST_F(Operations, AnotherOrderChangesTheLeaderAtOnce) {
  Do(Rebalance(6, {2, 1}));
  Step();
  EXPECT_EQ(Shown(2), "rebalance succeeded 6+0+0/6");
  EXPECT_EQ(At(5).leader, NodeId(2));
}

TEST_F(Operations, ACancelKeepsWhatHasArrivedAndPutsTheRestBackInItsOrder) {
  Do(Rebalance(4, {2, 3}));
  Step();
  CatchUp(0);
  EXPECT_EQ(Cancel(2), "0");
  Step();
  EXPECT_EQ(Places(), "(2 3)(1 2)(1 2)(1 2)(1 2)(1 2)");
  EXPECT_EQ(Shown(2), "rebalance cancelled 1+3+0/4");
  EXPECT_EQ(Cancel(2), "0");
}

TEST_F(Operations, ACancelWaitsWhileOnlyAJoiningReplicaHasEverything) {
  Do(UpdateConfigs{.resource = "t", .set = {{"min.insync.replicas", "1"}}});
  Move(0, {3, 4});
  Fence(4);
  CatchUp(0);
  Fence(1);
  Fence(2);
  Cancel(2);
  Step();
  EXPECT_TRUE(Shown(2).starts_with("move cancelling 0+0+0/1: t/0: only replicas")) << Shown(2);
  Unfence(1);
  RunOut();
  EXPECT_EQ(Shown(2), "move cancelled 0+1+0/1");
}

TEST_F(Operations, ALaterMoveOvertakesAnEarlierOne) {
  Do(Rebalance(4, {2, 3}));
  Step();
  EXPECT_EQ(Move(0, {4, 1}), "3");
  EXPECT_EQ(Move(3, {4, 1}), "4");
  EXPECT_EQ(Move(3, {4, 1}), "4");
  EXPECT_EQ(Move(3, {4, 2}), "5");
  RunOut();
  EXPECT_EQ(Places(), "(4 1)(2 3)(2 3)(4 2)(1 2)(1 2)");
  EXPECT_EQ(Shown(2), "rebalance succeeded 2+2+0/4");
  EXPECT_EQ(Shown(4), "move cancelled 0+1+0/1");
  EXPECT_EQ(Shown(5), "move succeeded 1+0+0/1");
}

TEST_F(Operations, APlanIsTakenInPartsOnceAndOnlyInItsTerm) {
  StartRebalance start = Rebalance(3, {2, 3});
  const PlannedMoves all = start.moves;
  start.moves.resize(1);
  Do(start);
  RunOut();
  EXPECT_EQ(Do(ExtendRebalance{OperationId(2), 2, {all[1]}}), "0");
  EXPECT_NE(Do(ExtendRebalance{OperationId(2), 2, {all[1]}}), "0");
  Write(machine_.Open(2));
  RunOut();
  EXPECT_TRUE(Shown(2).starts_with("rebalance failed 2+0+1/3: the active controller changed"));
}

TEST_F(Operations, ASecondRebalanceIsRefusedAndARepeatedOneIsAnsweredTheSame) {
  StartRebalance start = Rebalance(1, {2, 3});
  start.request_id = Made<RequestId>(1);
  EXPECT_EQ(Do(start), "2");
  EXPECT_EQ(Do(start), "2");
  EXPECT_EQ(Do(Rebalance(2, {2, 4})),
            "operation 2 (rebalance) is still running: rebalance after 'weir operation wait 2', or "
            "after 'weir operation cancel 2'");
  EXPECT_EQ(image_.moves.size(), 1u);
}

TEST_F(Operations, ADrainComesBeforeARebalance) {
  Do(Rebalance(4, {2, 3}));
  Step();
  EXPECT_EQ(Do(DrainNode{NodeId(3)}), "3");
  RunOut();
  EXPECT_FALSE(Places().contains('3'));
  EXPECT_TRUE(Shown(2).contains("node 3 is draining")) << Shown(2);
  Do(DrainNode{NodeId(2)});
  EXPECT_TRUE(Do(Rebalance(1, {1, 4})).starts_with("operation 4 (drain node 2) is still running"));
}

TEST_F(Operations, ADrainIsOneOperationUntilItsNodeServesAgain) {
  EXPECT_EQ(Do(DrainNode{NodeId(1)}), "2");
  EXPECT_EQ(Do(DrainNode{NodeId(1)}), "2");
  EXPECT_EQ(Do(DrainNode{NodeId(1), true}), "2");
  Do(DrainStep{});
  CatchUp(0);
  Fence(3);
  Fence(4);
  Step();
  EXPECT_EQ(Shown(2), "decommission running 1+0+0/6: t/1 has no node to go to: start one more");
  Cancel(2);
  EXPECT_EQ(Shown(2), "decommission cancelled 1+0+0/6");
  EXPECT_FALSE(image_.nodes.Find(NodeId(1))->is_draining());
}

TEST_F(Operations, TwoDrainsRunOnlyWhereBothHaveAPlace) {
  Fence(4);
  Do(DrainNode{NodeId(1)});
  EXPECT_TRUE(Do(DrainNode{NodeId(2)}).contains("needed for the replicas of (1), which drain"));
  EXPECT_FALSE(image_.nodes.Find(NodeId(2))->is_draining());
  Unfence(4);
  EXPECT_EQ(Do(DrainNode{NodeId(2)}), "3");
  RunOut();
  EXPECT_EQ(Shown(2), "drain succeeded 6+0+0/6");
  EXPECT_EQ(Shown(3), "drain succeeded 6+0+0/6");
  const Image before = image_;
  EXPECT_TRUE(Do(DrainNode{NodeId(3), true}).contains("start one more node, or reassign"));
  EXPECT_TRUE(image_ == before);
}

TEST_F(Operations, TheOldestThatHaveEndedAreForgotten) {
  Move(0, {3, 4});
  for (size_t i = 0; i < kEndedOperationsMax; ++i)
    Move(1, i % 2 == 0 ? std::vector{2, 1} : std::vector{1, 2});
  RunOut();
  EXPECT_EQ(image_.operations.size(), kEndedOperationsMax);
  EXPECT_EQ(Cancel(3), "operation 3 has ended, and is forgotten: the last 200 are kept");
  EXPECT_TRUE(Cancel(2).contains("has succeeded already"));
  EXPECT_TRUE(Cancel(203).starts_with("there is no operation 203"));
  EXPECT_EQ(Move(0, {1, 2}), "203");
}

TEST_F(Operations, AllEndWhateverHappensMeanwhile) {
  const Image start = image_;
  for (unsigned seed = 0; seed < 100 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    image_ = start;
    std::mt19937 chance(seed);
    auto below = [&](size_t bound) { return static_cast<int>(chance() % bound); };
    for (int turn = 0; turn < 150; ++turn) {
      const int node = 1 + below(4);
      const std::vector<int> pair = {node, 1 + (node + below(3)) % 4};
      const std::vector<std::function<void()>> events = {
          [&] { Do(Rebalance(1 + below(6), pair)); },
          [&] { Move(below(6), pair); },
          [&] { Cancel(1 + below(image_.operations.size())); },
          [&] { below(3) == 0 ? Do(DrainNode{NodeId(node)}) : Do(UndrainNode{NodeId(node)}); },
          [&] { below(3) == 0 ? Fence(node) : Unfence(node); },
          [&] { CatchUp(below(6)); },
          [&] { Do(DrainStep{}); },
          [&] { Do(OperationStep{{NodeId(below(12))}}); }};
      events[chance() % events.size()]();
    }
    for (int node = 1; node <= 4; ++node) Unfence(node);
    RunOut();
    for (const auto& [id, each] : image_.operations)
      EXPECT_TRUE(each.has_ended()) << Shown(id.value());
    for (int i = 0; i < 6; ++i) EXPECT_EQ(At(i).replicas.size(), 2u);
  }
}

}  // namespace
}  // namespace weir::decide
