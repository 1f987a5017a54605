// SPDX-License-Identifier: Apache-2.0
// What ends the locks and the waits of a share session, with and without bugs.
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "common/base/planted_bug.h"
#include "tests/kafka/share_fetch_fixture.h"

namespace weir::kafka {
namespace {

class ShareSessionBug : public ShareFetchFixture {
 protected:
  void TearDown() override {
    planted_bug = "";
    ShareFetchFixture::TearDown();
  }

  // Member a holds record 0 on an old connection, which then ends, and record 1 on a new one.
  std::string ReleasedByTheOldConnection() {
    Consumer& old = Start("a");
    EXPECT_EQ(AcquiredIn(Fetch(old)), "0-0#1");
    Append("logs", 0, "second");
    EXPECT_EQ(AcquiredIn(Fetch(Start("a"))), "1-1#1");
    const auto waiting = StartWaiting(Start("b"));
    StartWaiting(old);
    old.client.reset();
    return AcquiredIn(Await(waiting, std::chrono::seconds(1)));
  }
};

TEST_F(ShareSessionBug, WithoutOneAConnectionReleasesOnlyItsOwnLocks) {
  EXPECT_EQ(ReleasedByTheOldConnection(), "0-0#2");
}

TEST_F(ShareSessionBug, OfLocksThatBelongToTheMemberIsFound) {
  if (!kHasPlantedBugs) GTEST_SKIP() << "what ships has no planted bugs";
  planted_bug = "share: locks belong to the member's id";
  EXPECT_EQ(ReleasedByTheOldConnection(), "0-1#2");
}

TEST_F(ShareSessionBug, OfAnIgnoredRevocationIsFound) {
  if (!kHasPlantedBugs) GTEST_SKIP() << "what ships has no planted bugs";
  planted_bug = "acl: a waiting share fetch ignores a revocation";
  Consumer& a = Start("a");
  ASSERT_EQ(AcquiredIn(Fetch(a)), "0-0#1");
  const auto waiting = StartWaiting(a);
  DenyAlice(security::Resource::Topic("logs"));
  Append("logs", 0, "secret");
  EXPECT_TRUE(Await(waiting).frame.view().contains("secret"));
}

}  // namespace
}  // namespace weir::kafka
