// SPDX-License-Identifier: Apache-2.0
#include "common/security/quota/quota_rules.h"

#include <array>
#include <utility>

namespace weir::security {
namespace {

using enum QuotaName::Kind;

// The user's and the client id's part of an entity, from the most specific to the least.
constexpr std::array<std::pair<QuotaName::Kind, QuotaName::Kind>, 8> kPrecedence = {{
    {kExact, kExact},
    {kExact, kDefault},
    {kExact, kAbsent},
    {kDefault, kExact},
    {kDefault, kDefault},
    {kDefault, kAbsent},
    {kAbsent, kExact},
    {kAbsent, kDefault},
}};

// Names that differ only beyond this share a budget, which bounds the memory of a key.
constexpr size_t kBudgetNameBytesMax = 512;

std::string_view NameInEntity(QuotaName::Kind kind, std::string_view name) {
  return kind == kExact ? name : std::string_view();
}

std::optional<std::string> NameInBudget(QuotaName::Kind kind, std::string_view name) {
  if (kind == kAbsent) return std::nullopt;
  return std::string(name.substr(0, kBudgetNameBytesMax));
}

}  // namespace

QuotaRules::QuotaRules(const PersistentMap<QuotaEntity, QuotaValues>& quotas) {
  for (const auto& [entity, values] : quotas) {
    for (const auto& [type, rate] : values) {
      const QuotaName& first = type == QuotaType::kConnectionRate ? entity.ip : entity.user;
      rates_[type].emplace(
          Entity(first.kind, first.name, entity.client_id.kind, entity.client_id.name), rate);
    }
  }
}

std::optional<Quota> QuotaRules::OfClient(QuotaType type, std::string_view user,
                                          std::string_view client_id) const {
  const auto rates = rates_.find(type);
  if (rates == rates_.end()) return std::nullopt;
  for (const auto& [by_user, by_client] : kPrecedence) {
    const auto found = rates->second.find(std::tuple(
        by_user, NameInEntity(by_user, user), by_client, NameInEntity(by_client, client_id)));
    if (found == rates->second.end()) continue;
    return Quota{.budget = {.type = type,
                            .user = NameInBudget(by_user, user),
                            .client_id = NameInBudget(by_client, client_id)},
                 .rate = found->second};
  }
  return std::nullopt;
}

std::optional<Quota> QuotaRules::OfAddress(std::string_view address) const {
  return OfClient(QuotaType::kConnectionRate, address, {});
}

}  // namespace weir::security
