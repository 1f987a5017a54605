// SPDX-License-Identifier: Apache-2.0
#include "common/security/quota/quota_rules.h"

#include <gtest/gtest.h>

#include <vector>

namespace weir::security {
namespace {

using enum QuotaType;

QuotaName Named(const std::string& name) { return {.kind = QuotaName::Kind::kExact, .name = name}; }
QuotaName Default() { return {.kind = QuotaName::Kind::kDefault}; }

TEST(QuotaRules, FollowKafkasEightLevels) {
  const BudgetKey both{.user = "alice", .client_id = "app"};
  const BudgetKey user{.user = "alice"};
  const BudgetKey client{.client_id = "app"};
  const std::vector<std::pair<QuotaEntity, BudgetKey>> levels = {
      {{.user = Named("alice"), .client_id = Named("app")}, both},
      {{.user = Named("alice"), .client_id = Default()}, both},
      {{.user = Named("alice")}, user},
      {{.user = Default(), .client_id = Named("app")}, both},
      {{.user = Default(), .client_id = Default()}, both},
      {{.user = Default()}, user},
      {{.client_id = Named("app")}, client},
      {{.client_id = Default()}, client},
  };
  PersistentMap<QuotaEntity, QuotaValues> quotas;
  double rate = 0;
  for (const auto& [entity, budget] : levels) quotas.Set(entity, {{kProduce, ++rate}});
  rate = 0;
  for (const auto& [entity, budget] : levels) {
    EXPECT_EQ(QuotaRules(quotas).OfClient(kProduce, "alice", "app"), (Quota{budget, ++rate}));
    quotas.Erase(entity);
  }
  EXPECT_TRUE(QuotaRules(quotas).empty());
}

TEST(QuotaRules, ResolveEachTypeByItself) {
  PersistentMap<QuotaEntity, QuotaValues> quotas;
  quotas.Set({.user = Named("alice")}, {{kProduce, 1}});
  quotas.Set({.client_id = Named("app")}, {{kProduce, 2}, {kFetch, 3}});
  const QuotaRules rules(quotas);
  EXPECT_EQ(rules.OfClient(kProduce, "alice", "app"), (Quota{{kProduce, "alice"}, 1}));
  EXPECT_EQ(rules.OfClient(kFetch, "alice", "app"), (Quota{{kFetch, {}, "app"}, 3}));
  EXPECT_EQ(rules.OfClient(kMutation, "alice", "app"), std::nullopt);
  EXPECT_EQ(rules.OfClient(kProduce, "bob", "other"), std::nullopt);
}

TEST(QuotaRules, ApplyADefaultToAnEmptyClientId) {
  PersistentMap<QuotaEntity, QuotaValues> quotas;
  quotas.Set({.client_id = Default()}, {{kProduce, 1}});
  EXPECT_EQ(QuotaRules(quotas).OfClient(kProduce, "alice", ""), (Quota{{kProduce, {}, ""}, 1}));
}

TEST(QuotaRules, GiveEachAddressItsOwnBudget) {
  PersistentMap<QuotaEntity, QuotaValues> quotas;
  quotas.Set({.ip = Named("10.0.0.1")}, {{kConnectionRate, 1}});
  EXPECT_EQ(QuotaRules(quotas).OfAddress("10.0.0.2"), std::nullopt);
  quotas.Set({.ip = Default()}, {{kConnectionRate, 2}});
  const QuotaRules rules(quotas);
  EXPECT_EQ(rules.OfAddress("10.0.0.1"), (Quota{{kConnectionRate, "10.0.0.1"}, 1}));
  EXPECT_EQ(rules.OfAddress("10.0.0.2"), (Quota{{kConnectionRate, "10.0.0.2"}, 2}));
}

}  // namespace
}  // namespace weir::security
