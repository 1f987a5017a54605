// SPDX-License-Identifier: Apache-2.0
#include "controller/service/security/name_checks.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "common/security/admin/messages.h"

namespace weir::service {
namespace {

using security::PatternType;
using security::ResourceType;
using testing::HasSubstr;

security::Acl Deny(std::string principal, std::string name = "orders",
                   PatternType pattern = PatternType::kLiteral,
                   ResourceType type = ResourceType::kTopic) {
  return {.resource_type = type,
          .pattern_type = pattern,
          .resource_name = std::move(name),
          .principal = std::move(principal),
          .host = "*",
          .operation = security::Operation::kRead,
          .permission = security::Permission::kDeny};
}

class NameChecks : public testing::Test {
 protected:
  // Empty if the request is accepted.
  template <class Request>
  std::string CauseOf(Request request) {
    const Answer<void> checked = CheckNames(stored_, request);
    request.set_allow_unusual_names(true);
    EXPECT_TRUE(CheckNames(stored_, request));
    return checked ? "" : checked.error().message;
  }

  std::string CauseOfAcl(const security::Acl& acl) {
    admin::v1::CreateAclsRequest request;
    *request.add_acls() = security::ToMessage(Deny("User:first"));
    *request.add_acls() = security::ToMessage(acl);
    return CauseOf(request);
  }

  std::string CauseOfQuota(const std::string& user, const std::string& client = "app") {
    admin::v1::UpdateQuotaRequest request;
    request.mutable_entity()->mutable_user()->set_name(user);
    request.mutable_entity()->mutable_client_id()->set_name(client);
    request.add_set()->set_key("producer_byte_rate");
    return CauseOf(request);
  }

  std::string CauseOfUser(const std::string& name) {
    admin::v1::CreateUserRequest request;
    request.set_name("users/" + name);
    return CauseOf(request);
  }

  security::State stored_;
};

TEST_F(NameChecks, AcceptThePrincipalsThatLoginsYield) {
  for (const char* principal :
       {"User:*", "User:ANONYMOUS", "User:alice@example.com", "User:Mary O'Neil", "User:josé",
        "User:CN=alice,OU=Sales Team,O=Acme\\, Inc.", "User:Doe\\, John", "User:kafka/host@REALM",
        "User:system:serviceaccount:shop:api", "Group:Data Science", "Role:readers"}) {
    EXPECT_EQ(CauseOfAcl(Deny(principal)), "") << principal;
  }
}

TEST_F(NameChecks, RefuseAMistakenPrincipalWithItsCause) {
  for (const auto& [principal, cause] : {std::pair("User:dave, alice", "a list"),
                                         {"Group:dev;ops", "a list"},
                                         {"User:CN=a,User:CN=b", "a list"},
                                         {"User:dave User:alice", "a list"},
                                         {"User: dave", "a space"},
                                         {"User:dave\u00a0", "a space"},
                                         {"User:dave\r", "a control character"},
                                         {"User:\"dave\"", "quotes"},
                                         {"User:user:dave", "has a type"},
                                         {"User:svc-*", "no wildcard"},
                                         {"Group:*", "no wildcard"},
                                         {"User:", "no name"},
                                         {"user:dave", "matches nobody"},
                                         {"User:CN=dave, O=example", "no certificate"},
                                         {"User:CN = dave", "no certificate"}}) {
    EXPECT_THAT(CauseOfAcl(Deny(principal)), HasSubstr(cause)) << principal;
  }
}

TEST_F(NameChecks, RefuseAnAclThatMatchesNoResourceOrClient) {
  const auto cause = [&](const char* name, auto... more) {
    return CauseOfAcl(Deny("User:dave", name, more...));
  };
  EXPECT_EQ(cause("*"), "");
  EXPECT_EQ(cause(".", PatternType::kPrefixed), "");
  EXPECT_EQ(cause("billing team/1", PatternType::kLiteral, ResourceType::kGroup), "");
  EXPECT_THAT(cause("orders, payroll"), HasSubstr("a list"));
  EXPECT_THAT(cause("a,b", PatternType::kLiteral, ResourceType::kGroup), HasSubstr("a list"));
  EXPECT_THAT(cause("orders payroll"), HasSubstr("matches no topic"));
  EXPECT_THAT(cause("orders-*"), HasSubstr("PREFIXED"));
  EXPECT_THAT(cause("*", PatternType::kPrefixed), HasSubstr("remove the star"));
  security::Acl from_name = Deny("User:dave");
  from_name.host = "laptop.example.com";
  EXPECT_THAT(CauseOfAcl(from_name), HasSubstr("matches no client"));
}

TEST_F(NameChecks, RefuseMistakenQuotasUsersAndRoles) {
  EXPECT_EQ(CauseOfQuota("CN=eve,O=example"), "");
  EXPECT_THAT(CauseOfQuota("user:eve"), HasSubstr("has a type"));
  EXPECT_THAT(CauseOfQuota("eve", "app-*"), HasSubstr("no wildcard"));
  EXPECT_EQ(CauseOfUser("carol"), "");
  EXPECT_THAT(CauseOfUser("carol:ops"), HasSubstr("has a colon"));
  admin::v1::CreateRoleRequest role;
  role.set_name("roles/Role:readers");
  EXPECT_THAT(CauseOf(role), HasSubstr("has a type"));
  role.set_name("roles/readers");
  role.add_members("User:dave, alice");
  EXPECT_THAT(CauseOf(role), HasSubstr("a list"));
}

TEST_F(NameChecks, AcceptWhatIsStoredAndItsRemoval) {
  const security::Acl odd = Deny("user:dave", "orders, payroll");
  stored_.acls.Set(odd, {});
  stored_.users.Set("Doe, John", {});
  stored_.roles.Set("sales", {.members = {"Group:Sales, EMEA"}});
  EXPECT_EQ(CauseOfAcl(odd), "");
  EXPECT_EQ(CauseOfAcl(Deny("User:Doe, John")), "");
  EXPECT_EQ(CauseOfQuota("Doe, John"), "");
  admin::v1::UpdateRoleRequest role;
  role.set_name("roles/sales");
  role.add_add_members("Group:Sales, EMEA");
  role.add_remove_members("User:dave, alice");
  EXPECT_EQ(CauseOf(role), "");
  role.add_add_members("Group:Sales, APAC");
  EXPECT_THAT(CauseOf(role), HasSubstr("a list"));
  admin::v1::UpdateQuotaRequest quota;
  quota.mutable_entity()->mutable_user()->set_name("user:eve");
  quota.add_remove("producer_byte_rate");
  EXPECT_EQ(CauseOf(quota), "");
}

}  // namespace
}  // namespace weir::service
