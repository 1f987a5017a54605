// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/access_history.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace weir::checker {
namespace {

// Node 1 allows alice everything from time 10, denies her from 20, and has deleted her from 30.
// Node 2 lags: it never learns of the last two changes. Node 3 has no image.
class AccessHistoryTest : public testing::Test {
 protected:
  AccessHistoryTest() {
    security::State state;
    state.users.Set("alice", {.created_at = LogIndex(1)});
    state.roles.Set("staff", {.members = {"User:alice"}});
    security::Acl acl{.resource_name = "orders",
                      .principal = "Role:staff",
                      .operation = security::Operation::kAll};
    state.acls.Set(acl, {});
    Apply(1, state);
    history_.Applied(NodeId(2), LogIndex(1), Instant{10});
    acl.permission = security::Permission::kDeny;
    state.acls.Set(acl, {});
    Apply(2, state);
    state.users.Erase("alice");
    Apply(3, state);
  }

  void Apply(int64_t index, const security::State& state) {
    history_.Committed(LogIndex(index), state);
    history_.Applied(NodeId(1), LogIndex(index), Instant{10 * index});
  }
  static Attempt During(int64_t began, int64_t ended, int node = 1) {
    return {.user = "alice", .node = NodeId(node), .began = {began}, .ended = {ended}};
  }
  void ExpectOnly(const std::string& words) const {
    ASSERT_EQ(history_.findings().all().size(), 1U);
    EXPECT_THAT(history_.findings().all().front().words, testing::HasSubstr(words));
  }

  AccessHistory history_{"orders"};
};

TEST_F(AccessHistoryTest, AcceptsEitherOutcomeAcrossAChangeAndOnALaggingNode) {
  history_.Stored(history_.WriteSent(During(15, 25)));
  history_.WriteDenied(history_.WriteSent(During(15, 25)), Instant{25});
  history_.Stored(history_.WriteSent(During(41, 45, 2)));
  history_.LoggedIn(During(25, 35));
  history_.LoginRefused(During(25, 35));
  EXPECT_TRUE(history_.findings().empty());
}

TEST_F(AccessHistoryTest, FindsAWriteThatWasDeniedThroughout) {
  history_.Stored(history_.WriteSent(During(21, 25)));
  ExpectOnly("who was denied throughout");
}

TEST_F(AccessHistoryTest, FindsADeniedWriteThatIsStored) {
  const size_t record = history_.WriteSent(During(15, 25));
  history_.WriteDenied(record, Instant{25});
  history_.Stored(record);
  ExpectOnly("though it was denied");
}

TEST_F(AccessHistoryTest, FindsAWaitingFetchThatOutlivesItsPermission) {
  history_.Delivered(During(15, 25), history_.WriteSent(During(16, 17)));
  history_.Delivered(During(15, 25), history_.WriteSent(During(21, 22, 2)));
  ExpectOnly("record 1 was delivered");
}

TEST_F(AccessHistoryTest, FindsADenialOfAnAllowedUser) {
  history_.ReadDenied(During(11, 15));
  ExpectOnly("allowed throughout");
}

TEST_F(AccessHistoryTest, FindsARefusalByANodeWithoutAnImage) {
  history_.LoginRefused(During(11, 15, 3));
  ExpectOnly("the right password was refused");
}

TEST_F(AccessHistoryTest, FindsALoginOfADeletedUser) {
  history_.LoggedIn(During(31, 35));
  ExpectOnly("does not exist has logged in");
}

TEST_F(AccessHistoryTest, FindsAConnectionOfAnEarlierUserOfTheSameName) {
  security::State state;
  state.users.Set("alice", {.created_at = LogIndex(4)});
  Apply(4, state);
  history_.StillConnected(During(41, 45));
  history_.StillConnected(During(11, 15));
  ExpectOnly("still connected");
}

}  // namespace
}  // namespace weir::checker
