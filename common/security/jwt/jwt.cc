// SPDX-License-Identifier: Apache-2.0
#include "common/security/jwt/jwt.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/strings.h"
#include "common/security/jwt/json_object.h"
#include "common/security/sasl/messages.h"
#include "common/security/sasl/principal.h"

namespace weir::security {
namespace {

using Json = nlohmann::json;

// The start of the year 10000.
constexpr double kSecondsMax = 253'402'300'800;

std::optional<Json> DecodeObject(std::string_view encoded) {
  return DecodeBase64Url(encoded).and_then(ParseJsonObject);
}

// The claims are not parsed before the signature is verified.
Answer<Json> VerifiedClaims(std::string_view token, const JsonWebKeySet& keys) {
  if (token.size() > kTokenMessageBytesMax) return RejectLogin("the token is too large");
  if (std::ranges::count(token, '.') != 2) return RejectLogin("the token is not a signed JWT");
  const size_t first_dot = token.find('.');
  const std::string_view signed_text = token.substr(0, token.rfind('.'));
  const auto header = DecodeObject(token.substr(0, first_dot));
  const auto signature = DecodeBase64Url(token.substr(signed_text.size() + 1));
  if (!header || !signature) return RejectLogin("the token's header or signature is malformed");
  if (header->contains("crit"))
    return RejectLogin("the token requires an unknown extension (crit)");
  const auto verified =
      keys.Verify(StringOf(*header, "alg"), StringOf(*header, "kid"), signed_text, *signature);
  if (!verified) return std::unexpected(verified.error());
  auto claims = DecodeObject(signed_text.substr(first_dot + 1));
  if (!claims) return RejectLogin("the token's claims are malformed");
  return std::move(*claims);
}

std::optional<WallTime> TimeOf(const Json& claims, std::string_view name) {
  const Json* claim = MemberOf(claims, name);
  if (claim == nullptr || !claim->is_number()) return std::nullopt;
  return WallTime{static_cast<int64_t>(std::clamp(claim->get<double>(), 0.0, kSecondsMax) * 1000)};
}

// A claim of that name, or else a path through nested objects, such as "realm_access.roles".
const Json* ClaimAt(const Json& claims, std::string_view path) {
  if (const Json* claim = MemberOf(claims, path)) return claim;
  const Json* claim = &claims;
  for (size_t from = 0; claim != nullptr && from <= path.size();) {
    const size_t dot = std::min(path.find('.', from), path.size());
    claim = MemberOf(*claim, path.substr(from, dot - from));
    from = dot + 1;
  }
  return claim;
}

// A string or a list of strings; empty if the claim is missing, nothing if it is something else.
std::optional<std::vector<std::string>> StringsOf(const Json* claim) {
  std::vector<std::string> values;
  if (claim == nullptr) return values;
  if (claim->is_object()) return std::nullopt;
  // A single value iterates as a list of one, and null as an empty one.
  for (const Json& each : *claim) {
    if (!each.is_string()) return std::nullopt;
    values.push_back(each.get<std::string>());
  }
  return values;
}

Answer<void> CheckIssuerAndAudience(const Json& claims, const OAuthSettings& settings) {
  const std::string issuer = StringOf(claims, "iss");
  if (issuer.empty() || issuer != settings.issuer) {
    return RejectLogin("the token's issuer " + QuotedForLog(issuer) + " is not --oauth_issuer");
  }
  // Amazon Cognito's access tokens name only the client that they were issued to.
  const auto audiences = StringsOf(MemberOf(claims, claims.contains("aud") ? "aud" : "client_id"));
  if (!audiences || audiences->empty()) return RejectLogin("the token has no audience");
  if (std::ranges::find_first_of(*audiences, settings.audiences) == audiences->end()) {
    return RejectLogin("the token's audience " + QuotedForLog(audiences->front()) +
                       " is not in --oauth_audience");
  }
  return {};
}

// Entra ID does so for a user in many groups (OpenID Connect Core, section 5.6.2).
bool OmitsGroups(const Json& claims, const std::string& claim) {
  if (claim.empty() || ClaimAt(claims, claim) != nullptr) return false;
  const Json* elsewhere = MemberOf(claims, "_claim_names");
  return (elsewhere != nullptr && MemberOf(*elsewhere, claim) != nullptr) ||
         (claim == "groups" && claims.contains("hasgroups"));
}

// A group that cannot be read rejects the token: ignoring it could evade a DENY rule.
Answer<std::vector<std::string>> GroupsOf(const Json& claims, const std::string& claim) {
  if (OmitsGroups(claims, claim)) {
    return RejectLogin("the issuer has left the claim " + claim +
                       " out, as it does for a user in many groups: have it send only the groups "
                       "of this application, or use roles in --oauth_groups_claim");
  }
  auto groups = StringsOf(claim.empty() ? nullptr : ClaimAt(claims, claim));
  if (!groups) return RejectLogin("the token's claim " + claim + " is not a list of strings");
  for (std::string& group : *groups) {
    auto principal = GroupPrincipal(group);
    if (!principal) return std::unexpected(principal.error());
    group = std::move(*principal);
  }
  std::ranges::sort(*groups);
  groups->erase(std::ranges::unique(*groups).begin(), groups->end());
  return std::move(*groups);
}

Answer<Identity> IdentityFrom(const Json& claims, const OAuthSettings& settings, WallTime now) {
  Identity identity{.method = LoginMethod::kOAuth, .expires_at = TimeOf(claims, "exp")};
  if (!identity.expires_at || !TimeOf(claims, "iat")) {
    return RejectLogin("the token lacks the claim exp or iat");
  }
  if (HasJwtExpired(identity, now)) return RejectLogin("the token has expired");
  const auto not_before = TimeOf(claims, "nbf");
  if (claims.contains("nbf") && (!not_before || not_before->ms > now.ms + kClockSkewMs)) {
    return RejectLogin("the token is not valid yet");
  }
  const Json* name = ClaimAt(claims, settings.principal_claim);
  if (name == nullptr || !name->is_string()) {
    return RejectLogin("the token lacks the claim " + settings.principal_claim +
                       " (--oauth_principal_claim)");
  }
  auto principal =
      WithNamePrefix(UserPrincipal(name->get<std::string>()), settings.principal_prefix);
  if (!principal) return std::unexpected(principal.error());
  auto groups = GroupsOf(claims, settings.groups_claim);
  if (!groups) return std::unexpected(groups.error());
  identity.principal = std::move(*principal);
  identity.groups = std::move(*groups);
  return identity;
}

}  // namespace

Answer<Identity> ValidateJwt(std::string_view token, const JsonWebKeySet& keys,
                             const OAuthSettings& settings, WallTime now) {
  const auto claims = VerifiedClaims(token, keys);
  if (!claims) return std::unexpected(claims.error());
  const auto is_for_us = CheckIssuerAndAudience(*claims, settings);
  if (!is_for_us) return std::unexpected(is_for_us.error());
  return IdentityFrom(*claims, settings, now);
}

}  // namespace weir::security
