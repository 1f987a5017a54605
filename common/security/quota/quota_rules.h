// SPDX-License-Identifier: Apache-2.0
// Which quota applies to a client, by Kafka's order of precedence, and who shares its budget. Pure.
#pragma once

#include <compare>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

#include "common/security/state.h"

namespace weir::security {

// Clients with equal keys share a budget. A key has the names of the dimensions that the quota's
// entity has, so a default gives each name a budget of its own.
struct BudgetKey {
  QuotaType type = QuotaType::kProduce;
  // The address, for kConnectionRate.
  std::optional<std::string> user = {};
  std::optional<std::string> client_id = {};

  auto operator<=>(const BudgetKey&) const = default;
};

struct Quota {
  BudgetKey budget;
  // Per second: bytes, partitions, connections, or hundredths of a second of one thread.
  double rate = 0;

  bool operator==(const Quota&) const = default;
};

class QuotaRules {
 public:
  QuotaRules() = default;
  explicit QuotaRules(const PersistentMap<QuotaEntity, QuotaValues>& quotas);

  bool empty() const { return rates_.empty(); }

  // `user` is without "User:". Each type is resolved by itself.
  std::optional<Quota> OfClient(QuotaType type, std::string_view user,
                                std::string_view client_id) const;
  std::optional<Quota> OfAddress(std::string_view address) const;

 private:
  using Kind = QuotaName::Kind;
  // The user or the address, then the client id.
  using Entity = std::tuple<Kind, std::string, Kind, std::string>;

  std::map<QuotaType, std::map<Entity, double, std::less<>>> rates_;
};

}  // namespace weir::security
