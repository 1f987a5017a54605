// SPDX-License-Identifier: Apache-2.0
// Bugs where two features meet. The combined simulation must find each in the seeds that join them.
#include <gtest/gtest.h>

#include <algorithm>
#include <iostream>
#include <string>
#include <string_view>
#include <vector>

#include "tests/combined/plan.h"
#include "tests/combined/run.h"
#include "tests/planted/planted_fixture.h"

namespace weir::combined {
namespace {

constexpr int kRunsMax = 80;

struct CombinedBug {
  std::string_view bug;
  std::vector<Feature> features;
  Action action;
  std::string_view violation;
  // Where the search begins, to save time. The test prints the seed that finds the bug.
  uint64_t first_seed = 1;
};

bool IsPlanned(const CombinedBug& planted, const Plan& plan) {
  return std::ranges::count(plan.actions, planted.action) > 0 &&
         std::ranges::all_of(planted.features, [&](Feature each) { return plan.Has(each); });
}

bool Shows(const CombinedBug& planted, const Outcome& outcome) {
  return std::ranges::any_of(outcome.violations, [&](const std::string& violation) {
    return violation.starts_with(planted.violation);
  });
}

class CombinedBugs : public PlantedTest<CombinedBug> {};

TEST_P(CombinedBugs, AreFoundInASeedThatPassesWithoutThem) {
  const CombinedBug& planted = GetParam();
  int runs = 0;
  for (uint64_t seed = planted.first_seed; runs < kRunsMax; ++seed) {
    if (!IsPlanned(planted, DrawPlan(seed))) continue;
    ++runs;
    planted_bug = planted.bug;
    const Outcome with_bug = RunSeedApart(seed);
    planted_bug = {};
    if (!Shows(planted, with_bug)) continue;
    std::cout << "found in run " << runs << ", which is seed " << seed << std::endl;
    const Outcome without = RunSeedApart(seed);
    EXPECT_TRUE(without.violations.empty()) << DescribeFailure(seed, without);
    return;
  }
  FAIL() << "none of " << runs << " runs reports '" << planted.violation << "'";
}

INSTANTIATE_TEST_SUITE_P(
    Planted, CombinedBugs,
    testing::Values(
        CombinedBug{"tier: an abort beyond the remote end is trusted",
                    {Feature::kTiering, Feature::kCompaction, Feature::kTransactions},
                    Action::kElectUncleanly,
                    "lost"},
        CombinedBug{"restore: the remote end is the restore point",
                    {Feature::kTiering, Feature::kTransactions},
                    Action::kRestore,
                    "half restored"},
        CombinedBug{"restore: a deleted mirror leaves an unknown setting",
                    {Feature::kMirroring},
                    Action::kAddPartitions,
                    "not restorable"},
        CombinedBug{"tier: a tombstone's time starts on disk",
                    {Feature::kTiering, Feature::kCompaction},
                    Action::kReplaySlowly,
                    "stale",
                    53},
        CombinedBug{"tier: turning off does not download",
                    {Feature::kTiering},
                    Action::kTurnTieringOff,
                    "lost"},
        CombinedBug{"share: an added partition starts at its end",
                    {Feature::kQueues},
                    Action::kAddPartitions,
                    "undelivered",
                    35},
        CombinedBug{"schemas: an outdated check counts",
                    {Feature::kSchemas},
                    Action::kKill,
                    "incompatible"},
        CombinedBug{
            "schemas: a miss is not confirmed", {Feature::kSchemas}, Action::kKill, "schema lost"},
        CombinedBug{"schemas: a new leader decides at once",
                    {Feature::kSchemas},
                    Action::kKill,
                    "version changed"},
        CombinedBug{"schemas: foreign ids are given out again",
                    {Feature::kSchemas, Feature::kMirroring},
                    Action::kKill,
                    "record misread"},
        CombinedBug{"schemas: a restore gives out lost ids again",
                    {Feature::kSchemas},
                    Action::kRestore,
                    "id reused"},
        CombinedBug{"tier: outdated schemas are reused",
                    {Feature::kSchemas, Feature::kTiering},
                    Action::kRestore,
                    "schema lost",
                    23},
        CombinedBug{"mirror: open transactions are not aborted",
                    {Feature::kMirroring, Feature::kTransactions},
                    Action::kKill,
                    "stalled"},
        CombinedBug{
            "mirror: producers are not reset", {Feature::kMirroring}, Action::kKill, "lost"},
        CombinedBug{"mirror: an active group is overwritten",
                    {Feature::kMirroring, Feature::kTransactions},
                    Action::kKill,
                    "rewound"}),
    [](const auto& each) { return NameOfBug(each.param.bug); });

}  // namespace
}  // namespace weir::combined
