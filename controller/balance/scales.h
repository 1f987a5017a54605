// SPDX-License-Identifier: Apache-2.0
// How far each node is from its share, in several measures at once. Within a band around the share
// all is well; beyond it the strain grows with the square, so the worst is mended first. Pure.
#pragma once

#include <array>
#include <set>
#include <utility>
#include <vector>

#include "controller/balance/layout.h"

namespace weir::balance {

enum Measure : uint8_t { kCount, kBytes, kTraffic };
inline constexpr std::array kMeasures = {kCount, kBytes, kTraffic};
using Weight = std::array<double, kMeasures.size()>;

inline void Add(Weight& sum, const Weight& weight, double times = 1) {
  for (Measure measure : kMeasures) sum[measure] += times * weight[measure];
}

class Scales {
 public:
  // Nodes by how much they have above their share.
  using Ranking = std::set<std::pair<double, Seat>>;

  // By seat. `tolerance` is half the width of the band, as a part of the share.
  Scales(std::vector<Weight> loads, const std::vector<Weight>& shares, double tolerance);

  bool IsOver(Seat seat, Measure measure) const {
    return loads_[seat][measure] > bands_[seat][measure].most;
  }
  bool IsUnder(Seat seat, Measure measure) const {
    return loads_[seat][measure] < bands_[seat][measure].least;
  }
  // By more than the tolerance. Where no share can be reached, this keeps noise from moving things.
  bool IsFuller(Seat seat, Seat other, Measure measure) const;
  const Ranking& ranking(Measure measure) const { return rankings_[measure]; }

  // By how much the strain of both would fall, less a toll on the bytes: nothing large is copied
  // for a small gain. A shift is worth making where this is above 0.
  double Gain(Seat from, Seat to, const Weight& weight) const;
  void Shift(Seat from, Seat to, const Weight& weight);

  // Calls `bool relieve(Seat)` for the node under most strain, until each is rid of it or has been
  // answered false. Whether any was answered true.
  template <class F>
  bool RelieveAll(F relieve) const {
    Ranking waiting;
    for (Seat seat = 0; seat < loads_.size(); ++seat) waiting.emplace(-Strain(seat), seat);
    bool has_changed = false;
    while (!waiting.empty()) {
      const Seat seat = waiting.extract(waiting.begin()).value().second;
      if (Strain(seat) == 0 || !relieve(seat)) continue;
      has_changed = true;
      waiting.emplace(-Strain(seat), seat);
    }
    return has_changed;
  }

 private:
  struct Band {
    double share = 0;
    double slack = 0;
    double least = 0;
    double most = 0;
  };

  static Band BandAround(double share, Measure measure, double tolerance);
  double Surplus(Seat seat, Measure measure) const {
    return loads_[seat][measure] - bands_[seat][measure].share;
  }
  double Strain(Seat seat) const;
  double StrainWith(Seat seat, Measure measure, double more) const;
  double Relief(Seat from, Seat to, const Weight& weight, Measure measure) const;
  void Put(Seat seat, Measure measure, double more);

  std::vector<Weight> loads_;
  std::vector<std::array<Band, kMeasures.size()>> bands_;
  // What makes the measures comparable: the mean share.
  Weight units_{};
  std::array<Ranking, kMeasures.size()> rankings_;
};

}  // namespace weir::balance
