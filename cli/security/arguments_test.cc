// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "cli/security/acl_arguments.h"
#include "cli/security/quota_words.h"

namespace weir::cli {
namespace {

TEST(AclArguments, MakeOneAclForEachCombination) {
  const auto acls = AclsOf({.principal = "alice",
                            .operations = "read,describe",
                            .resources = {"topic:a-*", "group:g"},
                            .hosts = {"10.0.0.1", "0:0::1"},
                            .permission = "deny"});
  ASSERT_TRUE(acls) << acls.error();
  ASSERT_EQ(acls->size(), 8u);
  EXPECT_EQ(acls->front().pattern_type(), weir::admin::v1::Acl::PATTERN_TYPE_PREFIXED);
  EXPECT_EQ(JsonOf(acls->back()).dump(),
            R"({"permission":"deny","principal":"User:alice","operation":"describe",)"
            R"("resource":"group:g","host":"::1"})");
}

TEST(AclArguments, RefuseAHostThatNoClientHas) {
  for (const char* host : {"10.0.0.0/33", "example.com"}) {
    EXPECT_FALSE(AclsOf({"alice", "read", {"topic:a"}, {host}, "deny"})) << host;
  }
  EXPECT_TRUE(AclsOf({"alice", "read", {"topic:a"}, {"10.0.0.0/8"}, "deny"}));
}

TEST(AclArguments, LeaveOutOfAFilterWhatIsNotGiven) {
  const auto filters = FiltersOf({.principal = "*"});
  ASSERT_TRUE(filters);
  ASSERT_EQ(filters->size(), 1u);
  EXPECT_EQ(filters->front().ShortDebugString(), R"(principal: "User:*")");
}

TEST(AclArguments, ExplainOneOperationOnOneResource) {
  EXPECT_TRUE(ExplainRequestOf({"alice", "read", {"topic:a"}}));
  EXPECT_FALSE(ExplainRequestOf({"alice", "read,write", {"topic:a"}}));
  EXPECT_FALSE(ExplainRequestOf({"alice", "read", {"topic:a*"}}));
}

TEST(QuotaWords, EntitiesAreReadAsTheyArePrinted) {
  for (const char* text : {"user:alice", "user:*,client:app", "user:CN=a,O=b,client:*", "ip:::1",
                           "ip:*", "client:\\*"}) {
    const auto entity = ParseQuotaEntity(text);
    ASSERT_TRUE(entity) << entity.error();
    EXPECT_EQ(WordOf(*entity), text);
  }
  for (const char* wrong : {"", "alice", "user:", "user:a,user:b", "user:a,clent:b",
                            "user:a,ip:10.0.0.1", "ip:example.com"}) {
    EXPECT_FALSE(ParseQuotaEntity(wrong)) << wrong;
  }
}

TEST(QuotaWords, AmountsAreReadAsPeopleWriteThem) {
  const auto user = *ParseQuotaEntity("user:alice");
  EXPECT_EQ(ParseQuotaValue("producer-byte-rate=10MiB/s", user)->value(), 10 << 20);
  for (const auto& [written, printed] : {std::pair("consumer_byte_rate=1.5MB", "1500kB/s"),
                                         std::pair("consumer_byte_rate=1048577", "1048577B/s"),
                                         std::pair("request_percentage=12.5%", "12.5%"),
                                         std::pair("controller_mutation_rate=3", "3/s")}) {
    const auto quota = ParseQuotaValue(written, user);
    ASSERT_TRUE(quota) << quota.error();
    EXPECT_EQ(AmountOf(*quota), printed);
  }
  for (const char* wrong : {"producer_byte_rate", "producer_byte_rate=0", "request_percentage=nan",
                            "request_percentage=5MB", "connection_creation_rate=1"}) {
    EXPECT_FALSE(ParseQuotaValue(wrong, user)) << wrong;
  }
}

}  // namespace
}  // namespace weir::cli
