// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/source/core/acl_filter.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <string>
#include <vector>

#include "storage/features/mirroring/core/filters.h"

namespace weir::mirror {
namespace {

using security::Acl;
using security::PatternType;
using security::Permission;
using security::ResourceType;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

// A name, a prefix with a star after it, or the wildcard.
Acl AclOn(std::string pattern, Permission permission, ResourceType type = ResourceType::kTopic) {
  const bool is_prefix = pattern.size() > 1 && pattern.ends_with('*');
  if (is_prefix) pattern.pop_back();
  return {.resource_type = type,
          .pattern_type = is_prefix ? PatternType::kPrefixed : PatternType::kLiteral,
          .resource_name = pattern,
          .principal = "User:ann",
          .permission = permission};
}

std::string PatternText(const Acl& acl) {
  return acl.resource_name + (acl.pattern_type == PatternType::kPrefixed ? "*" : "");
}

class AclFiltering : public testing::Test {
 protected:
  std::vector<std::string> Copy(const Acl& acl) {
    const SourceAcls filtered = FilterAcls({.copied = {acl}}, spec_, topics_, here_);
    refused_ = filtered.refused;
    std::vector<std::string> patterns;
    for (const Acl& each : filtered.copied) {
      EXPECT_EQ(each, AclOn(PatternText(each), acl.permission, acl.resource_type));
      patterns.push_back(PatternText(each));
    }
    return patterns;
  }
  std::vector<std::string> Allow(const char* pattern, ResourceType type = ResourceType::kTopic) {
    return Copy(AclOn(pattern, Permission::kAllow, type));
  }
  std::vector<std::string> Deny(const char* pattern, ResourceType type = ResourceType::kTopic) {
    return Copy(AclOn(pattern, Permission::kDeny, type));
  }

  admin::v1::MirrorSpec spec_;
  std::set<std::string> topics_;
  security::State here_;
  std::vector<std::string> refused_;
};

TEST_F(AclFiltering, ChangesNothingWithoutFilters) {
  topics_ = {"orders"};
  for (const char* pattern : {"*", "ord*", "orders", "absent"}) {
    EXPECT_THAT(Allow(pattern), ElementsAre(pattern));
    EXPECT_THAT(Deny(pattern, ResourceType::kGroup), ElementsAre(pattern));
  }
}

TEST_F(AclFiltering, NarrowsPatternsToTheFilters) {
  spec_.add_topics("orders.*");
  spec_.add_topics("stock");
  topics_ = {"orders.eu", "stock"};
  EXPECT_THAT(Allow("*"), UnorderedElementsAre("orders.*", "stock"));
  EXPECT_THAT(Deny("*"), UnorderedElementsAre("orders.*", "stock"));
  EXPECT_THAT(Allow("ord*"), ElementsAre("orders.*"));
  EXPECT_THAT(Allow("orders.e*"), ElementsAre("orders.e*"));
  EXPECT_THAT(Allow("payroll"), IsEmpty());
  EXPECT_THAT(Deny("pay*"), IsEmpty());
  EXPECT_THAT(refused_, IsEmpty());
  EXPECT_THAT(Allow("*", ResourceType::kGroup), ElementsAre("*"));
  EXPECT_THAT(Allow("payroll", ResourceType::kTransactionalId), ElementsAre("payroll"));
}

TEST_F(AclFiltering, NamesEachTopicWhereNoPrefixFits) {
  spec_.add_topics("orders.*.eu");
  spec_.add_topics("stock*");
  spec_.add_excluded_topics("stock.tmp*");
  topics_ = {"orders.new.eu", "stock"};
  EXPECT_THAT(Allow("*"), ElementsAre("orders.new.eu", "stock"));
  EXPECT_THAT(refused_, IsEmpty());
  EXPECT_THAT(Deny("*"), ElementsAre("orders.*", "stock*"));
  EXPECT_THAT(Deny("stock.tmp1*"), IsEmpty());
}

TEST_F(AclFiltering, KeepsThoseOfATopicThatTheFiltersNoLongerSelect) {
  spec_.add_excluded_topics("orders");
  topics_ = {"orders"};
  EXPECT_THAT(Allow("orders"), ElementsAre("orders"));
  EXPECT_THAT(Deny("orders"), ElementsAre("orders"));
}

TEST_F(AclFiltering, ReportsAnAllowOnGroupsThatCannotBeConfinedUntilItExistsHere) {
  spec_.add_excluded_groups("local-*");
  EXPECT_THAT(Deny("*", ResourceType::kGroup), ElementsAre("*"));
  EXPECT_THAT(Allow("billing*", ResourceType::kGroup), ElementsAre("billing*"));
  EXPECT_THAT(Allow("*", ResourceType::kGroup), IsEmpty());
  EXPECT_THAT(refused_, ElementsAre(HasSubstr("create it here")));
  here_.acls.Set(AclOn("*", Permission::kAllow, ResourceType::kGroup), {});
  EXPECT_THAT(Allow("*", ResourceType::kGroup), IsEmpty());
  EXPECT_THAT(refused_, IsEmpty());
}

TEST_F(AclFiltering, DropsAnAllowButNoDenyThatWouldNameTooManyTopics) {
  spec_.add_topics("other");
  for (size_t i = 0; i <= kNamingAclsMax; ++i) topics_.insert("t" + std::to_string(i));
  EXPECT_THAT(Allow("t*"), IsEmpty());
  EXPECT_EQ(refused_.size(), 1U);
  EXPECT_THAT(Deny("t*"), ElementsAre("t*"));
}

std::string DrawText(std::mt19937& random, const std::string& letters) {
  std::string text(1 + (random() % 3), ' ');
  for (char& letter : text) letter = letters[random() % letters.size()];
  return text;
}

TEST_F(AclFiltering, GrantsAndDeniesAsTheSourceDoesOnItsTopicsAndGrantsNoOther) {
  std::mt19937 random(1);
  for (int round = 0; round < 2000; ++round) {
    spec_.Clear();
    topics_.clear();
    for (auto left = random() % 3; left > 0; --left) spec_.add_topics(DrawText(random, "ab*"));
    if (random() % 2 == 0) spec_.add_excluded_topics(DrawText(random, "ab*"));
    for (int i = 0; i < 3; ++i) topics_.insert(DrawText(random, "ab"));
    const std::string pattern =
        round % 5 == 0 ? "*" : DrawText(random, "ab") + (round % 2 == 0 ? "*" : "");
    const std::vector<std::string> allowed = Allow(pattern.c_str());
    const std::vector<std::string> denied = Deny(pattern.c_str());
    for (int i = 0; i < 20; ++i) {
      const std::string name = DrawText(random, "ab") + (i % 4 == 0 ? "a" : "");
      const auto matches = [&](const std::string& each) { return Matches(each, name); };
      const bool is_selected = topics_.contains(name) || CopiesTopic(spec_, name);
      const bool is_allowed = std::ranges::any_of(allowed, matches);
      const bool is_denied = std::ranges::any_of(denied, matches);
      ASSERT_TRUE(matches(pattern) || (!is_allowed && !is_denied)) << round << ' ' << name;
      ASSERT_TRUE(is_selected || !is_allowed) << round << ' ' << name;
      ASSERT_TRUE(!is_selected || is_denied == matches(pattern)) << round << ' ' << name;
      ASSERT_TRUE(!topics_.contains(name) || is_allowed == is_denied) << round << ' ' << name;
    }
  }
}

}  // namespace
}  // namespace weir::mirror
