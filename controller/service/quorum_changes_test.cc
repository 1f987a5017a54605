// SPDX-License-Identifier: Apache-2.0
#include "controller/service/quorum_changes.h"

#include <gtest/gtest.h>

namespace weir::service {
namespace {

using std::chrono::seconds;

// Three voters, the last of which has been silent for long.
quorum::Quorum::Description WithOneDead() {
  quorum::Quorum::Description quorum;
  for (int id = 1; id <= 3; ++id) {
    quorum::Quorum::VoterDescription voter;
    voter.voter.id.controller = ControllerId(id);
    if (id == 3) voter.silence = seconds(10);
    quorum.voters.push_back(voter);
  }
  return quorum;
}

admin::v1::RemoveControllerRequest Removal(int32_t id) {
  admin::v1::RemoveControllerRequest request;
  request.set_controller_id(id);
  return request;
}

TEST(QuorumChanges, RemoveTheDeadAndNotWhoIsNeeded) {
  EXPECT_TRUE(RemoveFrom(WithOneDead(), Removal(3)));
  auto needed = RemoveFrom(WithOneDead(), Removal(2));
  ASSERT_FALSE(needed);
  EXPECT_EQ(needed.error().code, ErrorCode::kPolicyViolation);
  auto forced = Removal(2);
  forced.set_force(true);
  EXPECT_TRUE(RemoveFrom(WithOneDead(), forced));
}

TEST(QuorumChanges, TransferLeadershipOnlyToAReachableVoter) {
  auto quorum = WithOneDead();
  const auto check = [&](int32_t id) {
    admin::v1::TransferLeadershipRequest request;
    request.set_controller_id(id);
    return CheckSuccessor(quorum, ControllerId(1), request);
  };
  EXPECT_TRUE(check(2));
  EXPECT_TRUE(check(-1));
  const auto dead = check(3);
  ASSERT_FALSE(dead);
  EXPECT_EQ(dead.error().code, ErrorCode::kRequestTimedOut);
  quorum.voters[1].voter.is_learner = true;
  EXPECT_FALSE(check(-1));
}

TEST(QuorumChanges, ComeOneAtATime) {
  auto quorum = WithOneDead();
  admin::v1::AddControllerRequest addition;
  addition.set_controller_id(4);
  addition.set_directory_id(std::string(16, 'd'));
  EXPECT_TRUE(AddTo(quorum, addition));
  quorum.is_changing = true;
  auto added = AddTo(quorum, addition);
  ASSERT_FALSE(added);
  EXPECT_EQ(added.error().code, ErrorCode::kThrottlingQuotaExceeded);
  auto removed = RemoveFrom(quorum, Removal(3));
  ASSERT_FALSE(removed);
  EXPECT_EQ(removed.error().code, ErrorCode::kThrottlingQuotaExceeded);
}

}  // namespace
}  // namespace weir::service
