// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/security_records.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "common/metadata/records.h"
#include "common/security/admin/quota_keys.h"
#include "common/security/admin/redaction.h"

namespace weir::metadata {
namespace {

using security::QuotaName;
using security::ScramMechanism;
using Stored = v1::SecurityRecord;

void Store(const security::ScramKeys& keys, Stored::ScramKeys& out) {
  out.set_stored_key(keys.stored_key);
  out.set_server_key(keys.server_key);
}

void Store(const security::Acl& acl, Stored::Acl& out) {
  out.set_resource_type(static_cast<int32_t>(acl.resource_type));
  out.set_pattern_type(static_cast<int32_t>(acl.pattern_type));
  out.set_resource_name(acl.resource_name);
  out.set_principal(acl.principal);
  out.set_host(acl.host);
  out.set_operation(static_cast<int32_t>(acl.operation));
  out.set_permission(static_cast<int32_t>(acl.permission));
}

security::ScramKeys Load(const Stored::ScramKeys& keys) {
  return {keys.stored_key(), keys.server_key()};
}

security::User Load(const Stored::User& record) {
  security::User user{.created_at = LogIndex(record.created_at_index())};
  for (const Stored::Credential& stored : record.credentials()) {
    auto& credential = user.credentials[static_cast<ScramMechanism>(stored.mechanism())];
    credential = {stored.iterations(), stored.salt(), Load(stored.keys())};
    if (stored.has_previous_keys()) credential.previous_keys = Load(stored.previous_keys());
  }
  return user;
}

security::QuotaValues Load(const Stored::Quota& record) {
  security::QuotaValues values;
  for (const auto& value : record.values()) {
    values[static_cast<security::QuotaType>(value.type())] = value.value();
  }
  return values;
}

security::DelegationToken Load(const Stored::DelegationToken& record) {
  return {.owner = record.owner(),
          .requester = record.requester(),
          .renewers = {record.renewers().begin(), record.renewers().end()},
          .issued_at = {record.issued_at_ms()},
          .expires_at = {record.expires_at_ms()},
          .renewable_until = {record.renewable_until_ms()},
          .groups = {record.groups().begin(), record.groups().end()}};
}

QuotaName LoadQuotaName(bool is_present, const std::string& name) {
  if (!is_present) return {};
  return {name.empty() ? QuotaName::Kind::kDefault : QuotaName::Kind::kExact, name};
}

template <class Range, class Projection = std::identity>
bool IsStrictlyAscending(const Range& range, Projection projection = {}) {
  return std::ranges::adjacent_find(range, std::ranges::greater_equal(), projection) == range.end();
}

bool HasSize(const Stored::ScramKeys& keys, size_t bytes) {
  return IsKnown(keys) && keys.stored_key().size() == bytes && keys.server_key().size() == bytes;
}

bool IsCredential(const Stored::Credential& credential) {
  const bool is_sha256 = credential.mechanism() == static_cast<int32_t>(ScramMechanism::kSha256);
  const bool is_sha512 = credential.mechanism() == static_cast<int32_t>(ScramMechanism::kSha512);
  const size_t key_bytes = is_sha256 ? 32 : 64;
  return IsKnown(credential) && (is_sha256 || is_sha512) && credential.iterations() > 0 &&
         !credential.salt().empty() && HasSize(credential.keys(), key_bytes) &&
         (!credential.has_previous_keys() || HasSize(credential.previous_keys(), key_bytes));
}

bool IsUser(const Stored::User& user) {
  return IsKnown(user) && !user.name().empty() && !user.credentials().empty() &&
         std::ranges::all_of(user.credentials(), IsCredential) &&
         IsStrictlyAscending(user.credentials(), &Stored::Credential::mechanism);
}

bool IsQuotaValue(const Stored::Quota::Value& value) {
  const auto type = security::QuotaTypeOf(value.type());
  return IsKnown(value) && type && security::ValidateQuotaValue(*type, value.value());
}

bool IsQuota(const Stored::Quota& quota) {
  return IsKnown(quota) && (quota.has_user() || quota.has_client_id()) != quota.has_ip() &&
         std::ranges::all_of(quota.values(), IsQuotaValue) &&
         IsStrictlyAscending(quota.values(), &Stored::Quota::Value::type);
}

Result<void> Require(bool holds, const char* expectation) {
  if (holds) return {};
  return Fail(Error::Kind::kInvalid, expectation);
}

Result<void> ApplyQuota(security::State& state, const Stored::Quota& record) {
  if (record.values().empty()) {
    return Require(state.quotas.Erase(EntityOf(record)), "the entity has a quota");
  }
  state.quotas.Set(EntityOf(record), Load(record));
  return {};
}

Result<void> ApplyDecoySeed(security::State& state, const Stored::DecoySeed& record) {
  auto is_first = Require(state.decoy_seed.empty(), "the decoy seed is written once");
  if (is_first) state.decoy_seed = record.secret();
  return is_first;
}

}  // namespace

v1::Record ToRecord(const std::string& name, const security::User& user) {
  v1::Record record;
  Stored::User& out = *record.mutable_security()->mutable_user();
  out.set_name(name);
  out.set_created_at_index(user.created_at.value());
  for (const auto& [mechanism, credential] : user.credentials) {
    Stored::Credential& added = *out.add_credentials();
    added.set_mechanism(static_cast<int32_t>(mechanism));
    added.set_iterations(credential.iterations);
    added.set_salt(credential.salt);
    Store(credential.keys, *added.mutable_keys());
    if (credential.previous_keys) Store(*credential.previous_keys, *added.mutable_previous_keys());
  }
  return record;
}

v1::Record ToRecord(const security::Acl& acl) {
  v1::Record record;
  Store(acl, *record.mutable_security()->mutable_acl());
  return record;
}

v1::Record ToRecord(const std::string& name, const security::Role& role) {
  v1::Record record;
  Stored::Role& out = *record.mutable_security()->mutable_role();
  out.set_name(name);
  out.mutable_members()->Add(role.members.begin(), role.members.end());
  return record;
}

v1::Record ToRecord(const security::QuotaEntity& entity, const security::QuotaValues& values) {
  v1::Record record;
  Stored::Quota& out = *record.mutable_security()->mutable_quota();
  if (entity.user.kind != QuotaName::Kind::kAbsent) out.set_user(entity.user.name);
  if (entity.client_id.kind != QuotaName::Kind::kAbsent) out.set_client_id(entity.client_id.name);
  if (entity.ip.kind != QuotaName::Kind::kAbsent) out.set_ip(entity.ip.name);
  for (const auto& [type, value] : values) {
    Stored::Quota::Value& added = *out.add_values();
    added.set_type(static_cast<int32_t>(type));
    added.set_value(value);
  }
  return record;
}

v1::Record ToRecord(const std::string& id, const security::DelegationToken& token) {
  v1::Record record;
  Stored::DelegationToken& out = *record.mutable_security()->mutable_token();
  out.set_token_id(id);
  out.set_owner(token.owner);
  out.set_requester(token.requester);
  out.mutable_renewers()->Add(token.renewers.begin(), token.renewers.end());
  out.set_issued_at_ms(token.issued_at.ms);
  out.set_expires_at_ms(token.expires_at.ms);
  out.set_renewable_until_ms(token.renewable_until.ms);
  out.mutable_groups()->Add(token.groups.begin(), token.groups.end());
  return record;
}

v1::Record ToDecoySeedRecord(const std::string& seed) {
  v1::Record record;
  record.mutable_security()->mutable_decoy_seed()->set_secret(seed);
  return record;
}

v1::Record ToRemoveUserRecord(const std::string& name) {
  v1::Record record;
  record.mutable_security()->set_remove_user(name);
  return record;
}

v1::Record ToRemoveAclRecord(const security::Acl& acl) {
  v1::Record record;
  Store(acl, *record.mutable_security()->mutable_remove_acl());
  return record;
}

v1::Record ToRemoveRoleRecord(const std::string& name) {
  v1::Record record;
  record.mutable_security()->set_remove_role(name);
  return record;
}

v1::Record ToRemoveTokenRecord(const std::string& id) {
  v1::Record record;
  record.mutable_security()->set_remove_token(id);
  return record;
}

bool IsWellFormed(const Stored::Acl& record) {
  return IsKnown(record) && security::ResourceTypeOf(record.resource_type()) &&
         security::PatternTypeOf(record.pattern_type()) &&
         security::OperationOf(record.operation()) && security::PermissionOf(record.permission()) &&
         !record.principal().empty();
}

bool IsWellFormed(const Stored& record) {
  if (!IsKnown(record)) return false;
  switch (record.record_case()) {
    case Stored::kUser:
      return IsUser(record.user());
    case Stored::kAcl:
      return IsWellFormed(record.acl());
    case Stored::kRemoveAcl:
      return IsWellFormed(record.remove_acl());
    case Stored::kRole:
      return IsKnown(record.role()) && IsStrictlyAscending(record.role().members());
    case Stored::kQuota:
      return IsQuota(record.quota());
    case Stored::kToken:
      return IsKnown(record.token()) && !record.token().token_id().empty();
    case Stored::kDecoySeed:
      return IsKnown(record.decoy_seed()) && !record.decoy_seed().secret().empty();
    case Stored::kRemoveUser:
    case Stored::kRemoveRole:
    case Stored::kRemoveToken:
      return true;
    case Stored::RECORD_NOT_SET:
      break;
  }
  return false;
}

security::Acl FromRecord(const Stored::Acl& record) {
  return {.resource_type = static_cast<security::ResourceType>(record.resource_type()),
          .pattern_type = static_cast<security::PatternType>(record.pattern_type()),
          .resource_name = record.resource_name(),
          .principal = record.principal(),
          .host = record.host(),
          .operation = static_cast<security::Operation>(record.operation()),
          .permission = static_cast<security::Permission>(record.permission())};
}

security::QuotaEntity EntityOf(const Stored::Quota& record) {
  return {.user = LoadQuotaName(record.has_user(), record.user()),
          .client_id = LoadQuotaName(record.has_client_id(), record.client_id()),
          .ip = LoadQuotaName(record.has_ip(), record.ip())};
}

Result<void> ApplyTo(security::State& state, const Stored& record) {
  switch (record.record_case()) {
    case Stored::kUser:
      state.users.Set(record.user().name(), Load(record.user()));
      return {};
    case Stored::kRemoveUser:
      return Require(state.users.Erase(record.remove_user()), "the user exists");
    case Stored::kAcl:
      state.acls.Set(FromRecord(record.acl()), {});
      return {};
    case Stored::kRemoveAcl:
      return Require(state.acls.Erase(FromRecord(record.remove_acl())), "the ACL exists");
    case Stored::kRole: {
      const auto& members = record.role().members();
      state.roles.Set(record.role().name(), {.members = {members.begin(), members.end()}});
      return {};
    }
    case Stored::kRemoveRole:
      return Require(state.roles.Erase(record.remove_role()), "the role exists");
    case Stored::kQuota:
      return ApplyQuota(state, record.quota());
    case Stored::kToken:
      state.tokens.Set(record.token().token_id(), Load(record.token()));
      return {};
    case Stored::kRemoveToken:
      return Require(state.tokens.Erase(record.remove_token()), "the delegation token exists");
    case Stored::kDecoySeed:
      return ApplyDecoySeed(state, record.decoy_seed());
    case Stored::RECORD_NOT_SET:
      break;
  }
  return Require(false, "the record has a kind");
}

v1::Record WithoutSecrets(v1::Record record) {
  if (record.mirroring().has_mirror()) {
    record.mutable_mirroring()->DiscardUnknownFields();
    record.mutable_mirroring()->mutable_mirror()->clear_secret();
  }
  if (!record.has_security()) return record;
  // Nothing tells whether a field of a later version is a secret.
  record.mutable_security()->DiscardUnknownFields();
  security::Redact(*record.mutable_security());
  return record;
}

}  // namespace weir::metadata
