// SPDX-License-Identifier: Apache-2.0
// The methods of proto/admin/security.proto, against a simulated cluster.
#include <optional>
#include <set>
#include <string>

#include "client/driver/admin.h"
#include "common/metadata/snapshot.h"
#include "common/security/admin/messages.h"
#include "tests/kafka/secured_fixture.h"

namespace weir::kafka {
namespace {

namespace v1 = admin::v1;
using security::Operation;
using security::Resource;

template <class Response>
client::Outcome<Response> CallAdmin(cluster::Cluster& cluster, const std::string& method,
                                    const google::protobuf::MessageLite& request) {
  std::optional<client::Outcome<Response>> answer;
  cluster.admin().Call<Response>(method, request, [&](auto got) { answer = std::move(got); });
  CHECK(cluster.world().RunUntil([&] { return answer.has_value(); }));
  return *answer;
}

// "OK", or the reason of the refusal.
std::string ReasonOf(cluster::Cluster& cluster, const std::string& method,
                     const google::protobuf::MessageLite& request) {
  const auto answer = CallAdmin<v1::CreateUserResponse>(cluster, method, request);
  return answer ? "OK" : answer.error().reason;
}

template <class Request>
Request PasswordRequest(const std::string& password) {
  Request request;
  request.set_name("users/alice");
  request.set_password(password);
  return request;
}

using AdminApiWithoutAuthorization = KafkaTest;

TEST_F(AdminApiWithoutAuthorization, TakesUsersButNoAcls) {
  EXPECT_EQ(ReasonOf(cluster_, "Users/CreateUser", PasswordRequest<v1::CreateUserRequest>("p")),
            "OK");
  const std::vector acls = {cluster::Allow("User:a", Operation::kRead, Resource::Topic("t"))};
  EXPECT_EQ(ReasonOf(cluster_, "Acls/CreateAcls", cluster::RequestToCreate(acls)),
            "SECURITY_DISABLED");
  EXPECT_EQ(ReasonOf(cluster_, "Acls/DeleteAcls", cluster::RequestToDelete(acls)),
            "SECURITY_DISABLED");
  EXPECT_EQ(ReasonOf(cluster_, "Acls/ListAcls", v1::ListAclsRequest()), "SECURITY_DISABLED");
  EXPECT_EQ(ReasonOf(cluster_, "Acls/ExplainAccess", v1::ExplainAccessRequest()),
            "SECURITY_DISABLED");
}

class SecurityAdminApi : public SecuredKafkaTest {
 protected:
  // The number of mechanisms with which alice can log in.
  int LoginsWith(const std::string& password) {
    int logins = 0;
    for (const char* mechanism : {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"}) {
      ConnectWith({.login = Login{mechanism, "alice", password}});
      const auto client = Connect("node-2");
      cluster_.world().RunUntil([&] { return client->is_logged_in() || client->ended(); });
      logins += client->is_logged_in() ? 1 : 0;
    }
    return logins;
  }

  v1::ExplainAccessResponse Explain(const std::string& principal, const std::string& topic) {
    v1::ExplainAccessRequest request;
    request.set_principal(principal);
    request.add_groups("Group:ops");
    request.set_operation(v1::Acl::OPERATION_READ);
    request.set_resource_type(v1::Acl::RESOURCE_TYPE_TOPIC);
    request.set_resource_name(topic);
    return CallAdmin<v1::ExplainAccessResponse>(cluster_, "Acls/ExplainAccess", request).value();
  }
};

TEST_F(SecurityAdminApi, AcceptsBothPasswordsDuringARotation) {
  ASSERT_TRUE(security_.Change("Users/CreateUser", PasswordRequest<v1::CreateUserRequest>("old")));
  auto rotate = PasswordRequest<v1::SetPasswordRequest>("new");
  rotate.set_keep_previous(true);
  ASSERT_TRUE(security_.Change("Users/SetPassword", rotate));
  EXPECT_EQ(LoginsWith("old"), 3);
  EXPECT_EQ(LoginsWith("new"), 3);
  const auto users =
      CallAdmin<v1::ListUsersResponse>(cluster_, "Users/ListUsers", v1::ListUsersRequest());
  EXPECT_FALSE(users.value().users().at(0).has_previous_password());
  EXPECT_TRUE(users.value().users().at(1).has_previous_password());

  v1::RetirePasswordRequest retire;
  retire.set_name("users/alice");
  ASSERT_TRUE(security_.Change("Users/RetirePassword", retire));
  EXPECT_EQ(LoginsWith("old"), 0);
  EXPECT_EQ(LoginsWith("new"), 3);
}

TEST_F(SecurityAdminApi, RefusesBadPasswordsAndChangesNothingInADryRun) {
  for (const std::string& password :
       {std::string(), std::string(1025, 'p'), std::string("a\0b", 3)}) {
    EXPECT_EQ(
        ReasonOf(cluster_, "Users/CreateUser", PasswordRequest<v1::CreateUserRequest>(password)),
        "UNACCEPTABLE_CREDENTIAL");
  }
  auto dry = PasswordRequest<v1::CreateUserRequest>("pencil");
  dry.set_validate_only(true);
  EXPECT_EQ(ReasonOf(cluster_, "Users/CreateUser", dry), "OK");
  dry.set_name("alice");
  EXPECT_EQ(ReasonOf(cluster_, "Users/CreateUser", dry), "INVALID_REQUEST");
  EXPECT_FALSE(image().security.users.Contains("alice"));
}

TEST_F(SecurityAdminApi, StoresNothingFastThatDependsOnAPassword) {
  auto request = PasswordRequest<v1::CreateUserRequest>("correct horse");
  request.set_request_id(std::string(16, 'r'));
  ASSERT_EQ(ReasonOf(cluster_, "Users/CreateUser", request), "OK");
  EXPECT_FALSE(metadata::WriteSnapshot(image()).contains("correct horse"));
  // The stored fingerprint tells another name from a retry, but not another password.
  request.set_password("a guess");
  EXPECT_EQ(ReasonOf(cluster_, "Users/CreateUser", request), "OK");
  request.set_name("users/bob");
  EXPECT_EQ(ReasonOf(cluster_, "Users/CreateUser", request), "INVALID_REQUEST");
  ASSERT_TRUE(security_.AwaitNodes());
  EXPECT_EQ(LoginsWith("a guess"), 0);
}

TEST_F(SecurityAdminApi, PagesThroughTheAclsThatMatch) {
  std::vector<security::Acl> acls;
  for (int i = 0; i < 20; ++i) {
    const std::string topic = std::string(500, 't') + std::to_string(i);
    acls.push_back(cluster::Allow(i % 2 == 0 ? "User:alice" : "User:bob", Operation::kRead,
                                  Resource::Topic(topic)));
  }
  v1::CreateAclsRequest creation = cluster::RequestToCreate(acls);
  creation.set_allow_unusual_names(true);
  ASSERT_TRUE(security_.Change("Acls/CreateAcls", creation));
  v1::ListAclsRequest request;
  request.mutable_matching()->set_principal("User:alice");
  request.set_page_size(3);
  std::multiset<std::string> listed;
  for (int pages = 0; pages == 0 || !request.page_token().empty(); ++pages) {
    ASSERT_LT(pages, 4);
    const auto page = CallAdmin<v1::ListAclsResponse>(cluster_, "Acls/ListAcls", request).value();
    for (const v1::Acl& acl : page.acls()) listed.insert(acl.resource_name());
    request.set_page_token(page.next_page_token());
  }
  std::multiset<std::string> expected;
  for (size_t i = 0; i < acls.size(); i += 2) expected.insert(acls[i].resource_name);
  EXPECT_EQ(listed, expected);
  for (const char* token : {"x", "zz", "1200", "1a00"}) {
    request.set_page_token(token);
    EXPECT_EQ(ReasonOf(cluster_, "Acls/ListAcls", request), "INVALID_REQUEST") << token;
  }
}

TEST_F(SecurityAdminApi, DoesNotTakeAnUnknownNumberInAFilterForAny) {
  ASSERT_TRUE(security_.AddAcls({cluster::Deny("User:a", Operation::kRead, Resource::Topic("t"))}));
  v1::DeleteAclsRequest request;
  request.add_filters()->set_operation(static_cast<v1::Acl::Operation>(99));
  EXPECT_EQ(ReasonOf(cluster_, "Acls/DeleteAcls", request), "INVALID_REQUEST");
  EXPECT_EQ(image().security.acls.size(), 1U);
}

TEST_F(SecurityAdminApi, NamesTheRuleThatDecides) {
  const auto allow = cluster::Allow("Role:readers", Operation::kRead, Resource::Topic("*"));
  const auto deny = cluster::Deny("User:alice", Operation::kAll, Resource::Topic("payroll"));
  ASSERT_TRUE(security_.CreateRole("readers", {"Group:ops"}));
  ASSERT_TRUE(security_.AddAcls({allow, deny}));
  EXPECT_TRUE(Explain("User:alice", "orders").allowed());
  EXPECT_TRUE(security::FromMessage(Explain("User:alice", "orders").rule()) == allow);
  EXPECT_FALSE(Explain("User:alice", "payroll").allowed());
  EXPECT_TRUE(security::FromMessage(Explain("User:alice", "payroll").rule()) == deny);

  const v1::ExplainAccessResponse own = Explain("", "payroll");
  EXPECT_EQ(own.principal(), "User:admin");
  EXPECT_TRUE(own.allowed());
  EXPECT_TRUE(own.enforced());
  EXPECT_FALSE(own.has_rule());
}

}  // namespace
}  // namespace weir::kafka
