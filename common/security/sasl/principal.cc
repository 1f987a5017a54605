// SPDX-License-Identifier: Apache-2.0
#include "common/security/sasl/principal.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "common/base/excerpt.h"
#include "common/security/acl.h"
#include "common/security/identity.h"

namespace weir::security {
namespace {

constexpr size_t kNameBytesMax = 1024;
constexpr size_t kQuotedBytesMax = 128;

Answer<std::string> PrincipalWith(std::string_view prefix, std::string_view name) {
  // Bytes that are not UTF-8 match no class.
  static const RE2 kPrintable(R"([^\p{Cc}\p{Cs}]+)");
  if (name.size() > kNameBytesMax || !RE2::FullMatch({name.data(), name.size()}, kPrintable)) {
    return RejectLogin("the name " + QuotedForLog(name) + " is not 1 to " +
                       std::to_string(kNameBytesMax) +
                       " bytes of UTF-8 without control characters");
  }
  std::string principal = std::string(prefix) + std::string(name);
  if (name == kWildcard || principal == kAnonymous) return RejectLogin(principal + " is reserved");
  return principal;
}

}  // namespace

std::unexpected<Refusal> RejectLogin(std::string cause) {
  return Refuse(ErrorCode::kSaslAuthenticationFailed, std::move(cause));
}

std::string QuotedForLog(std::string_view text) {
  std::string shown = Excerpt(text, kQuotedBytesMax);
  std::ranges::replace_if(shown, [](unsigned char c) { return c < ' ' || c > '~'; }, '?');
  return "'" + shown + "'";
}

Answer<std::string> UserPrincipal(std::string_view name) {
  return PrincipalWith(kUserPrefix, name);
}

Answer<std::string> GroupPrincipal(std::string_view name) {
  return PrincipalWith(kGroupPrefix, name);
}

Answer<std::string> WithNamePrefix(Answer<std::string> user_principal, std::string_view prefix) {
  if (!user_principal || prefix.empty()) return user_principal;
  return UserPrincipal(std::string(prefix) + user_principal->substr(kUserPrefix.size()));
}

}  // namespace weir::security
