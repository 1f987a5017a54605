// SPDX-License-Identifier: Apache-2.0
#include <memory>
#include <set>
#include <string>

#include "common/security/authorizer.h"
#include "storage/coordinator/group/groups_fixture.h"

namespace weir::coordinator::group {
namespace {

class RegexAccess : public GroupsTest {
 protected:
  using Names = std::set<std::string>;

  RegexAccess() {
    authorizer_ = &acls_;
    AddTopic("payments", 4);
    SetDescribe("alice", "orders", true);
  }

  void SetDescribe(const std::string& user, const std::string& topic, bool is_allowed) {
    const security::Acl acl{.resource_name = topic,
                            .principal = "User:" + user,
                            .operation = security::Operation::kDescribe};
    if (is_allowed) {
      image_.security.acls.Set(acl, {});
    } else {
      image_.security.acls.Erase(acl);
    }
    ++image_.index;
    acls_.Update(image_.security);
  }

  // A member's id is the name of its user.
  Reconciled AskAsUser(ConsumerHeartbeat heartbeat) {
    heartbeat.requester.identity = std::make_shared<const security::Identity>(
        security::Identity{.principal = "User:" + heartbeat.claim.member});
    return Ask(heartbeat);
  }
  Reconciled SubscribeToAll(const std::string& user) {
    ConsumerHeartbeat arrival = Arrival(user);
    arrival.topics.reset();
    arrival.regex = ".*";
    return AskAsUser(arrival);
  }
  Names TargetOf(const std::string& user) {
    Names names;
    for (const Description::Member& member : Ask(Describe{}).members) {
      if (member.id != user) continue;
      for (const PartitionId& each : member.target)
        names.insert(At(image_.topics, each.topic).name);
    }
    return names;
  }

  security::Authorizer acls_{{}};
};

TEST_F(RegexAccess, EachMemberGetsOnlyTopicsThatItMayDescribe) {
  SetDescribe("bob", "payments", true);
  AddTopic("secrets", 1);
  EXPECT_EQ(SubscribeToAll("alice").assignment.value().size(), 4u);
  SubscribeToAll("bob");
  EXPECT_EQ(TargetOf("alice"), Names{"orders"});
  EXPECT_EQ(TargetOf("bob"), Names{"payments"});
}

TEST_F(RegexAccess, TheAssignmentFollowsTheAcls) {
  SetDescribe("bob", "orders", true);
  const Reconciled alice = SubscribeToAll("alice");
  const Reconciled bob = SubscribeToAll("bob");
  ASSERT_EQ(TargetOf("bob"), Names{"orders"});

  // The group as a whole keeps the topic.
  SetDescribe("bob", "orders", false);
  AskAsUser(Beat(bob));
  EXPECT_EQ(TargetOf("bob"), Names{});

  SetDescribe("alice", "payments", true);
  AskAsUser(Beat(alice));
  EXPECT_EQ(TargetOf("alice"), (Names{"orders", "payments"}));
}

TEST_F(RegexAccess, AFailoverNeitherRebalancesNorRevealsTopics) {
  SetDescribe("bob", "orders", true);
  const Reconciled alice = SubscribeToAll("alice");
  const Reconciled bob = SubscribeToAll("bob");
  const int32_t epoch = Ask(Describe{}).epoch;
  FailOver();
  AskAsUser(Beat(bob));
  EXPECT_EQ(TargetOf("alice"), Names{"orders"});
  AskAsUser(Beat(alice));
  EXPECT_EQ(Ask(Describe{}).epoch, epoch);
}

}  // namespace
}  // namespace weir::coordinator::group
