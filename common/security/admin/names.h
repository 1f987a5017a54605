// SPDX-License-Identifier: Apache-2.0
// Validation of the names that administrators give to users, roles, principals and addresses. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/error_code.h"
#include "common/security/acl.h"

namespace weir::security {

inline constexpr size_t kNameBytesMax = 255;
// Longer than a name, because the subject of a certificate can be a principal.
inline constexpr size_t kPrincipalBytesMax = 512;
inline constexpr size_t kResourceNameBytesMax = 512;
inline constexpr size_t kHostBytesMax = 64;

// UNACCEPTABLE_CREDENTIAL, as in Kafka.
Answer<void> ValidateUserName(std::string_view name);
Answer<void> ValidateRoleName(std::string_view name);
// One "User:name" or "Group:name", and not a wildcard.
Answer<void> ValidateMember(std::string_view principal);
// Validate(acl), and the size limits above.
Answer<void> ValidateForStorage(const Acl& acl);

// The one spelling of an IP address (RFC 5952); an IPv4-mapped address becomes IPv4. Nothing if
// `text` is not an address.
std::optional<std::string> NormalizeAddress(std::string_view text);

// For messages: in single quotes, shortened, and with control characters replaced.
std::string Quoted(std::string_view name);

}  // namespace weir::security
