// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "controller/balance/holdings.h"
#include "controller/balance/passes.h"
#include "controller/balance/racks.h"
#include "controller/balance/scales.h"

namespace weir::balance {
namespace {

// With how many nodes one tries its luck: so many in its own rack, and as many in others.
constexpr size_t kPartnersMax = 8;

Weight WeightOf(const Partition& partition) {
  return {1, static_cast<double>(partition.size_bytes), static_cast<double>(partition.produced)};
}

Scales ScalesOf(const Layout& layout, const Racks& racks, double tolerance) {
  std::vector<Weight> loads(layout.nodes.size());
  std::map<size_t, Weight> totals;
  for (const Partition& partition : layout.partitions) {
    Add(totals[partition.seats.size()], WeightOf(partition));
    for (Seat seat : partition.seats) Add(loads[seat], WeightOf(partition));
  }
  return {std::move(loads), racks.Shares(totals), tolerance};
}

double MeanSizeOf(const Layout& layout) {
  double bytes = 0;
  for (const Partition& partition : layout.partitions) bytes += WeightOf(partition)[kBytes];
  return bytes / static_cast<double>(layout.partitions.size());
}

class ReplicaPass {
 public:
  ReplicaPass(Layout& layout, const Layout& origin, double tolerance)
      : layout_(layout),
        origin_(origin),
        racks_(layout.nodes),
        scales_(ScalesOf(layout, racks_, tolerance)),
        holdings_(layout),
        overhead_(1 + MeanSizeOf(layout)) {}

  Passed Run(int64_t looks_max) && {
    bool has_spread = false;
    for (Partition& partition : layout_.partitions) {
      if (!partition.is_pinned && RepairRacks(partition)) has_spread = true;
    }
    // The holdings do not know of that: the next pass goes on.
    if (has_spread) return {true, 0};
    const bool has_changed = scales_.RelieveAll(
        [&](Seat seat) { return holdings_.looks() < looks_max && Relieve(seat); });
    return {has_changed, holdings_.looks()};
  }

 private:
  struct Route {
    Seat from = 0;
    Seat to = 0;

    Route back() const { return {to, from}; }
  };

  bool RepairRacks(Partition& partition) {
    const auto enters_leader_racks = [&](Route route) {
      return layout_.IsInLeaderRacks(partition, route.to);
    };
    const auto spreads = [&](Route route) {
      return racks_.CrowdingAdded(partition, route.from, route.to) < 0;
    };
    bool has_moved = !partition.leader_racks.empty() &&
                     layout_.CountInLeaderRacks(partition) == 0 &&
                     MoveOneThat(partition, enters_leader_racks);
    while (racks_.IsCrowded(partition) && MoveOneThat(partition, spreads)) has_moved = true;
    return has_moved;
  }

  template <class Helps>
  bool MoveOneThat(Partition& partition, Helps helps) {
    std::vector<Route> routes;
    for (const auto& [surplus, to] : scales_.ranking(kCount)) {
      for (Seat from : partition.seats) {
        if (helps({from, to}) && MayTake(partition, {from, to})) routes.push_back({from, to});
      }
      if (routes.size() >= Holdings::kGlance) break;
    }
    if (routes.empty()) return false;
    Reseat(partition,
           std::ranges::max(routes, {}, [&](Route route) { return Gain(partition, route); }));
    return true;
  }

  // What is cheap to find is tried first.
  bool Relieve(Seat seat) {
    const std::vector<Route> routes = RoutesOf(seat);
    auto on_any = [&](auto attempt) { return std::ranges::any_of(routes, attempt); };
    return on_any([this](Route route) {
             return SeemsOpen(route) && MoveBest(route, Holdings::kGlance, 0);
           }) ||
           on_any(
               [this](Route route) { return MoveBest(route, holdings_.CountOn(route.from), 0); }) ||
           on_any([this](Route route) { return Swap(route); });
  }

  // Where each rack has a replica of everything, nothing can go from one to another.
  bool SeemsOpen(Route route) {
    return holdings_.CountOn(route.from) > 0 &&
           racks_.CrowdingAdded(holdings_.NextOn(route.from), route.from, route.to) <= 0;
  }

