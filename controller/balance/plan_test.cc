// SPDX-License-Identifier: Apache-2.0
#include "controller/balance/plan.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <iostream>
#include <random>
#include <set>

namespace weir::balance {
namespace {

constexpr int64_t kMiB = 1 << 20;

// Node i stands in rack i % racks.
Layout WithNodes(size_t nodes, size_t racks) {
  Layout layout;
  for (size_t i = 0; i < nodes; ++i)
    layout.nodes.push_back({NodeId(static_cast<int32_t>(i)), i % racks});
  return layout;
}

void Put(Layout& layout, size_t count, const Partition& partition) {
  layout.partitions.insert(layout.partitions.end(), count, partition);
}

// Over three orders of magnitude, most of them small.
int64_t Skewed(std::mt19937_64& chance, int64_t least) {
  const int64_t some = least + static_cast<int64_t>(chance() % static_cast<uint64_t>(least));
  return some << chance() % 10;
}

// Three racks, a replica in each, on the first `used` nodes: a multiple of three.
Layout Grown(uint64_t seed, size_t used, size_t nodes, size_t partitions) {
  std::mt19937_64 chance(seed);
  Layout layout = WithNodes(nodes, 3);
  layout.partitions.reserve(partitions);
  auto in_rack = [&](size_t rack) {
    return static_cast<Seat>(chance() % (used / 3) * 3 + rack % 3);
  };
  for (size_t i = 0; i < partitions; ++i) {
    layout.partitions.push_back({.seats = {in_rack(i), in_rack(i + 1), in_rack(i + 2)},
                                 .size_bytes = Skewed(chance, kMiB),
                                 .produced = Skewed(chance, 1000),
                                 .consumed = Skewed(chance, 1000)});
  }
  return layout;
}

// Racks of any sizes, and partitions that lie anyhow.
Layout Wild(uint64_t seed) {
  std::mt19937_64 chance(seed);
  const size_t nodes = 1 + chance() % 12;
  const size_t racks = 1 + chance() % nodes;
  Layout layout = WithNodes(nodes, racks);
  for (size_t i = racks; i < nodes; ++i) layout.nodes[i].rack = chance() % racks;
  const size_t used = 1 + chance() % nodes;
  layout.partitions.resize(chance() % 120);
  for (Partition& partition : layout.partitions) {
    partition = {.size_bytes = Skewed(chance, kMiB),
                 .produced = Skewed(chance, 1000),
                 .consumed = Skewed(chance, 1000),
                 .is_pinned = chance() % 10 == 0};
    for (size_t left = 1 + chance() % 5; left > 0; --left) {
      const auto seat = static_cast<Seat>(chance() % used);
      if (!partition.IsOn(seat)) partition.seats.push_back(seat);
    }
  }
  return layout;
}

Layout After(Layout layout, const Plan& plan) {
  for (const Change& change : plan.changes)
    layout.partitions[change.partition].seats = change.seats;
  return layout;
}

size_t RacksOf(const Layout& layout, const std::vector<Seat>& seats) {
  std::set<size_t> racks;
  for (Seat seat : seats) racks.insert(layout.nodes[seat].rack);
  return racks.size();
}

template <class T>
std::vector<double> Each(const std::vector<Load>& loads, T Load::* measure) {
  std::vector<double> values;
  for (const Load& load : loads) values.push_back(static_cast<double>(load.*measure));
  return values;
}

double MeanOf(const std::vector<double>& values) {
  double sum = 0;
  for (double value : values) sum += value;
  return sum / static_cast<double>(values.size());
}

void ExpectEven(const std::vector<Load>& loads, double within) {
  for (const auto& values :
       {Each(loads, &Load::replicas), Each(loads, &Load::leaders), Each(loads, &Load::size_bytes),
        Each(loads, &Load::received), Each(loads, &Load::sent)}) {
    EXPECT_GE(std::ranges::min(values) / MeanOf(values), 1 - within);
    EXPECT_LE(std::ranges::max(values) / MeanOf(values), 1 + within);
  }
}

// No plan that brings every node's bytes within a tenth of the mean copies less than 1.
double OverLowerBound(const Plan& plan) {
  const std::vector<double> sizes = Each(plan.before, &Load::size_bytes);
  const double mean = MeanOf(sizes);
  double lacking = 0;
  double excess = 0;
  for (double size : sizes) {
    lacking += std::max(0.0, 0.9 * mean - size);
    excess += std::max(0.0, size - 1.1 * mean);
  }
  return static_cast<double>(plan.copy_bytes) / std::max(lacking, excess);
}

TEST(Plan, GivesAnAddedNodeItsShareAndMovesNothingElse) {
  Layout layout = WithNodes(4, 1);
  Put(layout, 12, {.seats = {0, 1, 2}, .size_bytes = 100 * kMiB});
  const Plan plan = PlanFor(layout, {});
  EXPECT_EQ(Each(plan.after, &Load::replicas), std::vector<double>(4, 9));
  EXPECT_EQ(Each(plan.after, &Load::leaders), std::vector<double>(4, 3));
  EXPECT_EQ(plan.copy_bytes, 900 * kMiB);
}

TEST(Plan, SharesLeadersAmongTheNodesOfTheirRacks) {
  Layout layout = WithNodes(3, 3);
  Put(layout, 12, {.seats = {0, 1, 2}, .leader_racks = {1, 2}});
  const Plan plan = PlanFor(layout, {});
  EXPECT_EQ(Each(plan.before, &Load::leaders), (std::vector<double>{0, 12, 0}));
  EXPECT_EQ(Each(plan.after, &Load::leaders), (std::vector<double>{0, 6, 6}));
}

TEST(Plan, PutsEveryLeaderInItsRacksAndThenRests) {
  for (uint64_t seed = 1; seed <= 100; ++seed) {
    SCOPED_TRACE(seed);
    Layout layout = Wild(seed);
    for (size_t i = 0; i < layout.partitions.size(); i += 2)
      layout.partitions[i].leader_racks = {layout.nodes.back().rack};
    const Plan plan = PlanFor(layout, {});
    const Layout after = After(layout, plan);
    for (const Partition& each : after.partitions) {
      if (each.is_pinned || each.leader_racks.empty()) continue;
      ASSERT_EQ(after.nodes[each.seats.front()].rack, each.leader_racks.front());
    }
    if (!plan.is_cut_short) EXPECT_EQ(PlanFor(after, {}).changes.size(), 0U);
  }
}

TEST(Plan, CountsOnlyWhatIsNotUploadedAsCopied) {
  Layout layout = WithNodes(4, 1);
  Put(layout, 12, {.seats = {0, 1, 2}, .size_bytes = 100 * kMiB, .uploaded_bytes = 99 * kMiB});
  const Plan plan = PlanFor(layout, {});
  EXPECT_EQ(plan.copy_bytes, 9 * kMiB);
  EXPECT_EQ(plan.after[3].size_bytes, 900 * kMiB);
}

TEST(Plan, SharesWithinARackWhereEveryRackHasAReplica) {
  Layout layout = WithNodes(4, 3);
  Put(layout, 12, {.seats = {0, 1, 2}});
  EXPECT_EQ(Each(PlanFor(layout, {}).after, &Load::replicas), (std::vector<double>{6, 12, 12, 6}));
}

TEST(Plan, SwapsHeavyForLightWhereCountsAreEven) {
  for (auto measure : {&Partition::size_bytes, &Partition::produced}) {
    Layout layout = WithNodes(2, 1);
    Put(layout, 2, {.seats = {0}});
    Put(layout, 2, {.seats = {1}});
    for (Partition& each : layout.partitions) each.*measure = (each.IsOn(0) ? 150 : 50) * kMiB;
    const Plan plan = PlanFor(layout, {});
    EXPECT_EQ(plan.changes.size(), 2u);
    EXPECT_EQ(plan.after[0].size_bytes + plan.after[0].received, 200 * kMiB);
  }
}

TEST(Plan, EvensOutWhatConsumersReadWithoutACopy) {
  Layout layout = WithNodes(2, 1);
  Put(layout, 4, {.seats = {0, 1}, .size_bytes = kMiB, .consumed = 10 * kMiB});
  Put(layout, 4, {.seats = {1, 0}, .size_bytes = kMiB});
  const Plan plan = PlanFor(layout, {});
  EXPECT_EQ(plan.after[0].sent, 20 * kMiB);
  EXPECT_EQ(plan.after[0].leaders, 4);
  EXPECT_EQ(plan.copy_bytes, 0);
}

TEST(Plan, LeavesAGiantWhereItIs) {
  Layout layout = WithNodes(3, 1);
  Put(layout, 1, {.seats = {0}, .size_bytes = 100'000 * kMiB});
  Put(layout, 20, {.seats = {0}, .size_bytes = 100 * kMiB});
  const Plan plan = PlanFor(layout, {});
  EXPECT_GT(plan.copy_bytes, 0);
  EXPECT_LE(plan.copy_bytes, 2000 * kMiB);
}

TEST(Plan, CopiesNothingForLeadersOnly) {
  Layout layout = WithNodes(4, 1);
  Put(layout, 12, {.seats = {0, 1, 2}, .size_bytes = kMiB});
  const Plan plan = PlanFor(layout, {.is_leaders_only = true});
  EXPECT_EQ(Each(plan.after, &Load::leaders), (std::vector<double>{4, 4, 4, 0}));
  EXPECT_EQ(plan.copy_bytes, 0);
}

TEST(Plan, SpreadsOverAllRacksAndLeavesNothingForTheNext) {
  for (uint64_t seed = 0; seed < 500; ++seed) {
    SCOPED_TRACE(seed);
    const Layout layout = Wild(seed);
    const Layout even = After(layout, PlanFor(layout, {}));
    const size_t racks = std::ranges::max(layout.nodes, {}, &Node::rack).rack + 1;
    for (const Partition& each : even.partitions) {
      if (!each.is_pinned) ASSERT_EQ(RacksOf(even, each.seats), std::min(racks, each.seats.size()));
    }
    ASSERT_EQ(PlanFor(even, {}).changes.size(), 0u);
  }
}

TEST(Plan, KeepsRacksReplicasPinsAndRoomWhereDisksAreTight) {
  for (uint64_t seed = 0; seed < 500; ++seed) {
    SCOPED_TRACE(seed);
    Layout layout = Wild(seed);
    for (Node& node : layout.nodes) node.room_bytes = node.id.value() % 4 * 500 * kMiB;
    for (const Change& change : PlanFor(layout, {}).changes) {
      const Partition& was = layout.partitions[change.partition];
      ASSERT_FALSE(was.is_pinned);
      ASSERT_EQ(std::set(change.seats.begin(), change.seats.end()).size(), was.seats.size());
      ASSERT_GE(RacksOf(layout, change.seats), RacksOf(layout, was.seats));
      for (Seat seat : change.joining)
        ASSERT_GE(layout.nodes[seat].room_bytes -= was.size_bytes, 0);
    }
  }
}

TEST(Plan, CopiesLittleMoreThanAnyPlanMust) {
  double worst = 0;
  for (uint64_t seed = 0; seed < 60; ++seed) {
    SCOPED_TRACE(seed);
    const size_t used = 3 * (1 + seed % 5);
    const Plan plan = PlanFor(Grown(seed, used, used + 3 * (1 + seed % 3), 2000), {});
    ExpectEven(plan.after, 0.11);
    worst = std::max(worst, OverLowerBound(plan));
  }
  std::cout << "at worst " << worst << " of the lower bound\n";
  EXPECT_LT(worst, 1.05);
}

TEST(Plan, SaysWhereItsSearchWasCutShort) {
  const Layout layout = Grown(1, 3, 6, 2000);
  const Plan plan = PlanFor(layout, {.looks_max = 1000});
  EXPECT_TRUE(plan.is_cut_short);
  EXPECT_FALSE(plan.changes.empty());
  EXPECT_LT(plan.looks, 5000);
  EXPECT_FALSE(PlanFor(layout, {}).is_cut_short);
}

TEST(Plan, EvensOutAThousandNodesAndAMillionPartitions) {
  const Plan plan = PlanFor(Grown(1, 951, 1000, 1'000'000), {});
  std::cout << plan.changes.size() << " changes, " << OverLowerBound(plan)
            << " of the lower bound, " << plan.looks << " looks\n";
  ExpectEven(plan.after, 0.11);
  EXPECT_LT(OverLowerBound(plan), 1.05);
  EXPECT_LT(plan.looks, 5 * 3'000'000) << "a few for each replica, whatever the nodes";
}

TEST(ReplicationFactor, KeepsRacksAndLeadersAndNeedsSpace) {
  const auto seats_for = [](std::vector<Seat> seats, size_t factor) {
    const Layout layout{{{NodeId(1), 0}, {NodeId(2), 0}, {NodeId(3), 1}, {NodeId(4), 2, 5}},
                        {{.seats = seats, .size_bytes = 10}}};
    const Plan plan = PlanFor(layout, {.replication_factors = {{TopicId(), factor}}});
    return plan.changes.empty() ? seats : plan.changes[0].seats;
  };
  EXPECT_EQ(seats_for({0}, 2), (std::vector<Seat>{0, 2}));
  EXPECT_EQ(seats_for({0, 2, 1}, 2), (std::vector<Seat>{0, 2}));
  EXPECT_EQ(seats_for({1, 0, 2}, 1), (std::vector<Seat>{1}));
  EXPECT_EQ(seats_for({0}, 4), (std::vector<Seat>{0}));
}

}  // namespace
}  // namespace weir::balance
