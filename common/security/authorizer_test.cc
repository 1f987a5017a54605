// SPDX-License-Identifier: Apache-2.0
#include "common/security/authorizer.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <string>

namespace weir::security {
namespace {

using enum Operation;
using Basis = Decision::Basis;

Acl AllowOnTopic(std::string principal, Operation operation, std::string name) {
  return {
      .resource_name = std::move(name), .principal = std::move(principal), .operation = operation};
}
Acl Denying(Acl acl) {
  acl.permission = Permission::kDeny;
  return acl;
}
Acl Prefixed(Acl acl) {
  acl.pattern_type = PatternType::kPrefixed;
  return acl;
}

class AuthorizerTest : public testing::Test {
 protected:
  explicit AuthorizerTest(bool is_open = false)
      : authorizer_({.super_users = {"User:admin", "Group:ops", "Role:root", "User:*"},
                     .allows_everyone_if_no_acl_found = is_open}) {}

  void SetAcls(std::initializer_list<Acl> acls) {
    state_.acls = {};
    for (const Acl& acl : acls) state_.acls.Set(acl, {});
    authorizer_.Update(state_);
  }
  Decision Decide(Operation operation, std::string_view topic, std::string_view host = "10.0.0.1") {
    return authorizer_.Decide({alice_, host, operation, Resource::Topic(topic)});
  }
  bool MayWriteAny() {
    return authorizer_.AllowsOnAny(alice_, "10.0.0.1", kWrite, ResourceType::kTopic);
  }
  bool HostMatches(std::string pattern, std::string_view host) {
    Acl acl = AllowOnTopic("User:alice", kRead, "orders");
    acl.host = std::move(pattern);
    SetAcls({acl});
    return Decide(kRead, "orders", host).is_allowed();
  }

