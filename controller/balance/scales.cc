// SPDX-License-Identifier: Apache-2.0
#include "controller/balance/scales.h"

#include <glog/logging.h>

#include <algorithm>
#include <cmath>

namespace weir::balance {
namespace {

// Differences that nobody would move anything for, however small the cluster's load is.
constexpr Weight kNoise = {0, 1 << 20, 64 << 10};
// A replica is copied for an excess of a third of its size, and not for less.
constexpr double kToll = 1.0 / 9;
// Above what rounding can feign, so that nothing goes to and fro.
constexpr double kGainLeast = 1e-10;
constexpr double kRounding = 1e-6;

double Square(double x) { return x * x; }

}  // namespace

Scales::Scales(std::vector<Weight> loads, const std::vector<Weight>& shares, double tolerance)
    : loads_(std::move(loads)), bands_(loads_.size()) {
  CHECK_EQ(loads_.size(), shares.size());
  CHECK_GT(tolerance, 0);
  for (const Weight& share : shares) Add(units_, share, 1 / static_cast<double>(shares.size()));
  for (Measure measure : kMeasures) {
    units_[measure] = std::max({units_[measure], kNoise[measure] / tolerance, 1.0});
    for (Seat seat = 0; seat < loads_.size(); ++seat) {
      bands_[seat][measure] = BandAround(shares[seat][measure], measure, tolerance);
      rankings_[measure].emplace(Surplus(seat, measure), seat);
    }
  }
}

Scales::Band Scales::BandAround(double share, Measure measure, double tolerance) {
  const double slack = std::max(share * tolerance, kNoise[measure]);
  // Loads are whole numbers, and the two next to the share are as good as it gets.
  return {.share = share,
          .slack = slack,
          .least = std::min(std::ceil(share - slack - kRounding), std::floor(share + kRounding)),
          .most = std::max(std::floor(share + slack + kRounding), std::ceil(share - kRounding))};
}

bool Scales::IsFuller(Seat seat, Seat other, Measure measure) const {
  return Surplus(seat, measure) - Surplus(other, measure) >
         std::min(bands_[seat][measure].slack, bands_[other][measure].slack);
}

double Scales::StrainWith(Seat seat, Measure measure, double more) const {
  const Band& band = bands_[seat][measure];
  const double load = loads_[seat][measure] + more;
  return Square((load - std::clamp(load, band.least, band.most)) / units_[measure]);
}

double Scales::Strain(Seat seat) const {
  double strain = 0;
  for (Measure measure : kMeasures) strain += StrainWith(seat, measure, 0);
  return strain;
}

double Scales::Relief(Seat from, Seat to, const Weight& weight, Measure measure) const {
  return (StrainWith(from, measure, 0) - StrainWith(from, measure, -weight[measure])) +
         (StrainWith(to, measure, 0) - StrainWith(to, measure, weight[measure]));
}

double Scales::Gain(Seat from, Seat to, const Weight& weight) const {
  double relief = 0;
  for (Measure measure : kMeasures) relief += Relief(from, to, weight, measure);
  return relief - kToll * Square(weight[kBytes] / units_[kBytes]) - kGainLeast;
}

void Scales::Shift(Seat from, Seat to, const Weight& weight) {
  CHECK_NE(from, to);
  for (Measure measure : kMeasures) {
    Put(from, measure, -weight[measure]);
    Put(to, measure, weight[measure]);
  }
}

void Scales::Put(Seat seat, Measure measure, double more) {
  auto rank = rankings_[measure].extract({Surplus(seat, measure), seat});
  CHECK(rank);
  loads_[seat][measure] += more;
  rank.value().first = Surplus(seat, measure);
  rankings_[measure].insert(std::move(rank));
}

}  // namespace weir::balance
