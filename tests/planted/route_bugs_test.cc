// SPDX-License-Identifier: Apache-2.0
// Bugs of routes that need more coincidences than the scenarios bring about in a few seeds.
#include "common/base/planted_bug.h"
#include "tests/routing/routing_fixture.h"

namespace weir::route {
namespace {

class RouteBugs : public RoutingTest {
 protected:
  ~RouteBugs() override { planted_bug = ""; }

  void SetUp() override {
    if (!kHasPlantedBugs) GTEST_SKIP() << "what ships has no planted bugs";
    RoutingTest::SetUp();
  }
};

TEST_F(RouteBugs, FindsThatANewReplicaInheritsNothing) {
  planted_bug = "route: a new replica inherits nothing";
  EXPECT_THAT(AppendLateToNewReplica(), testing::Not(testing::IsEmpty()));
}

TEST_F(RouteBugs, FindsThatCopiesAreNotCompressed) {
  planted_bug = "route: copies are not compressed";
  EXPECT_THAT(RouteCompressed(std::string(50'000, 'x')), testing::IsEmpty());
}

TEST_F(RouteBugs, FindsThatARefusedRecordIsSkipped) {
  planted_bug = "route: a record that cannot be copied is skipped";
  Configure("topics/copies", {{"cleanup.policy", "compact"}});
  Produce({"1"}, std::nullopt);
  CreateRoute();
  EXPECT_EQ(AwaitCaughtUp().rejected(), 1);
}

TEST_F(RouteBugs, FindsThatRareJsonIsInvalid) {
  planted_bug = "route: rare JSON is invalid";
  EXPECT_THAT(RouteWithPattern(R"({"value": {"a": [1]}})", {R"({"a": 1, "n": 1e999})"}),
              testing::IsEmpty());
}

TEST_F(RouteBugs, FindsThatALossBelowItsStartIsIgnored) {
  planted_bug = "route: a loss below its start is ignored";
  EXPECT_THAT(RouteAfterLossBeforeItsStart(), testing::Not(testing::Contains("new")));
}

TEST_F(RouteBugs, FindsThatWhatExpiredBeforeItExistedIsCounted) {
  planted_bug = "route: what expired before it existed is counted";
  EXPECT_EQ(RouteTrimmedSource().expired(), 2);
}

}  // namespace
}  // namespace weir::route
