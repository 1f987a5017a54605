// SPDX-License-Identifier: Apache-2.0
#include "tests/combined/plan.h"

#include <algorithm>

#include "tests/sim/chance.h"

namespace weir::combined {
namespace {

constexpr int kActionsMin = 7;
constexpr int kActionsMax = 10;
// A run with storage faults has this many more kills.
constexpr int kCorruptions = 2;
// A second cluster doubles the time of a run.
constexpr double kMirroringProbability = 0.15;

// Most faults need several of the features that decide what is stored.
double ProbabilityOf(Feature feature) { return feature <= Feature::kTiering ? 0.7 : 0.5; }

// 0 if it makes no sense now. An action that needs a feature makes up for that with its weight.
uint64_t WeightOf(Action action, const std::set<Feature>& features) {
  const auto with = [&](Feature feature) -> uint64_t { return features.contains(feature) ? 1 : 0; };
  switch (action) {
    case Action::kTurnSecurityOn:
      return 3 * (1 - with(Feature::kSecurity));
    case Action::kTurnSecurityOff:
      return 3 * with(Feature::kSecurity);
    case Action::kTurnTieringOn:
      return 6 * (1 - with(Feature::kTiering));
    case Action::kTurnTieringOff:
    case Action::kDeleteRemoteLog:
      return 3 * with(Feature::kTiering);
    case Action::kPurge:
      return 4 * with(Feature::kQueues);
    // A redriven record would supersede the later ones of its key.
    case Action::kRedrive:
      return 8 * with(Feature::kQueues) * (1 - with(Feature::kCompaction));
    case Action::kReplaySlowly:
      return 3 * with(Feature::kCompaction);
    case Action::kChangeSettings:
    case Action::kKill:
      return 4;
    case Action::kElectUncleanly:
    case Action::kRestore:
    case Action::kReassign:
      return 3;
    default:
      return 2;
  }
}

// It prefers what the run has not done yet, which makes more pairs.
Action DrawAction(sim::Chance& chance, const std::set<Feature>& features,
                  const std::vector<Action>& earlier) {
  std::vector<Action> lots;
  for (size_t i = 0; i < kActionNames.size(); ++i) {
    const auto action = static_cast<Action>(i);
    const uint64_t factor = std::ranges::count(earlier, action) == 0 ? 3 : 1;
    lots.insert(lots.end(), factor * WeightOf(action, features), action);
  }
  return lots[chance.Below(lots.size())];
}

void Foresee(Action action, std::set<Feature>& features) {
  if (action == Action::kTurnSecurityOn) features.insert(Feature::kSecurity);
  if (action == Action::kTurnSecurityOff) features.erase(Feature::kSecurity);
  if (action == Action::kTurnTieringOn) features.insert(Feature::kTiering);
  if (action == Action::kTurnTieringOff || action == Action::kDeleteRemoteLog) {
    features.erase(Feature::kTiering);
  }
}

}  // namespace

Plan DrawPlan(uint64_t seed, bool has_storage_faults) {
  sim::Chance chance(seed ^ 0x706c616e);
  Plan plan;
  for (size_t i = 0; i < static_cast<size_t>(Feature::kMirroring); ++i) {
    const auto feature = static_cast<Feature>(i);
    if (chance.Happens(ProbabilityOf(feature))) plan.features.insert(feature);
  }
  std::set<Feature> features = plan.features;
  for (int64_t left = chance.Between(kActionsMin, kActionsMax); left > 0; --left) {
    plan.actions.push_back(DrawAction(chance, features, plan.actions));
    Foresee(plan.actions.back(), features);
  }
  if (chance.Happens(kMirroringProbability)) {
    plan.features.insert(Feature::kMirroring);
    plan.fails_over = chance.Happens(0.6);
    plan.fails_back = chance.Happens(0.4);
  }
  plan.has_storage_faults = has_storage_faults;
  for (int i = 0; has_storage_faults && i < kCorruptions; ++i) {
    const int64_t place = chance.Between(1, std::ssize(plan.actions));
    plan.actions.insert(plan.actions.begin() + place, Action::kKill);
  }
  return plan;
}

}  // namespace weir::combined
