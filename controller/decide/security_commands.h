// SPDX-License-Identifier: Apache-2.0
// The commands that change users, ACLs, roles, quotas and delegation tokens. Values. None holds
// a password.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "common/security/state.h"
#include "controller/decide/request_key.h"

namespace weir::decide {

using ScramCredentials = std::map<security::ScramMechanism, security::ScramCredential>;

struct CreateUser {
  std::string name;
  ScramCredentials credentials;
  // Random. It is stored if the cluster has none yet.
  std::string decoy_seed;
};

struct SetPassword {
  std::string name;
  // With `keeps_previous` they are derived with the user's current salts and iterations.
  ScramCredentials credentials;
  bool keeps_previous = false;
};

struct RetirePassword {
  std::string name;
};

// Creates the user with its first credential, and deletes it with its last.
struct UpdateCredentials {
  std::string name;
  ScramCredentials set;
  std::set<security::ScramMechanism> remove;
  std::string decoy_seed;
};

struct DeleteUser {
  std::string name;
};

struct CreateAcls {
  std::vector<security::Acl> acls;
};

struct DeleteAcls {
  std::vector<security::AclFilter> filters;
};

struct CreateRole {
  std::string name;
  std::vector<std::string> members;
};

struct UpdateRole {
  std::string name;
  std::vector<std::string> add;
  std::vector<std::string> remove;
};

struct DeleteRole {
  std::string name;
};

struct UpdateQuota {
  // Normalized.
  security::QuotaEntity entity;
  security::QuotaValues set;
  std::set<security::QuotaType> remove;
  // No limit in `set` may exist yet.
  bool is_create_only = false;
};

struct CreateToken {
  std::string id;
  // Its times are set by the decision.
  security::DelegationToken token;
  int64_t period_ms = 0;
  int64_t lifetime_ms = 0;
  // User::created_at of a requester who logged in with a password; otherwise 0.
  LogIndex requester_created_at = {};
};

// Renews a token, or shortens its life. A negative period removes it.
struct SetTokenExpiry {
  std::string id;
  std::string principal;
  int64_t period_ms = 0;
  // The principal need not be the owner or a renewer.
  bool is_forced = false;
};

struct RemoveExpiredTokens {};

// One alternative of Command for all of them.
struct ChangeSecurity {
  using Change =
      std::variant<CreateUser, SetPassword, RetirePassword, UpdateCredentials, DeleteUser,
                   CreateAcls, DeleteAcls, CreateRole, UpdateRole, DeleteRole, UpdateQuota,
                   CreateToken, SetTokenExpiry, RemoveExpiredTokens>;
  Change change;
  std::optional<RequestKey> request_id = {};
  bool validate_only = false;
};

}  // namespace weir::decide
