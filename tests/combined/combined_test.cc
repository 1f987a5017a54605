// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/combined/coverage.h"
#include "tests/combined/run.h"

namespace weir::combined {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Not;

constexpr uint64_t kSeeds = 150;
constexpr uint64_t kSeedsWithStorageFaults = 10;

TEST(Combined, KeepsEveryPromiseAndReachesEveryPair) {
  Coverage coverage;
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const Outcome outcome = RunSeedApart(seed);
    EXPECT_TRUE(outcome.violations.empty()) << DescribeFailure(seed, outcome);
    coverage.Add(outcome.pairs);
  }
  EXPECT_THAT(coverage.Unreached(), IsEmpty());
}

TEST(Combined, KeepsEveryPromiseWithStorageFaults) {
  for (uint64_t seed = 1; seed <= kSeedsWithStorageFaults; ++seed) {
    const Outcome outcome = RunSeedApart(seed, true);
    EXPECT_TRUE(outcome.violations.empty()) << DescribeFailure(seed, outcome, true);
  }
}

TEST(Combined, RunsASeedTheSameWayTwice) {
  const Outcome first = RunSeedApart(1);
  EXPECT_EQ(RunSeedApart(1).summary, first.summary);
  EXPECT_NE(RunSeedApart(2).summary, first.summary);
}

TEST(Coverage, CountsAFeatureOnlyForTheActionsThatMeetIt) {
  ReachedPairs pairs;
  pairs.Note(Action::kTrim, {Feature::kTiering, Feature::kQueues});
  pairs.Note(Action::kKill, {Feature::kRoutes});
  EXPECT_THAT(pairs.names(), ElementsAre("kill + routes", "kill + trim", "queues + tiering",
                                         "queues + trim", "tiering + trim"));
  Coverage coverage;
  coverage.Add(pairs.names());
  EXPECT_THAT(coverage.Unreached(), Contains("kill + tiering"));
  EXPECT_THAT(coverage.Unreached(), Not(Contains("kill + trim")));
}

}  // namespace
}  // namespace weir::combined
