// SPDX-License-Identifier: Apache-2.0
// Who a caller has proved to be. Only the edges create an Identity. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace weir::security {

// A principal is "Type:name", as in Kafka.
inline constexpr std::string_view kUserPrefix = "User:";
inline constexpr std::string_view kGroupPrefix = "Group:";
inline constexpr std::string_view kRolePrefix = "Role:";
inline constexpr std::string_view kAnonymous = "User:ANONYMOUS";
inline constexpr std::string_view kEveryUser = "User:*";

enum class ProcessRole : uint8_t { kController, kNode };

// A Weir process, as its certificate names it: weir://CLUSTER/node/3.
struct ProcessIdentity {
  std::string cluster;
  ProcessRole role = ProcessRole::kNode;
  // Empty for weir://CLUSTER/node/any, which all processes of a role can share.
  std::optional<int32_t> id;

  bool MayActAs(ProcessRole claimed_role, int32_t claimed_id) const {
    return role == claimed_role && id.value_or(claimed_id) == claimed_id;
  }
  bool operator==(const ProcessIdentity&) const = default;
};

std::string_view NameOf(ProcessRole role);
std::string UriOf(const ProcessIdentity& process);
// Nothing if `uri` is not of that form.
std::optional<ProcessIdentity> ParseProcessUri(std::string_view uri);

enum class LoginMethod : uint8_t {
  kNone,
  kCertificate,
  // PLAIN, SCRAM or HTTP Basic, with the password of a user in the metadata.
  kPassword,
  kDelegationToken,
  kOAuth,
  kKerberos,
};

std::string_view NameOf(LoginMethod method);

struct Identity {
  std::string principal{kAnonymous};
  // "Group:name" for each value of a token's group claim.
  std::vector<std::string> groups;
  LoginMethod method = LoginMethod::kNone;
  // Set only for a certificate of this cluster's own authority. ACLs do not apply to it.
  std::optional<ProcessIdentity> process;
  // With kPassword: User::created_at, which tells a user from an earlier one of the same name.
  LogIndex user_created_at;
  // With kDelegationToken.
  std::string token_id;
  // When the token or the ticket expires.
  std::optional<WallTime> expires_at;

  bool operator==(const Identity&) const = default;
};

}  // namespace weir::security
