// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "controller/balance/holdings.h"
#include "controller/balance/passes.h"
#include "controller/balance/scales.h"

namespace weir::balance {
namespace {

Weight WeightOf(const Partition& partition) {
  return {1, 0, static_cast<double>(partition.sent())};
}

Scales ScalesOf(const Layout& layout, double tolerance) {
  std::vector<Weight> loads(layout.nodes.size());
  Weight share{};
  for (const Partition& partition : layout.partitions) {
    Add(loads[layout.LeaderOf(partition)], WeightOf(partition));
    Add(share, WeightOf(partition));
  }
  for (double& total : share) total /= static_cast<double>(loads.size());
  return {std::move(loads), std::vector(layout.nodes.size(), share), tolerance};
}

class LeaderPass {
 public:
  LeaderPass(Layout& layout, double tolerance)
      : layout_(layout), scales_(ScalesOf(layout, tolerance)), holdings_(layout) {}

  Passed Run(int64_t looks_max) && {
    const bool has_changed = scales_.RelieveAll(
        [&](Seat seat) { return holdings_.looks() < looks_max && Relieve(seat); });
    return {has_changed, holdings_.looks()};
  }

 private:
  struct Handover {
    Partition* partition;
    Seat from;
    Seat to;
    double gain = 0;
  };

  bool Relieve(Seat seat) {
    for (size_t seen = 0; seen < holdings_.CountOn(seat); seen += Holdings::kGlance) {
      if (HandBest(seat, 0)) return true;
    }
    return HandTwice(seat);
  }

  // Those from `seat` and to it, that a glance finds.
  std::vector<Handover> HandoversOf(Seat seat) {
    std::vector<Handover> handovers;
    for (size_t looks = std::min(Holdings::kGlance, holdings_.CountOn(seat)); looks > 0; --looks) {
      Partition& partition = holdings_.NextOn(seat);
      const Seat from = partition.seats.front();
      for (Seat to : std::span(partition.seats).subspan(1)) {
        if ((from != seat && to != seat) || !layout_.MayLead(partition, to)) continue;
        if (!scales_.IsFuller(from, to, kCount) && !scales_.IsFuller(from, to, kTraffic)) continue;
        handovers.push_back({&partition, from, to, scales_.Gain(from, to, WeightOf(partition))});
      }
    }
    return handovers;
  }

  // The one that gains most, if that is more than `owed`.
  bool HandBest(Seat seat, double owed) {
    const std::vector<Handover> handovers = HandoversOf(seat);
    auto best = std::ranges::max_element(handovers, {}, &Handover::gain);
    if (best == handovers.end() || best->gain <= owed) return false;
    Hand(*best->partition, best->to);
    return true;
  }

  // One that gains nothing by itself, where the other node can then pass one on, or give one back.
  bool HandTwice(Seat seat) {
    for (const Handover& first : HandoversOf(seat)) {
      Hand(*first.partition, first.to);
      if (HandBest(first.from == seat ? first.to : first.from, -first.gain)) return true;
      Hand(*first.partition, first.from);
    }
    return false;
  }

  void Hand(Partition& partition, Seat to) {
    scales_.Shift(partition.seats.front(), to, WeightOf(partition));
    std::iter_swap(partition.seats.begin(), std::ranges::find(partition.seats, to));
  }

  const Layout& layout_;
  Scales scales_;
  Holdings holdings_;
};

}  // namespace

Passed EvenLeaders(Layout& layout, double tolerance, int64_t looks_max) {
  for (Partition& partition : layout.partitions) {
    if (!partition.is_pinned) layout.PutLeaderFirst(partition);
  }
  return LeaderPass(layout, tolerance).Run(looks_max);
}

}  // namespace weir::balance
