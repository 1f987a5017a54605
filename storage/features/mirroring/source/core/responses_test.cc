// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/source/core/responses.h"

#include <gtest/gtest.h>

namespace weir::mirror {
namespace {

constexpr int16_t WireCode(ErrorCode code) { return static_cast<int16_t>(code); }

TEST(SourceResponses, HaveSettingsOrAnErrorForEachTopicThatWasAskedFor) {
  kafka::DescribeConfigsResponse response;
  response.results.push_back({.resource_name = "a",
                              .configs = {{.name = "own", .value = "1", .config_source = 1},
                                          {.name = "default", .value = "2", .config_source = 5},
                                          {.name = "unset", .value = std::nullopt}}});
  response.results.push_back(
      {.error_code = WireCode(ErrorCode::kTopicAuthorizationFailed), .resource_name = "b"});
  response.results.push_back({.resource_name = "unasked"});
  const auto settings = SettingsIn(response, {"a", "b", "c"});
  ASSERT_EQ(settings.size(), 3U);
  EXPECT_EQ(*settings.at("a"), (SourceSettings{{"own", {"1", true}}, {"default", {"2", false}}}));
  EXPECT_EQ(settings.at("b").error().code, ErrorCode::kTopicAuthorizationFailed);
  EXPECT_EQ(settings.at("c").error().code, ErrorCode::kCorruptMessage);
}

TEST(SourceResponses, HaveTheOffsetsOfOneGroupInOldVersions) {
  const ErrorCode unstable = ErrorCode::kUnstableOffsetCommit;
  kafka::OffsetFetchResponse response;
  response.topics.push_back(
      {"orders", {{0, 7, 3, "note"}, {1, -1}, {2, -1, -1, "", WireCode(unstable)}}});
  EXPECT_EQ(
      *OffsetsIn(response, 7, {"g"}).at("g"),
      (SourceOffsets{{"orders", 0, Offset(7), "note"}, {"orders", 2, Offset(-1), "", unstable}}));
  response.error_code = WireCode(ErrorCode::kNotCoordinator);
  EXPECT_EQ(OffsetsIn(response, 7, {"g"}).at("g").error().code, ErrorCode::kNotCoordinator);
}

TEST(SourceResponses, NeverTakeAMissingGroupForAnEmptyOne) {
  kafka::OffsetFetchResponse response;
  EXPECT_FALSE(OffsetsIn(response, 8, {"g"}).at("g"));
  response.groups.push_back({"g", {{.name = "orders", .partitions = {{0, 7, 3, std::nullopt}}}}});
  const auto offsets = OffsetsIn(response, 8, {"g", "h"});
  EXPECT_EQ(*offsets.at("g"), (SourceOffsets{{"orders", 0, Offset(7)}}));
  EXPECT_FALSE(offsets.at("h"));
}

TEST(SourceResponses, HaveTheStartOffsetsOfShareGroups) {
  kafka::DescribeShareGroupOffsetsResponse response;
  response.groups.push_back({"q", {{.topic_name = "jobs", .partitions = {{0, -1}, {1, 12}}}}});
  EXPECT_EQ(*OffsetsIn(response, {"q"}).at("q"), (SourceOffsets{{"jobs", 1, Offset(12)}}));
}

TEST(SourceResponses, HaveTheAclsThatAreCopied) {
  const kafka::DescribeAclsResponse::Rule read{"User:a", "*", 3, 3};
  kafka::DescribeAclsResponse response;
  response.resources = {{5, "txn-", 4, {read}},
                        {2, "orders", 3, {read, read, {"User:a", "*", 99, 2}}},
                        {3, "\xff", 3, {read}},
                        {4, "kafka-cluster", 3, {read}}};
  const SourceAcls acls = AclsIn(response).value();
  ASSERT_EQ(acls.copied.size(), 2U);
  EXPECT_EQ(acls.copied[0], (security::Acl{.resource_name = "orders", .principal = "User:a"}));
  EXPECT_EQ(acls.copied[1].pattern_type, security::PatternType::kPrefixed);
  EXPECT_EQ(acls.refused.size(), 2U);
  EXPECT_EQ(acls.other_count, 1);
}

TEST(SourceResponses, TellASourceWithoutAclsFromOneThatHidesThem) {
  EXPECT_TRUE(AclsIn({})->has_authorizer);
  EXPECT_FALSE(AclsIn({.error_code = WireCode(ErrorCode::kSecurityDisabled)})->has_authorizer);
  EXPECT_FALSE(AclsIn({.error_code = WireCode(ErrorCode::kClusterAuthorizationFailed)}));
}

}  // namespace
}  // namespace weir::mirror
