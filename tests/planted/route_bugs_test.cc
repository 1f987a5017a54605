// SPDX-License-Identifier: Apache-2.0
// A bug of routes that needs more coincidences than the scenarios bring about in a few seeds.
#include "common/base/planted_bug.h"
#include "tests/routing/routing_fixture.h"

namespace weir::route {
namespace {

TEST_F(RoutingTest, FindsThatANewReplicaInheritsNothing) {
  if (!kHasPlantedBugs) GTEST_SKIP() << "what ships has no planted bugs";
  planted_bug = "route: a new replica inherits nothing";
  EXPECT_THAT(AppendLateToNewReplica(), testing::Not(testing::IsEmpty()));
  planted_bug = "";
}

}  // namespace
}  // namespace weir::route
