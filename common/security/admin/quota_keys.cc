// SPDX-License-Identifier: Apache-2.0
#include "common/security/admin/quota_keys.h"

#include <array>
#include <cmath>
#include <cstdint>
#include <utility>

#include "common/security/admin/names.h"

namespace weir::security {
namespace {

using Kind = QuotaName::Kind;

struct QuotaKey {
  QuotaType type;
  std::string_view name;
  // The largest value of Kafka's integer type for it; 0 if it is a double there.
  double integer_max = 0;
};

constexpr std::array<QuotaKey, 5> kQuotaKeys = {{
    {QuotaType::kProduce, "producer_byte_rate", static_cast<double>(INT64_MAX)},
    {QuotaType::kFetch, "consumer_byte_rate", static_cast<double>(INT64_MAX)},
    {QuotaType::kRequestTime, "request_percentage"},
    {QuotaType::kMutation, "controller_mutation_rate"},
    {QuotaType::kConnectionRate, "connection_creation_rate", INT32_MAX},
}};

const QuotaKey& KeyOf(QuotaType type) { return kQuotaKeys.at(static_cast<size_t>(type) - 1); }

Answer<void> CheckQuotaName(const std::string& what, const QuotaName& name) {
  if (name.kind != Kind::kExact) return {};
  if (!name.name.empty() && name.name.size() <= kPrincipalBytesMax) return {};
  return Refuse(ErrorCode::kInvalidRequest, "the " + what + " of a quota must have 1 to " +
                                                std::to_string(kPrincipalBytesMax) +
                                                " bytes, or be the default");
}

Answer<QuotaEntity> NormalizeAddressEntity(QuotaEntity entity) {
  if (entity.ip.kind == Kind::kDefault) return entity;
  auto address = NormalizeAddress(entity.ip.name);
  if (!address) {
    return Refuse(ErrorCode::kInvalidRequest,
                  Quoted(entity.ip.name) + " is not an IP address; host names are not resolved");
  }
  entity.ip.name = std::move(*address);
  return entity;
}

void AppendName(std::string& text, const std::string& what, const QuotaName& name) {
  if (name.kind == Kind::kAbsent) return;
  if (!text.empty()) text += ", ";
  text += name.kind == Kind::kDefault ? "default " + what : what + " " + Quoted(name.name);
}

}  // namespace

std::string_view NameOf(QuotaType type) { return KeyOf(type).name; }

std::optional<QuotaType> QuotaTypeOf(int number) {
  for (const QuotaKey& key : kQuotaKeys) {
    if (static_cast<int>(key.type) == number) return key.type;
  }
  return std::nullopt;
}

Answer<QuotaEntity> Normalize(QuotaEntity entity) {
  const bool names_client =
      entity.user.kind != Kind::kAbsent || entity.client_id.kind != Kind::kAbsent;
  const bool names_address = entity.ip.kind != Kind::kAbsent;
  if (names_client == names_address) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "a quota applies to a user, a client id or both; or to an IP address alone");
  }
  if (names_address) return NormalizeAddressEntity(std::move(entity));
  for (const auto& valid :
       {CheckQuotaName("user", entity.user), CheckQuotaName("client id", entity.client_id)}) {
    if (!valid) return std::unexpected(valid.error());
  }
  return entity;
}

Answer<QuotaType> ParseQuotaKey(std::string_view key, const QuotaEntity& entity) {
  const bool names_address = entity.ip.kind != Kind::kAbsent;
  std::string valid;
  for (const QuotaKey& known : kQuotaKeys) {
    if ((known.type == QuotaType::kConnectionRate) != names_address) continue;
    if (known.name == key) return known.type;
    valid += (valid.empty() ? "" : ", ") + std::string(known.name);
  }
  return Refuse(ErrorCode::kInvalidRequest,
                Quoted(key) + " is not a quota of " + TextOf(entity) + "; valid keys: " + valid);
}

Answer<void> ValidateQuotaValue(QuotaType type, double value) {
  const QuotaKey& key = KeyOf(type);
  const auto refuse = [&](const std::string& rule) {
    return Refuse(ErrorCode::kInvalidRequest, std::string(key.name) + " must be " + rule);
  };
  if (!std::isfinite(value) || value <= 0) return refuse("a number greater than 0");
  if (key.integer_max == 0) return {};
  if (value != std::floor(value)) return refuse("a whole number");
  if (value > key.integer_max) return refuse("smaller; remove the quota to have no limit");
  return {};
}

std::string TextOf(const QuotaEntity& entity) {
  std::string text;
  AppendName(text, "user", entity.user);
  AppendName(text, "client-id", entity.client_id);
  AppendName(text, "ip", entity.ip);
  return text;
}

}  // namespace weir::security
