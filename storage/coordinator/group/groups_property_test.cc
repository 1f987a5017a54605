// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <random>
#include <string>
#include <vector>

#include "storage/coordinator/group/groups_fixture.h"

namespace weir::coordinator::group {
namespace {

class AnyCommands : public GroupsTest, public testing::WithParamInterface<uint32_t> {
 protected:
  // Mostly that of a member.
  Claim AnyClaim() {
    Claim claim{std::to_string(chance_() % 3), {}, static_cast<int32_t>(chance_() % 5) - 2};
    if (chance_() % 4 == 0) claim.instance = std::to_string(chance_() % 2);
    const Ticket asked = Send(Describe{});
    if (CodeOf(asked) != "NONE" || chance_() % 5 == 0) return claim;
    const auto group = Got<Description>(asked);
    if (group.members.empty()) return claim;
    const auto& member = group.members[chance_() % group.members.size()];
    claim.member = member.id;
    const bool is_classic = group.type == GroupType::kClassic;
    if (chance_() % 5 != 0) claim.epoch = is_classic ? group.epoch : member.epoch;
    return claim;
  }

  Command AnyCommand() {
    const Claim claim = AnyClaim();
    Join join = JoinOf(chance_() % 3 == 0 ? "" : claim.member, claim.instance);
    join.can_be_named_first = chance_() % 4 == 0;
    if (chance_() % 8 == 0) join.member.protocols = {{"other", "garbage"}};
    if (chance_() % 40 == 0) return Arrival(claim.member, claim.instance);
    const Command all[] = {join,
                           join,
                           Sync{.claim = claim, .assignments = {{claim.member, AllOrders()}}},
                           Heartbeat{claim},
                           Leave{{claim}},
                           CommitOf(claim, 1),
                           Delete{},
                           ConsumerHeartbeat{claim},
                           ConsumerHeartbeat{.claim = claim, .owned = Partitions()}};
    return all[chance_() % std::size(all)];
  }

  std::mt19937 chance_{GetParam()};
};

TEST_P(AnyCommands, AreEachAnsweredOnceAndLeaveNothingBehind) {
  config_.initial_delay = seconds(GetParam() % 2);
  std::vector<Ticket> asked;
  for (int i = 0; i < 500; ++i) {
    asked.push_back(Send(AnyCommand()));
    if (chance_() % 8 == 0) Pass(seconds(chance_() % 8));
    if (chance_() % 50 == 0) {
      FailOver();
      asked.clear();
    }
    ASSERT_TRUE(state_.classic.empty() || state_.consumers.empty());
    for (const auto& [partition, count] : At(state_.consumers, {"key"}).holders) {
      ASSERT_EQ(count, 1);
    }
  }
  TearDown();
  Pass(std::chrono::days(8));
  for (Ticket ticket : asked) EXPECT_FALSE(Waits(ticket));
  EXPECT_TRUE(state_ == State());
}

INSTANTIATE_TEST_SUITE_P(Seeds, AnyCommands, testing::Range(1u, 60u));

}  // namespace
}  // namespace weir::coordinator::group
