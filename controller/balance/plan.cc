// SPDX-License-Identifier: Apache-2.0
#include "controller/balance/plan.h"

#include <glog/logging.h>

#include <utility>

#include "controller/balance/passes.h"
#include "controller/balance/racks.h"
#include "controller/balance/replication_factor.h"

namespace weir::balance {
namespace {

// Each pass lowers the strain, so they end by themselves, as a rule after a few. This bounds the
// time where no share can be reached, and ever less is gained.
constexpr int kPassesMax = 32;

// Until one changes nothing.
template <class Pass>
void Repeat(Plan& plan, int64_t looks_left, Pass pass) {
  for (int i = 0; i < kPassesMax; ++i) {
    const Passed passed = pass(looks_left);
    plan.looks += passed.looks;
    looks_left -= passed.looks;
    if (looks_left <= 0) break;
    if (!passed.has_changed) return;
  }
  plan.is_cut_short = true;
}

std::vector<Load> LoadsOf(const Layout& layout) {
  std::vector<Load> loads(layout.nodes.size());
  for (const Partition& partition : layout.partitions) {
    CHECK(!partition.seats.empty());
    for (Seat seat : partition.seats) {
      CHECK_LT(seat, loads.size());
      ++loads[seat].replicas;
      loads[seat].size_bytes += partition.size_bytes;
      loads[seat].received += partition.produced;
    }
    ++loads[layout.LeaderOf(partition)].leaders;
    loads[layout.LeaderOf(partition)].sent += partition.sent();
  }
  return loads;
}

void AddChanges(const Layout& before, const Layout& after, Plan& plan) {
  const Racks racks(before.nodes);
  for (size_t i = 0; i < before.partitions.size(); ++i) {
    const Partition& was = before.partitions[i];
    const Partition& is = after.partitions[i];
    if (was.seats == is.seats) continue;
    Change change{i, is.seats, is.seats,
                  was.seats.size() == is.seats.size() && racks.Crowding(is) < racks.Crowding(was)};
    std::erase_if(change.joining, [&](Seat seat) { return was.IsOn(seat); });
    if (change.joining.empty() && was.seats.size() == is.seats.size() &&
        was.seats.front() == is.seats.front())
      continue;
    plan.copy_bytes += was.copy_bytes() * std::ssize(change.joining);
    plan.changes.push_back(std::move(change));
  }
}

}  // namespace

Plan PlanFor(const Layout& layout, const Goal& goal) {
  Plan plan;
  plan.before = plan.after = LoadsOf(layout);
  if (layout.partitions.empty()) return plan;
  Layout even = layout;
  if (goal.replication_factors.empty()) {
    if (!goal.is_leaders_only) {
      Repeat(plan, goal.looks_max,
             [&](int64_t looks) { return EvenReplicas(even, layout, goal.tolerance, looks); });
    }
    Repeat(plan, goal.looks_max,
           [&](int64_t looks) { return EvenLeaders(even, goal.tolerance, looks); });
  } else {
    SetReplicationFactors(even, goal.replication_factors);
  }
  plan.after = LoadsOf(even);
  AddChanges(layout, even, plan);
  return plan;
}

}  // namespace weir::balance
