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

  // A leader is cut off while record 0 is available, and its successor confirms an accept of it.
  std::string DeliveredByTheDeposedLeader() {
    Consumer& stale = Start("a");
    EXPECT_EQ(AcquiredIn(Fetch(stale)), "0-0#1");
    EXPECT_EQ(Acknowledge(stale, 0, kRelease), "NONE");
    for (const auto& names : {cluster_.controller_names(), cluster_.node_names()}) {
      for (const std::string& name : names) {
        if (name != leader_) cluster_.world().network().Cut(leader_, name, sim::CutKind::kStalls);
      }
    }
    cluster_.world().RunFor(std::chrono::seconds(5));
    Consumer& fresh = Start("a", LeaderOf("logs", 0));
    EXPECT_EQ(AcquiredIn(Fetch(fresh)), "0-0#2");
    EXPECT_EQ(Acknowledge(fresh, 0, kAccept), "NONE");
    const std::string delivered = AcquiredIn(Fetch(stale));
    cluster_.world().network().HealAll();
    EXPECT_TRUE(cluster_.RunUntilHealthy(std::chrono::seconds(30)));
    return delivered;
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

TEST_F(ShareSessionBug, WithoutOneADeposedLeaderDeliversNothing) {
  EXPECT_EQ(DeliveredByTheDeposedLeader(), "");
}

TEST_F(ShareSessionBug, OfADeliveryWithoutALeaseIsFound) {
  if (!kHasPlantedBugs) GTEST_SKIP() << "what ships has no planted bugs";
  planted_bug = "share: delivers without a lease";
  EXPECT_EQ(DeliveredByTheDeposedLeader(), "0-0#2");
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
