// SPDX-License-Identifier: Apache-2.0
#include "cli/security/quota_words.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <vector>

#include "cli/words/quantity.h"
#include "common/base/strings.h"
#include "common/flags/values.h"
#include "common/security/admin/names.h"
#include "common/security/admin/quota_keys.h"

namespace weir::cli {
namespace {

using security::QuotaType;
using weir::admin::v1::QuotaEntity;
using weir::admin::v1::QuotaValue;

// Null if `part` does not begin with a kind of entity.
QuotaEntity::Name* NameFor(std::string_view part, QuotaEntity& entity) {
  if (part.starts_with("user:") || part.starts_with("User:")) return entity.mutable_user();
  if (part.starts_with("client:") || part.starts_with("client-id:")) {
    return entity.mutable_client_id();
  }
  return part.starts_with("ip:") ? entity.mutable_ip() : nullptr;
}

// A comma that no kind follows belongs to the name, as in user:CN=alice,O=example.
std::vector<std::string> PartsOf(std::string_view text) {
  std::vector<std::string> parts;
  for (const std::string& piece : flags::SplitAtCommas(text)) {
    QuotaEntity scratch;
    if (parts.empty() || NameFor(piece, scratch) != nullptr || !piece.contains('=')) {
      parts.push_back(piece);
    } else {
      parts.back() += "," + piece;
    }
  }
  return parts;
}

security::QuotaName NameIn(bool is_present, const QuotaEntity::Name& name) {
  using Kind = security::QuotaName::Kind;
  if (!is_present) return {};
  if (name.is_default()) return {.kind = Kind::kDefault};
  return {.kind = Kind::kExact, .name = name.name()};
}

security::QuotaEntity EntityIn(const QuotaEntity& entity) {
  return {.user = NameIn(entity.has_user(), entity.user()),
          .client_id = NameIn(entity.has_client_id(), entity.client_id()),
          .ip = NameIn(entity.has_ip(), entity.ip())};
}

Result<QuotaType> TypeNamed(std::string key, const QuotaEntity& entity) {
  std::ranges::replace(key, '-', '_');
  const auto type = security::ParseQuotaKey(key, EntityIn(entity));
  if (!type) return Fail(Error::Kind::kInvalid, type.error().message);
  return *type;
}

bool IsByteRate(std::string_view key) { return key.ends_with("_byte_rate"); }

std::string_view UnitOf(std::string_view key) { return key.ends_with("_percentage") ? "%" : "/s"; }

Result<double> ParseAmount(std::string_view key, std::string_view text) {
  if (IsByteRate(key)) {
    const auto bytes = ParseBytes(text);
    if (!bytes) return std::unexpected(bytes.error());
    return static_cast<double>(*bytes);
  }
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const std::string unit = flags::Unquoted({end, text.data() + text.size()});
  if (error == std::errc() && (unit.empty() || unit == UnitOf(key))) return number;
  return Fail(Error::Kind::kInvalid, flags::Printable(text) + " is not a value of " +
                                         std::string(key) + ": write 50 or 50" +
                                         std::string(UnitOf(key)));
}

std::string Decimal(double number) {
  std::array<char, 400> text{};
  return {
      text.data(),
      std::to_chars(text.data(), text.data() + text.size(), number, std::chars_format::fixed).ptr};
}

}  // namespace

Result<QuotaEntity> ParseQuotaEntity(std::string_view text) {
  QuotaEntity entity;
  for (const std::string& part : PartsOf(text)) {
    QuotaEntity::Name* name = NameFor(part, entity);
    if (name == nullptr || name->is_default() || !name->name().empty()) {
      return Fail(Error::Kind::kInvalid,
                  flags::Printable(text) + " is not a quota entity: write user:NAME, client:ID, " +
                      "user:NAME,client:ID or ip:ADDRESS, with * for the default");
    }
    const std::string written = part.substr(part.find(':') + 1);
    name->set_is_default(written == "*");
    if (!name->is_default()) name->set_name(written == "\\*" ? "*" : written);
  }
  const auto normal = security::Normalize(EntityIn(entity));
  if (!normal) return Fail(Error::Kind::kInvalid, normal.error().message);
  if (entity.has_ip()) entity.mutable_ip()->set_name(normal->ip.name);
  return entity;
}

std::string WordOf(const QuotaEntity& entity) {
  std::vector<std::string> parts;
  const auto add = [&](const std::string& kind, const QuotaEntity::Name& name) {
    const std::string exact = name.name() == "*" ? "\\*" : name.name();
    parts.push_back(kind + ":" + (name.is_default() ? "*" : exact));
  };
  if (entity.has_user()) add("user", entity.user());
  if (entity.has_client_id()) add("client", entity.client_id());
  if (entity.has_ip()) add("ip", entity.ip());
  return Joined(parts);
}

Result<std::string> ParseQuotaKey(std::string text, const QuotaEntity& entity) {
  const auto type = TypeNamed(std::move(text), entity);
  if (!type) return std::unexpected(type.error());
  return std::string(NameOf(*type));
}

Result<QuotaValue> ParseQuotaValue(std::string_view text, const QuotaEntity& entity) {
  const auto setting = ParseSetting(text);
  if (!setting) return std::unexpected(setting.error());
  const auto type = TypeNamed(setting->first, entity);
  if (!type) return std::unexpected(type.error());
  const auto amount = ParseAmount(NameOf(*type), setting->second);
  if (!amount) return std::unexpected(amount.error());
  if (const auto valid = security::ValidateQuotaValue(*type, *amount); !valid) {
    return Fail(Error::Kind::kInvalid, valid.error().message);
  }
  QuotaValue quota;
  quota.set_key(std::string(NameOf(*type)));
  quota.set_value(*amount);
  return quota;
}

std::string AmountOf(const QuotaValue& quota) {
  if (!IsByteRate(quota.key())) return Decimal(quota.value()) + std::string(UnitOf(quota.key()));
  constexpr std::array<std::pair<double, const char*>, 6> kUnits = {{{1 << 30, "GiB/s"},
                                                                     {1e9, "GB/s"},
                                                                     {1 << 20, "MiB/s"},
                                                                     {1e6, "MB/s"},
                                                                     {1 << 10, "KiB/s"},
                                                                     {1e3, "kB/s"}}};
  for (const auto& [bytes, unit] : kUnits) {
    if (std::fmod(quota.value(), bytes) == 0) return Decimal(quota.value() / bytes) + unit;
  }
  return Decimal(quota.value()) + "B/s";
}

}  // namespace weir::cli