  Identity alice_{.principal = "User:alice", .groups = {"Group:sales"}};
  State state_;
  Authorizer authorizer_;
};

TEST_F(AuthorizerTest, DenyWinsOverAMoreSpecificAllowAndIsNamed) {
  const Acl deny = Prefixed(Denying(AllowOnTopic("User:*", kAll, "ord")));
  SetAcls({AllowOnTopic("User:alice", kRead, "orders"), deny});
  const AccessRequest request{alice_, "", kRead, Resource::Topic("orders")};
  const Decision decision = authorizer_.Decide(request);
  EXPECT_FALSE(decision.is_allowed());
  EXPECT_EQ(Explain(request, decision),
            "denied by the ACL DENY User:* ALL on TOPIC prefixed ord from *");
}

TEST_F(AuthorizerTest, AllNamesAreAllowedOnlyByAWildcardWithoutADeny) {
  const auto describes_all = [&](const std::vector<Acl>& acls) {
    state_.acls = {};
    for (const Acl& acl : acls) state_.acls.Set(acl, {});
    authorizer_.Update(state_);
    return authorizer_.AllowsOnAll(alice_, "10.0.0.1", kDescribe, ResourceType::kTopic);
  };
  const Acl wildcard = AllowOnTopic("Group:sales", kRead, "*");
  EXPECT_FALSE(describes_all({}));
  EXPECT_FALSE(describes_all({Prefixed(AllowOnTopic("User:alice", kAll, "o"))}));
  EXPECT_TRUE(describes_all({wildcard}));
  EXPECT_TRUE(describes_all({wildcard, Denying(AllowOnTopic("User:alice", kRead, "pay"))}));
  EXPECT_TRUE(describes_all({wildcard, Denying(AllowOnTopic("User:bob", kAll, "pay"))}));
  EXPECT_FALSE(describes_all({wildcard, Denying(AllowOnTopic("User:*", kAll, "pay"))}));
}

TEST_F(AuthorizerTest, OnlyAnAllowImpliesOtherOperations) {
  SetAcls({AllowOnTopic("User:alice", kWrite, "a"), Denying(AllowOnTopic("User:alice", kRead, "a")),
           AllowOnTopic("User:alice", kAlterConfigs, "b")});
  EXPECT_TRUE(Decide(kDescribe, "a").is_allowed());
  EXPECT_FALSE(Decide(kDescribeConfigs, "a").is_allowed());
  EXPECT_TRUE(Decide(kDescribeConfigs, "b").is_allowed());
  EXPECT_FALSE(Decide(kDescribe, "b").is_allowed());
}

TEST_F(AuthorizerTest, AStarIsAWildcardOnlyAsAWholeLiteralName) {
  SetAcls({Prefixed(AllowOnTopic("User:alice", kRead, "*")),
           AllowOnTopic("User:alice", kRead, "o*"), AllowOnTopic("User:alice", kWrite, "*")});
  EXPECT_FALSE(Decide(kRead, "orders").is_allowed());
  EXPECT_TRUE(Decide(kWrite, "orders").is_allowed());
}

TEST_F(AuthorizerTest, HostsAreComparedAsAddresses) {
  EXPECT_TRUE(HostMatches("0:0:0:0:0:0:0:1", "::1"));
  EXPECT_TRUE(HostMatches("FE80::1", "fe80::1%eth0"));
  EXPECT_TRUE(HostMatches("10.0.0.1", "::ffff:10.0.0.1"));
  EXPECT_TRUE(HostMatches("::ffff:a00:1", "10.0.0.1"));
  EXPECT_FALSE(HostMatches("10.0.0.1", "10.0.0.10"));
  EXPECT_TRUE(HostMatches("192.168.1.128/25", "192.168.1.255"));
  EXPECT_FALSE(HostMatches("192.168.1.128/25", "192.168.1.127"));
  EXPECT_TRUE(HostMatches("2001:db8::/32", "2001:db8:1::5"));
  EXPECT_FALSE(HostMatches("::/0", "10.0.0.1"));
  EXPECT_FALSE(HostMatches("0.0.0.0/0", "::1"));
  EXPECT_FALSE(HostMatches("0.0.0.0/0", ""));
}

TEST_F(AuthorizerTest, SuperUsersAreUsersGroupsOrRolesAndIgnoreDeny) {
  state_.roles.Set("root", {{"Group:oncall"}});
  SetAcls({Denying(AllowOnTopic("User:*", kAll, "*"))});
  EXPECT_EQ(Decide(kRead, "orders").basis, Basis::kDenyAcl) << "User:* is nobody's name here";
  alice_.groups = {"Group:ops"};
  EXPECT_EQ(Decide(kRead, "orders").super_user, "Group:ops");
  alice_.groups = {"Group:oncall"};
  EXPECT_EQ(Decide(kRead, "orders").super_user, "Role:root");
}

TEST_F(AuthorizerTest, WritingAnyTopicNeedsAnAllowThatNoDenyCovers) {
  const Acl allow = Prefixed(AllowOnTopic("User:alice", kWrite, "orders-"));
  SetAcls({allow, Denying(AllowOnTopic("User:alice", kWrite, "orders-"))});
  EXPECT_TRUE(MayWriteAny());
  SetAcls({allow, Prefixed(Denying(AllowOnTopic("Group:sales", kAll, "ord")))});
  EXPECT_FALSE(MayWriteAny());
}

class OpenAuthorizerTest : public AuthorizerTest {
 protected:
  OpenAuthorizerTest() : AuthorizerTest(true) {}
};

TEST_F(OpenAuthorizerTest, AnyAclOfAnybodyClosesAResource) {
  SetAcls({Prefixed(Denying(AllowOnTopic("User:bob", kDelete, "ord")))});
  EXPECT_EQ(Decide(kRead, "orders").basis, Basis::kNoAllowAcl);
  EXPECT_EQ(Decide(kRead, "other").basis, Basis::kNoAclFound);
}

TEST_F(OpenAuthorizerTest, NothingIsOpenBeforeTheAclsAreLoaded) {
  EXPECT_EQ(Decide(kRead, "orders").basis, Basis::kNotLoaded);
  EXPECT_FALSE(MayWriteAny());
  alice_.principal = "User:admin";
  EXPECT_TRUE(Decide(kRead, "orders").is_allowed());
}

TEST(Acl, ValidationRefusesWhatKafkaWouldNotStore) {
  const Acl valid = AllowOnTopic("User:alice", kRead, "orders");
  const auto is_valid_with = [&](auto Acl::* field, auto value) {
    Acl acl = valid;
    acl.*field = value;
    return Validate(acl).has_value();
  };
  for (const char* host : {"*", "10.0.0.1", "10.0.0.0/8", "::1/128", "example.org"}) {
    EXPECT_TRUE(is_valid_with(&Acl::host, host)) << host;
  }
  for (const char* host : {"", "10.0.0.0/33", "10.0.0.0/", "10.0.0.0/8x", "::/129", "a/8", "*/0"}) {
    EXPECT_FALSE(is_valid_with(&Acl::host, host)) << host;
  }
  EXPECT_FALSE(is_valid_with(&Acl::resource_name, ""));
  EXPECT_FALSE(is_valid_with(&Acl::resource_name, std::string(40'000, 'x')));
  EXPECT_FALSE(is_valid_with(&Acl::principal, "alice"));
  EXPECT_FALSE(is_valid_with(&Acl::resource_type, ResourceType::kCluster));
  EXPECT_FALSE(is_valid_with(&Acl::operation, static_cast<Operation>(1)));
}

TEST(Acl, AFilterByResourceFindsEveryPatternThatApplies) {
  const AclFilter exact{.resource_name = "orders"};
  const AclFilter by_resource{.resource_name = "orders", .matches_by_resource = true};
  for (const Acl& acl :
       {AllowOnTopic("User:a", kRead, "*"), Prefixed(AllowOnTopic("User:a", kRead, "ord"))}) {
    EXPECT_TRUE(by_resource.Matches(acl));
    EXPECT_FALSE(exact.Matches(acl));
  }
  EXPECT_FALSE(by_resource.Matches(AllowOnTopic("User:a", kRead, "ord")));
}

TEST(Acl, NamesParseInAnySpelling) {
  EXPECT_EQ(ParseOperation("describe-configs"), kDescribeConfigs);
  EXPECT_EQ(ParseResourceType("TransactionalId"), ResourceType::kTransactionalId);
  EXPECT_TRUE(ParseOperation("consume").error().message.contains("READ, WRITE"));
}

}  // namespace
}  // namespace weir::security
