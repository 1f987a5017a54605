// SPDX-License-Identifier: Apache-2.0
// weir.admin.v1.Schemas under ACLs, quotas and the audit log.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "proto/admin/schemas.pb.h"
#include "proto/admin/security.pb.h"
#include "tests/edges/security/secured_ports_fixture.h"

namespace weir::edges {
namespace {

class SchemasAccess : public SecuredPortsTest {
 protected:
  using Operation = security::Operation;

  static constexpr char kPart[] = R"(schema { text: '{"type":"fixed","name":"Part","size":1}' })";
  static constexpr char kWhole[] = R"(schema { text: '{"type":"array","items":"Part"}'
      references { name: 'Part' subject: 'parts' version: 1 } })";

  static security::Acl OnTopic(const char* topic, Operation operation) {
    return May(operation, security::Resource::Topic(topic));
  }
  static security::Acl OnSubject(const char* subject, Operation operation) {
    return May(operation, security::Resource::Subject(subject));
  }
  Received Ask(const std::string& caller, const std::string& method, const std::string& subject,
               const std::string& text = "") {
    return CallAdmin(caller, "Schemas/" + method, "subject: '" + subject + "' " + text);
  }
  std::vector<std::string> Subjects(const std::string& caller) {
    std::vector<std::string> names;
    const auto listed =
        CallAdmin(caller, "Schemas/ListSubjects", "").As<admin::v1::ListSubjectsResponse>();
    for (const auto& each : listed.subjects()) names.push_back(each.latest().subject());
    return names;
  }
};

TEST_F(SchemasAccess, TheRightsOnATopicCoverItsDefaultSubjects) {
  AddUser("producer", {OnTopic("orders", Operation::kWrite)});
  AddUser("consumer", {OnTopic("orders", Operation::kRead)});
  AddUser("stranger", {OnTopic("payroll", Operation::kAll)});
  ASSERT_TRUE(Ask("producer", "RegisterSchema", "orders-value", kPart).status.ok());
  for (const char* subject : {"payroll-value", "orders", ":.other:orders-value"}) {
    EXPECT_TRUE(Ask("producer", "RegisterSchema", subject, kPart).is_denied()) << subject;
  }
  EXPECT_TRUE(Ask("consumer", "RegisterSchema", "orders-key", kPart).is_denied());
  for (const char* user : {"producer", "consumer"}) {
    EXPECT_TRUE(Ask(user, "LookUpSchema", "orders-value", kPart).status.ok());
    EXPECT_TRUE(Ask(user, "GetSchema", "", "id: 1").status.ok());
    EXPECT_THAT(Subjects(user), testing::ElementsAre("orders-value"));
    EXPECT_TRUE(Ask(user, "DeleteSchemas", "orders-value").is_denied());
    EXPECT_TRUE(Ask(user, "UpdateSchemaSettings", "orders-value").is_denied());
  }
  const Received denied = Ask("stranger", "GetSchema", "", "id: 1");
  EXPECT_TRUE(denied.is_denied());
  EXPECT_FALSE(denied.status.message.contains("orders"));
  EXPECT_THAT(Subjects("stranger"), testing::IsEmpty());
  Wait(std::chrono::seconds(15));
  EXPECT_FALSE(
      audit_.LinesWith({"RegisterSchema", "User:producer", "orders-value", "fixed"}).empty());
}

TEST_F(SchemasAccess, ADenialNamesTheMissingRightButNoOtherTeamsSubject) {
  AddUser("stranger", {});
  ASSERT_TRUE(Ask(kAdmin, "RegisterSchema", "parts", kPart).status.ok());
  edge::Hints hints = {{"principal", "User:stranger"},
                       {"operation", std::string(NameOf(Operation::kRead))},
                       {"resource_type", std::string(NameOf(security::ResourceType::kSubject))}};
  EXPECT_EQ(edge::ReasonOf(Ask("stranger", "GetSchema", "", "id: 1").status).hints, hints);
  hints["resource"] = "parts";
  EXPECT_EQ(edge::ReasonOf(Ask("stranger", "GetSchemaVersion", "parts").status).hints, hints);
}

