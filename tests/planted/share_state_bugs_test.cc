// SPDX-License-Identifier: Apache-2.0
// Planted bugs in how a coordinator fences the writers of a share group's progress.
#include "common/base/planted_bug.h"
#include "storage/coordinator/share/share_fixture.h"

namespace weir::coordinator::share {
namespace {

class ShareStateBug : public ShareTest, public testing::WithParamInterface<const char*> {};

TEST_P(ShareStateBug, IsFound) {
  if (!kHasPlantedBugs) GTEST_SKIP() << "this build has no planted bugs";
  planted_bug = GetParam();
  const std::string fault = FaultAmongDelayedRequests(/*seed=*/1);
  planted_bug = "";
  EXPECT_NE(fault, "") << "nobody found \"" << GetParam() << '"';
}

INSTANTIATE_TEST_SUITE_P(All, ShareStateBug,
                         testing::Values("share state: any writer may write",
                                         "share state: a late write is applied"));

}  // namespace
}  // namespace weir::coordinator::share
