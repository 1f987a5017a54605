// SPDX-License-Identifier: Apache-2.0
// Users, ACLs, roles, quotas and delegation tokens, as the cluster's metadata holds them. Copies
// are cheap, and safe to read from any thread. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/collections/persistent_map.h"
#include "common/security/acl.h"

namespace weir::security {

// The numbers are those of Kafka's protocol.
enum class ScramMechanism : int8_t { kSha256 = 1, kSha512 = 2 };

// RFC 5802, section 3.
struct ScramKeys {
  std::string stored_key;
  std::string server_key;
  bool operator==(const ScramKeys&) const = default;
};

struct ScramCredential {
  int32_t iterations = 0;
  std::string salt;
  ScramKeys keys;
  // The old password during a rotation. It shares the salt, which a server sends before it knows
  // which password the client has.
  std::optional<ScramKeys> previous_keys;
  bool operator==(const ScramCredential&) const = default;
};

struct User {
  // Invariant: not empty.
  std::map<ScramMechanism, ScramCredential> credentials;
  // The entry that created it.
  LogIndex created_at;
  bool operator==(const User&) const = default;
};

struct Role {
  // "User:name" and "Group:name", sorted.
  std::vector<std::string> members;
  bool operator==(const Role&) const = default;
};

// One dimension of a quota entity.
struct QuotaName {
  enum class Kind : uint8_t { kAbsent, kDefault, kExact };
  Kind kind = Kind::kAbsent;
  std::string name;
  auto operator<=>(const QuotaName&) const = default;
};

// Invariant: a user, a client id or both; or an address alone.
struct QuotaEntity {
  // Without "User:".
  QuotaName user;
  QuotaName client_id;
  QuotaName ip;
  auto operator<=>(const QuotaEntity&) const = default;
};

// Kafka's producer_byte_rate, consumer_byte_rate, request_percentage, controller_mutation_rate and
// connection_creation_rate.
enum class QuotaType : uint8_t {
  kProduce = 1,
  kFetch = 2,
  kRequestTime = 3,
  kMutation = 4,
  kConnectionRate = 5,
};

using QuotaValues = std::map<QuotaType, double>;

// Its password is derived from its id and from a secret of the nodes, and is not stored.
struct DelegationToken {
  std::string owner;
  std::string requester;
  std::vector<std::string> renewers;
  WallTime issued_at;
  WallTime expires_at;
  WallTime renewable_until;
  // The owner's groups when it created the token. Without them it would evade their DENY rules.
  std::vector<std::string> groups = {};
  bool operator==(const DelegationToken&) const = default;
};

}  // namespace weir::security

template <>
struct std::hash<weir::security::QuotaEntity> {
  size_t operator()(const weir::security::QuotaEntity& entity) const {
    const std::hash<std::string> text;
    return (text(entity.user.name) * 31 + text(entity.client_id.name)) * 31 + text(entity.ip.name);
  }
};

namespace weir::security {

struct State {
  // By name, without "User:".
  PersistentMap<std::string, User> users;
  PersistentMap<Acl, std::monostate> acls;
  // By name, without "Role:".
  PersistentMap<std::string, Role> roles;
  // Invariant: no entity is without values.
  PersistentMap<QuotaEntity, QuotaValues> quotas;
  // By id.
  PersistentMap<std::string, DelegationToken> tokens;
  // Random and secret, written with the first user. Every node derives the same salt from it for
  // a user who does not exist.
  std::string decoy_seed;

  bool operator==(const State&) const = default;
};

}  // namespace weir::security