TEST_F(SchemasAccess, AnAclOnTheSubjectGrantsOrDeniesBeyondTheTopic) {
  security::Acl frozen = OnSubject("orders-value", Operation::kWrite);
  frozen.permission = security::Permission::kDeny;
  AddUser("producer", {OnTopic("orders", Operation::kWrite), frozen});
  AddUser("pipeline", {OnSubject("orders-value", Operation::kWrite)});
  EXPECT_TRUE(Ask("producer", "RegisterSchema", "orders-value", kPart).is_denied());
  EXPECT_TRUE(Ask("pipeline", "RegisterSchema", "orders-value", kPart).status.ok());
  EXPECT_TRUE(Ask("producer", "LookUpSchema", "orders-value", kPart).status.ok());
  const auto count = [&](const std::string& filter) {
    return CallAdmin(kAdmin, "Acls/ListAcls", filter).As<admin::v1::ListAclsResponse>().acls_size();
  };
  EXPECT_EQ(count("matching { excludes_subjects: true }"), count("") - 2);
}

TEST_F(SchemasAccess, AReferenceCanBeReadWithItsSchemaButOpensNothingToItsAuthor) {
  AddUser("team", {OnTopic("orders", Operation::kAll)});
  ASSERT_TRUE(Ask(kAdmin, "RegisterSchema", "parts", kPart).status.ok());
  EXPECT_TRUE(Ask("team", "GetSchemaVersion", "parts", "version: 1").is_denied());
  for (const char* method : {"RegisterSchema", "TestCompatibility"}) {
    EXPECT_TRUE(Ask("team", method, "orders-value", kWhole).is_denied()) << method;
  }
  const std::string alias = "settings { alias: 'parts' }";
  EXPECT_TRUE(Ask("team", "UpdateSchemaSettings", "orders-key", alias).is_denied());
  ASSERT_TRUE(Ask(kAdmin, "UpdateSchemaSettings", "orders-key", alias).status.ok());
  EXPECT_TRUE(Ask("team", "GetSchemaVersion", "orders-key").is_denied());
  ASSERT_TRUE(Ask(kAdmin, "RegisterSchema", "orders-value", kWhole).status.ok());
  EXPECT_TRUE(Ask("team", "GetSchemaVersion", "parts", "version: 1").status.ok());
  EXPECT_TRUE(Ask("team", "RegisterSchema", "orders-value", kWhole).status.ok());
}

TEST_F(SchemasAccess, OnlyAClusterAdministratorChoosesIds) {
  AddUser("team", {OnTopic("orders", Operation::kAll)});
  const std::string import = "settings { mode: MODE_IMPORT }";
  EXPECT_TRUE(Ask("team", "UpdateSchemaSettings", "orders-value", import).is_denied());
  EXPECT_TRUE(Ask("team", "UpdateSchemaSettings", "", "settings { normalize: true }").is_denied());
  ASSERT_TRUE(Ask(kAdmin, "UpdateSchemaSettings", "", import).status.ok());
  const std::string with_id = std::string(kPart) + " id: 2147483647";
  EXPECT_TRUE(Ask("team", "RegisterSchema", "orders-value", with_id).is_denied());
  EXPECT_TRUE(Ask(kAdmin, "RegisterSchema", "orders-value", with_id).status.ok());
}

TEST_F(SchemasAccess, ASchemaCountsAgainstTheCallersQuota) {
  AddUser("team", {OnTopic("orders", Operation::kAll)});
  ASSERT_TRUE(security_.SetQuota({.user = {security::QuotaName::Kind::kExact, "team"}},
                                 {{"producer_byte_rate", 100}}));
  const std::string large = R"(schema { text: '"int")" + std::string(50'000, ' ') + "' }";
  EXPECT_TRUE(Ask("team", "RegisterSchema", "orders-value", large).status.ok());
  Wait(std::chrono::milliseconds(50));
  EXPECT_EQ(Ask("team", "RegisterSchema", "orders-key", large).reason(),
            "THROTTLING_QUOTA_EXCEEDED");
}

TEST_F(SchemasAccess, APageTokenNamesNoHiddenSubject) {
  AddUser("team", {OnSubject("b", Operation::kRead), OnSubject("e", Operation::kRead)});
  for (const char* subject : {"a", "b", "c", "d", "e", ":.other:f"})
    Ask(kAdmin, "RegisterSchema", subject, kPart);
  const auto page = CallAdmin("team", "Schemas/ListSubjects", "page_size: 1")
                        .As<admin::v1::ListSubjectsResponse>();
  EXPECT_EQ(page.subjects_size(), 1);
  EXPECT_EQ(page.next_page_token(), "1:e");
  EXPECT_THAT(CallAdmin("team", "Schemas/ListSchemaContexts", "")
                  .As<admin::v1::ListSchemaContextsResponse>()
                  .contexts(),
              testing::ElementsAre("."));
}

}  // namespace
}  // namespace weir::edges
