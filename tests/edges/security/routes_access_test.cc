// SPDX-License-Identifier: Apache-2.0
// weir.admin.v1.Routes under ACLs and the audit log, and with repeated requests.
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "proto/admin/routes.pb.h"
#include "tests/edges/security/secured_ports_fixture.h"

namespace weir::edges {
namespace {

class RoutesAccess : public SecuredPortsTest {
 protected:
  explicit RoutesAccess(security::Settings settings = cluster::SecuredSettings())
      : SecuredPortsTest(std::move(settings)) {}

  using Operation = security::Operation;

  static constexpr char kDefinition[] =
      R"(source: 'orders' rules { pattern: '{"value": [1]}' target: 'payroll' })";

  static security::Acl On(const char* topic, Operation operation) {
    return May(operation, security::Resource::Topic(topic));
  }
  Received CallRoutes(const std::string& caller, const std::string& method,
                      const std::string& text = "", const std::string& route = "copy") {
    return CallAdmin(caller, "Routes/" + method, "name: 'routes/" + route + "' " + text);
  }
  admin::v1::ListRoutesResponse List(const std::string& caller, const std::string& text = "") {
    return CallAdmin(caller, "Routes/ListRoutes", text).As<admin::v1::ListRoutesResponse>();
  }
  // Each of them matches kDefinition.
  void Produce(int count, size_t padding) {
    for (int i = 0; i < count; ++i) {
      const std::string value = "1" + std::string(padding, ' ');
      ASSERT_TRUE(CallAdmin(kAdmin, "Records/ProduceRecord",
                            "name: 'topics/orders' partition: 0 value: '" + value + "'")
                      .status.ok());
    }
  }
  admin::v1::Route Get(const std::string& caller) {
    return CallRoutes(caller, "GetRoute").As<admin::v1::GetRouteResponse>().route();
  }
};

TEST_F(RoutesAccess, CreatingNeedsReadOnTheSourceAndWriteOnEveryTarget) {
  AddUser("reader", {On("orders", Operation::kRead)});
  AddUser("writer", {On("payroll", Operation::kWrite)});
  AddUser("both", {On("orders", Operation::kRead), On("payroll", Operation::kWrite)});
  EXPECT_TRUE(CallRoutes("reader", "CreateRoute", kDefinition).is_denied());
  EXPECT_TRUE(CallRoutes("writer", "CreateRoute", kDefinition).is_denied());
  for (const std::string more : {" invalid_target: 'other'", " rules { target: 'other' }"}) {
    EXPECT_TRUE(CallRoutes("both", "CreateRoute", kDefinition + more).is_denied()) << more;
  }
  ASSERT_TRUE(CallRoutes("both", "CreateRoute", kDefinition).status.ok());
  EXPECT_EQ(Get("both").owner(), "User:both");
  Wait(std::chrono::seconds(15));
  EXPECT_EQ(audit_.LinesWith({"CreateRoute", "User:both", "routes/copy", "payroll"}).size(), 1U);
}

TEST_F(RoutesAccess, TheOwnerAndTheAclsOfTheSourceDecideTheRest) {
  AddUser("owner", {On("orders", Operation::kRead), On("payroll", Operation::kWrite)});
  AddUser("stranger", {On("payroll", Operation::kAll)});
  AddUser("viewer", {On("orders", Operation::kDescribe)});
  AddUser("operator", {On("orders", Operation::kAlter)});
  ASSERT_TRUE(CallRoutes("owner", "CreateRoute", kDefinition).status.ok());

  EXPECT_EQ(List("stranger").routes_size(), 0);
  for (const char* method : {"GetRoute", "TestRoute", "PauseRoute", "ResumeRoute",
                             "SkipRouteRecords", "SetRouteOwner", "DeleteRoute"}) {
    EXPECT_EQ(CallRoutes("stranger", method).reason(), "RESOURCE_NOT_FOUND") << method;
  }
  EXPECT_EQ(List("viewer").routes_size(), 1);
  EXPECT_TRUE(CallRoutes("viewer", "TestRoute", "records { value: '1' }").status.ok());
  for (const char* method : {"TestRoute", "PauseRoute", "ResumeRoute", "SkipRouteRecords",
                             "SetRouteOwner", "DeleteRoute"}) {
    EXPECT_TRUE(CallRoutes("viewer", method).is_denied()) << method;
  }
  EXPECT_TRUE(CallRoutes("owner", "TestRoute").status.ok());
  EXPECT_TRUE(CallRoutes("owner", "TestRoute", "topic: 'payroll'").is_denied());

  EXPECT_TRUE(CallRoutes("operator", "PauseRoute").status.ok());
  EXPECT_EQ(Get("viewer").state(), admin::v1::Route::STATE_PAUSED);
  EXPECT_TRUE(CallRoutes("owner", "DeleteRoute").status.ok());
  EXPECT_EQ(List(kAdmin).routes_size(), 0);
}

TEST_F(RoutesAccess, ARouteGoesAtTheRateOfItsOwnersQuota) {
  AddUser("team", {On("orders", Operation::kRead), On("payroll", Operation::kWrite)});
  ASSERT_TRUE(security_.SetQuota({.user = {security::QuotaName::Kind::kExact, "team"}},
                                 {{"producer_byte_rate", 10'000}}));
  ASSERT_TRUE(CallRoutes("team", "CreateRoute", kDefinition).status.ok());
  Produce(100, 10'000);
  Wait(std::chrono::seconds(20));
  EXPECT_LT(Get(kAdmin).counts().matched(), 50);
  Wait(std::chrono::seconds(150));
  EXPECT_EQ(Get(kAdmin).counts().matched(), 100);
}

TEST_F(RoutesAccess, ANewOwnerContinuesAtThePosition) {
  const std::vector rights = {On("orders", Operation::kRead), On("payroll", Operation::kWrite)};
  AddUser("old", rights);
  AddUser("new", rights);
  AddUser("operator", {On("orders", Operation::kAlter), On("orders", Operation::kRead)});
  ASSERT_TRUE(CallRoutes("old", "CreateRoute", kDefinition).status.ok());
  Produce(3, 0);
  Wait(std::chrono::seconds(2));
  ASSERT_TRUE(security_.AddAcls(
      {cluster::Deny("User:old", Operation::kAll, security::Resource::Topic("payroll"))}));
  Produce(2, 0);
  Wait(std::chrono::seconds(2));
  ASSERT_EQ(Get(kAdmin).counts().matched(), 3);

  EXPECT_TRUE(CallRoutes("operator", "SetRouteOwner").is_denied());
  EXPECT_TRUE(CallRoutes("old", "SetRouteOwner", "user: 'admin'").is_denied());
  ASSERT_TRUE(CallRoutes(kAdmin, "SetRouteOwner", "user: 'new'").status.ok());
  Wait(std::chrono::seconds(2));
  EXPECT_EQ(Get("new").owner(), "User:new");
  EXPECT_EQ(Get("new").counts().matched(), 5);
}

class RoutesInLogMode : public RoutesAccess {
 protected:
  RoutesInLogMode() : RoutesAccess(InLogMode()) {}

  static security::Settings InLogMode() {
    security::Settings settings = cluster::SecuredSettings();
    settings.authorization.mode = security::AuthorizationMode::kLog;
    return settings;
  }
};

TEST_F(RoutesInLogMode, RecordWhatTheirOwnerLacks) {
  AddUser("team", {On("orders", Operation::kRead)});
  ASSERT_TRUE(CallRoutes("team", "CreateRoute", kDefinition).status.ok());
  Wait(std::chrono::seconds(2));
  EXPECT_FALSE(audit_.LinesWith({"would_deny", R"("action":"routes/copy")", "payroll"}).empty());
}

TEST_F(RoutesAccess, ARepeatedRequestGetsTheFirstResponse) {
  const std::string create = kDefinition + std::string(" request_id: 'create-id-012345'");
  ASSERT_TRUE(CallRoutes(kAdmin, "CreateRoute", create).status.ok());
  // The source's end is another one at the second attempt.
  for (int i = 0; i < 3; ++i) {
    ASSERT_TRUE(CallAdmin(kAdmin, "Records/ProduceRecord", "name: 'topics/orders'").status.ok());
  }
  EXPECT_TRUE(CallRoutes(kAdmin, "CreateRoute", create).status.ok());
  EXPECT_EQ(CallRoutes(kAdmin, "CreateRoute", create, "other").reason(), "INVALID_REQUEST");
  EXPECT_EQ(CallRoutes(kAdmin, "CreateRoute", kDefinition).reason(), "DUPLICATE_RESOURCE");
  for (int i = 0; i < 2; ++i) {
    EXPECT_TRUE(CallRoutes(kAdmin, "DeleteRoute", "request_id: 'delete-id-012345'").status.ok());
  }
  EXPECT_EQ(CallRoutes(kAdmin, "DeleteRoute").reason(), "RESOURCE_NOT_FOUND");
}

TEST_F(RoutesAccess, ListsRoutesInPagesAlsoWithoutTheirSource) {
  for (const char* name : {"c", "a", "b"}) {
    ASSERT_TRUE(CallRoutes(kAdmin, "CreateRoute", kDefinition, name).status.ok());
  }
  ASSERT_TRUE(CallAdmin(kAdmin, "Topics/DeleteTopic", "name: 'topics/orders'").status.ok());
  const auto first = List(kAdmin, "page_size: 2");
  ASSERT_EQ(first.routes_size(), 2);
  EXPECT_EQ(first.routes(1).stuck_reason(), "topic orders does not exist");
  const auto second = List(kAdmin, "page_size: 2 page_token: '" + first.next_page_token() + "'");
  ASSERT_EQ(second.routes_size(), 1);
  EXPECT_EQ(second.routes(0).name(), "routes/c");
  EXPECT_EQ(second.next_page_token(), "");
}

}  // namespace
}  // namespace weir::edges