  std::vector<Route> RoutesOf(Seat seat) const {
    std::vector<Route> routes;
    for (Measure measure : {kBytes, kTraffic, kCount}) {
      auto add = [&](auto partner, auto end, bool gives) {
        size_t near = 0;
        size_t far = 0;
        for (; partner != end && std::min(near, far) < kPartnersMax; ++partner) {
          const Route away{seat, partner->second};
          const Route route = gives ? away : away.back();
          if (!scales_.IsFuller(route.from, route.to, measure)) break;
          size_t& tried = racks_.AreTogether(route.from, route.to) ? near : far;
          if (tried++ < kPartnersMax) routes.push_back(route);
        }
      };
      const Scales::Ranking& ranking = scales_.ranking(measure);
      if (scales_.IsOver(seat, measure)) add(ranking.begin(), ranking.end(), true);
      if (scales_.IsUnder(seat, measure)) add(ranking.rbegin(), ranking.rend(), false);
    }
    return routes;
  }

  // Of the next so many, the one that gains most for its bytes, if any gains more than `owed`.
  // Beyond a glance, the first that does.
  bool MoveBest(Route route, size_t looks, double owed) {
    Partition* best = nullptr;
    double best_yield = 0;
    looks = std::min(looks, holdings_.CountOn(route.from));
    for (size_t i = 0; i < looks && !(best && i >= Holdings::kGlance); ++i) {
      Partition& partition = holdings_.NextOn(route.from);
      if (!MayTake(partition, route)) continue;
      const bool adds_copy = CopiedTo(partition, route.to) > CopiedTo(partition, route.from);
      const int64_t bytes = adds_copy ? partition.copy_bytes() : 0;
      const double yield =
          (Gain(partition, route) - owed) / (overhead_ + static_cast<double>(bytes));
      if (yield <= best_yield) continue;
      best = &partition;
      best_yield = yield;
    }
    if (best) Move(*best, route);
    return best != nullptr;
  }

  // A heavy one for a light one, where either alone would upset another measure.
  bool Swap(Route route) {
    for (size_t looks = std::min(Holdings::kGlance, holdings_.CountOn(route.from)); looks > 0;
         --looks) {
      Partition& partition = holdings_.NextOn(route.from);
      if (!MayTake(partition, route)) continue;
      const double gain = Gain(partition, route);
      // It leaves its place in the holdings only once the swap is certain.
      scales_.Shift(route.from, route.to, WeightOf(partition));
      const bool is_swapped = MoveBest(route.back(), Holdings::kGlance, -gain);
      scales_.Shift(route.to, route.from, WeightOf(partition));
      if (!is_swapped) continue;
      Move(partition, route);
      return true;
    }
    return false;
  }

  bool MayTake(const Partition& partition, Route route) const {
    const bool leaves_leader_racks = layout_.IsInLeaderRacks(partition, route.from) &&
                                     !layout_.IsInLeaderRacks(partition, route.to) &&
                                     layout_.CountInLeaderRacks(partition) == 1;
    return !partition.IsOn(route.to) && !leaves_leader_racks &&
           racks_.CrowdingAdded(partition, route.from, route.to) <= 0 &&
           CopiedTo(partition, route.to) < layout_.nodes[route.to].room_bytes;
  }

  double Gain(const Partition& partition, Route route) const {
    return scales_.Gain(route.from, route.to, WeightOf(partition));
  }

  int64_t CopiedTo(const Partition& partition, Seat seat) const {
    const auto number = static_cast<size_t>(&partition - layout_.partitions.data());
    return origin_.partitions[number].IsOn(seat) ? 0 : partition.size_bytes;
  }

  void Move(Partition& partition, Route route) {
    Reseat(partition, route);
    holdings_.Move(partition, route.from, route.to);
  }

  void Reseat(Partition& partition, Route route) {
    layout_.nodes[route.from].room_bytes += CopiedTo(partition, route.from);
    layout_.nodes[route.to].room_bytes -= CopiedTo(partition, route.to);
    scales_.Shift(route.from, route.to, WeightOf(partition));
    *std::ranges::find(partition.seats, route.from) = route.to;
  }

  Layout& layout_;
  const Layout& origin_;
  const Racks racks_;
  Scales scales_;
  Holdings holdings_;
  // What a move costs beside its bytes. Without it an empty node would be filled with empty
  // partitions first, and give them away again for the bytes that it lacks.
  const double overhead_;
};

}  // namespace

Passed EvenReplicas(Layout& layout, const Layout& origin, double tolerance, int64_t looks_max) {
  return ReplicaPass(layout, origin, tolerance).Run(looks_max);
}

}  // namespace weir::balance
