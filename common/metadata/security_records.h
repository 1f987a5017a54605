// SPDX-License-Identifier: Apache-2.0
// Users, ACLs, roles, quotas and delegation tokens as records of the metadata log, and back. Pure.
#pragma once

#include <string>

#include "common/base/error.h"
#include "common/security/state.h"
#include "proto/metadata/records.pb.h"

namespace weir::metadata {

v1::Record ToRecord(const std::string& name, const security::User& user);
v1::Record ToRecord(const security::Acl& acl);
v1::Record ToRecord(const std::string& name, const security::Role& role);
// Without values it removes the entity.
v1::Record ToRecord(const security::QuotaEntity& entity, const security::QuotaValues& values);
v1::Record ToRecord(const std::string& id, const security::DelegationToken& token);
v1::Record ToDecoySeedRecord(const std::string& seed);
v1::Record ToRemoveUserRecord(const std::string& name);
v1::Record ToRemoveAclRecord(const security::Acl& acl);
v1::Record ToRemoveRoleRecord(const std::string& name);
v1::Record ToRemoveTokenRecord(const std::string& id);

// Whether this version knows all of it, and its values keep the invariants of security::State.
bool IsWellFormed(const v1::SecurityRecord& record);
bool IsWellFormed(const v1::SecurityRecord::Acl& record);

// Both take a well-formed record.
security::Acl FromRecord(const v1::SecurityRecord::Acl& record);
security::QuotaEntity EntityOf(const v1::SecurityRecord::Quota& record);

// Applies a well-formed record. If it does not fit, the error's message says what was expected,
// and `state` is unchanged.
Result<void> ApplyTo(security::State& state, const v1::SecurityRecord& record);

// A copy that is safe to print: it has no salts, keys or decoy seed.
v1::Record WithoutSecrets(v1::Record record);

}  // namespace weir::metadata
