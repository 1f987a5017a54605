// SPDX-License-Identifier: Apache-2.0
// weir.admin.v1.Records under ACLs, quotas and the audit log.
#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <string>

#include "common/access/security_config.h"
#include "tests/edges/security/secured_ports_fixture.h"

namespace weir::edges {
namespace {

class RecordsAccess : public SecuredPortsTest {
 protected:
  Received CallRecords(const std::string& caller, const std::string& method,
                       const std::string& text, const std::string& topic = "orders") {
    return CallAdmin(caller, "Records/" + method, "name: 'topics/" + topic + "' " + text);
  }
};

TEST_F(RecordsAccess, NeedsTheAclOfTheKafkaRequestOnThatTopic) {
  using enum security::Operation;
  const std::map<std::string, security::Operation> needed = {{"SearchRecords", kRead},
                                                             {"DownloadRecord", kRead},
                                                             {"ProduceRecord", kWrite},
                                                             {"TrimRecords", kDelete}};
  for (const security::Operation granted : {kRead, kWrite, kDelete}) {
    const std::string user = "user-" + std::to_string(static_cast<int>(granted));
    AddUser(user, {May(granted, security::Resource::Topic("orders"))});
    EXPECT_TRUE(CallRecords(user, "ListOffsets", "").status.ok());
    EXPECT_TRUE(CallRecords(user, "ListOffsets", "", "payroll").is_denied());
    for (const auto& [method, operation] : needed) {
      EXPECT_EQ(CallRecords(user, method, "").is_admitted(), operation == granted) << method;
      EXPECT_TRUE(CallRecords(user, method, "", "payroll").is_denied()) << method;
    }
  }
}

TEST_F(RecordsAccess, AuditsChangesWithoutTheirPayload) {
  const std::string record = "key: 'zebra' value: 'zebra' headers { key: 'zebra' value: 'zebra' }";
  EXPECT_TRUE(CallRecords(kAdmin, "ProduceRecord", record).status.ok());
  EXPECT_TRUE(CallRecords(kAdmin, "TrimRecords", "end: true").status.ok());
  Wait(std::chrono::seconds(15));
  EXPECT_EQ(audit_.LinesWith({"ProduceRecord", "User:admin", "orders"}).size(), 1U);
  EXPECT_EQ(audit_.LinesWith({"TrimRecords", "User:admin", "orders"}).size(), 1U);
  EXPECT_TRUE(audit_.LinesWith({"zebra"}).empty());
}

TEST_F(RecordsAccess, CountsBytesAgainstTheCallersQuotas) {
  const std::string large = "value: '" + std::string(100'000, 'x') + "'";
  const std::map<std::string, std::string> calls = {
      {"ProduceRecord", large}, {"SearchRecords", ""}, {"DownloadRecord", ""}};
  ASSERT_TRUE(CallRecords(kAdmin, "ProduceRecord", large).status.ok());
  for (const auto& [method, text] : calls) {
    AddUser(method, {May(security::Operation::kAll, security::Resource::Topic("orders"))});
    ASSERT_TRUE(security_.SetQuota({.user = {security::QuotaName::Kind::kExact, method}},
                                   {{"producer_byte_rate", 1000}, {"consumer_byte_rate", 1000}}));
    EXPECT_TRUE(CallRecords(method, method, text).status.ok()) << method;
    EXPECT_EQ(CallRecords(method, method, text).reason(), "THROTTLING_QUOTA_EXCEEDED") << method;
    EXPECT_TRUE(CallRecords(kAdmin, method, text).status.ok()) << method;
  }
}

}  // namespace
}  // namespace weir::edges
