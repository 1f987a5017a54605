// SPDX-License-Identifier: Apache-2.0
#include "cli/words/acl_words.h"

#include <gtest/gtest.h>

namespace weir::cli {
namespace {

using security::Operation;
using security::PatternType;
using security::ResourceType;

TEST(AclWords, ABarePrincipalIsAUser) {
  EXPECT_EQ(ParsePrincipal("alice"), "User:alice");
  EXPECT_EQ(ParsePrincipal("*"), "User:*");
  EXPECT_EQ(ParsePrincipal("role"), "User:role");
  EXPECT_EQ(ParsePrincipal("role:Readers"), "Role:Readers");
  EXPECT_EQ(ParsePrincipal("User:CN=a:b,O=c"), "User:CN=a:b,O=c");
  for (const char* wrong : {"", "User:", ":a", "topic:orders"}) {
    EXPECT_FALSE(ParsePrincipal(wrong)) << wrong;
  }
}

TEST(AclWords, ResourcesAreReadAsTheyArePrinted) {
  const std::pair<const char*, ResourcePattern> cases[] = {
      {"topic:orders", {ResourceType::kTopic, PatternType::kLiteral, "orders"}},
      {"topic:orders-*", {ResourceType::kTopic, PatternType::kPrefixed, "orders-"}},
      {"topic:*", {ResourceType::kTopic, PatternType::kLiteral, "*"}},
      {"group:a:b\\*", {ResourceType::kGroup, PatternType::kLiteral, "a:b*"}},
      {"transactional-id:x", {ResourceType::kTransactionalId, PatternType::kLiteral, "x"}},
      {"cluster", {ResourceType::kCluster, PatternType::kLiteral, "kafka-cluster"}}};
  for (const auto& [text, resource] : cases) {
    EXPECT_EQ(ParseResource(text), resource) << text;
    EXPECT_EQ(WordOf(resource), text);
  }
}

TEST(AclWords, RefusesWhatWouldMatchNothing) {
  for (const char* wrong : {"", "orders", "topic", "topic:", "topic:*-eu", "cluster:prod"}) {
    EXPECT_FALSE(ParseResource(wrong)) << wrong;
  }
  EXPECT_FALSE(ParseOperations("read,"));
  EXPECT_FALSE(CheckApplies(Operation::kWrite, ResourceType::kGroup));
  EXPECT_TRUE(CheckApplies(Operation::kAll, ResourceType::kGroup));
  EXPECT_TRUE(CheckApplies(Operation::kDelete, ResourceType::kCluster));
}

}  // namespace
}  // namespace weir::cli
