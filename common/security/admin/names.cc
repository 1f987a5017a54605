// SPDX-License-Identifier: Apache-2.0
#include "common/security/admin/names.h"

#include <arpa/inet.h>
#include <netinet/in.h>

#include <array>

#include "common/base/excerpt.h"
#include "common/security/identity.h"

namespace weir::security {
namespace {

constexpr size_t kQuotedBytesMax = 100;

// The length of the C0 or C1 control character at the start of UTF-8 text; 0 if there is none.
size_t ControlLength(std::string_view text) {
  const auto first = static_cast<unsigned char>(text[0]);
  if (first < 0x20 || first == 0x7f) return 1;
  if (first != 0xc2 || text.size() < 2) return 0;
  const auto second = static_cast<unsigned char>(text[1]);
  return second >= 0x80 && second < 0xa0 ? 2 : 0;
}

bool HasControlCharacter(std::string_view text) {
  for (; !text.empty(); text.remove_prefix(1)) {
    if (ControlLength(text) > 0) return true;
  }
  return false;
}

Answer<void> CheckLength(std::string_view what, std::string_view text, size_t bytes_max,
                         ErrorCode code = ErrorCode::kInvalidRequest) {
  if (text.size() <= bytes_max) return {};
  return Refuse(code, std::string(what) + " can have at most " + std::to_string(bytes_max) +
                          " bytes, and " + Quoted(text) + " has " + std::to_string(text.size()));
}

Answer<void> CheckName(const std::string& what, std::string_view name, size_t bytes_max,
                       ErrorCode code) {
  if (name.empty()) return Refuse(code, what + " must not be empty");
  if (name == kWildcard) return Refuse(code, what + " must not be '*', which is the ACL wildcard");
  if (HasControlCharacter(name)) {
    return Refuse(code,
                  what + " must not contain control characters, as " + Quoted(name) + " does");
  }
  return CheckLength(what, name, bytes_max, code);
}

std::string FormatAddress(int family, const void* address) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  return inet_ntop(family, address, text.data(), text.size());
}

}  // namespace

Answer<void> ValidateUserName(std::string_view name) {
  if (name == kAnonymous.substr(kUserPrefix.size())) {
    return Refuse(ErrorCode::kUnacceptableCredential,
                  "the name ANONYMOUS is reserved for callers who have not logged in");
  }
  return CheckName("a user name", name, kNameBytesMax, ErrorCode::kUnacceptableCredential);
}

Answer<void> ValidateRoleName(std::string_view name) {
  return CheckName("a role name", name, kNameBytesMax, ErrorCode::kInvalidRequest);
}

Answer<void> ValidateMember(std::string_view principal) {
  for (const std::string_view prefix : {kUserPrefix, kGroupPrefix}) {
    if (!principal.starts_with(prefix)) continue;
    return CheckName("a principal's name", principal.substr(prefix.size()),
                     kPrincipalBytesMax - prefix.size(), ErrorCode::kInvalidRequest);
  }
  return Refuse(ErrorCode::kInvalidRequest,
                Quoted(principal) + " must have the form User:NAME or Group:NAME");
}

Answer<void> ValidateForStorage(const Acl& acl) {
  for (const auto& fits : {CheckLength("a resource name", acl.resource_name, kResourceNameBytesMax),
                           CheckLength("a principal", acl.principal, kPrincipalBytesMax),
                           CheckLength("a host", acl.host, kHostBytesMax)}) {
    if (!fits) return fits;
  }
  return Validate(acl);
}

std::optional<std::string> NormalizeAddress(std::string_view text) {
  if (text.contains('\0')) return std::nullopt;
  const std::string terminated(text);
  in_addr v4{};
  if (inet_pton(AF_INET, terminated.c_str(), &v4) == 1) return FormatAddress(AF_INET, &v4);
  in6_addr v6{};
  if (inet_pton(AF_INET6, terminated.c_str(), &v6) != 1) return std::nullopt;
  constexpr size_t kMappedOffset = 12;
  if (IN6_IS_ADDR_V4MAPPED(&v6)) return FormatAddress(AF_INET, &v6.s6_addr[kMappedOffset]);
  return FormatAddress(AF_INET6, &v6);
}

std::string Quoted(std::string_view name) {
  const std::string excerpt = Excerpt(name, kQuotedBytesMax);
  std::string quoted = "'";
  for (std::string_view rest = excerpt; !rest.empty();) {
    const size_t control = ControlLength(rest);
    quoted += control > 0 ? '?' : rest.front();
    rest.remove_prefix(control > 0 ? control : 1);
  }
  return quoted + "'";
}

}  // namespace weir::security
