// SPDX-License-Identifier: Apache-2.0
#include "common/access/session/oidc_messages.h"

#include <algorithm>
#include <utility>

#include "common/base/strings.h"
#include "common/http/url.h"
#include "common/security/jwt/json_object.h"
#include "common/security/sasl/principal.h"
#include "common/security/sasl/scram_keys.h"

namespace weir::access {
namespace {

using security::StringOf;

std::unexpected<Error> Unusable(std::string why) {
  return Fail(Error::Kind::kInvalid, std::move(why));
}

std::string FormOf(const http::QueryParameters& parameters) {
  return Joined(parameters, "&", [](const auto& parameter) {
    return parameter.first + "=" + http::PercentEncoded(parameter.second);
  });
}

bool Lists(const nlohmann::json& document, std::string_view member, std::string_view value) {
  const nlohmann::json* list = security::MemberOf(document, member);
  return list != nullptr && list->is_array() &&
         std::any_of(list->begin(), list->end(), [value](const nlohmann::json& each) {
           return each.is_string() && each.get_ref<const std::string&>() == value;
         });
}

// An https issuer may not send the client secret or the user's password over plain HTTP.
bool IsEndpointFor(std::string_view issuer, std::string_view url) {
  const bool has_scheme =
      url.starts_with("https://") || (url.starts_with("http://") && issuer.starts_with("http://"));
  return has_scheme &&
         std::ranges::all_of(url, [](char c) { return c > ' ' && c <= '~' && c != '#'; });
}

}  // namespace

IssuerRequest DiscoveryRequest(std::string_view issuer) {
  if (issuer.ends_with('/')) issuer.remove_suffix(1);
  return {.url = std::string(issuer) + "/.well-known/openid-configuration"};
}

Result<OidcProvider> ParseDiscovery(std::string_view document, std::string_view issuer) {
  const auto json = security::ParseJsonObject(document);
  if (!json) return Unusable("it is not a JSON object");
  if (const std::string named = StringOf(*json, "issuer"); named != issuer) {
    return Unusable("its issuer " + security::QuotedForLog(named) + " is not --oauth_issuer");
  }
  constexpr std::string_view kMethods = "token_endpoint_auth_methods_supported";
  OidcProvider provider{.authorization_endpoint = StringOf(*json, "authorization_endpoint"),
                        .token_endpoint = StringOf(*json, "token_endpoint"),
                        .scope = "openid",
                        .takes_secret_in_form = Lists(*json, kMethods, "client_secret_post") &&
                                                !Lists(*json, kMethods, "client_secret_basic")};
  if (!IsEndpointFor(issuer, provider.authorization_endpoint) ||
      !IsEndpointFor(issuer, provider.token_endpoint)) {
    return Unusable("its authorization_endpoint or token_endpoint is not an https URL");
  }
  // These scopes release the claims that usually name the user and the groups.
  for (const std::string scope : {"profile", "email", "groups"}) {
    if (Lists(*json, "scopes_supported", scope)) provider.scope += " " + scope;
  }
  return provider;
}

std::string AuthorizationUrl(const OidcProvider& provider, const OidcAttempt& attempt) {
  const std::string challenge =
      EncodeBase64Url(security::Hash(security::ScramMechanism::kSha256, attempt.code_verifier));
  const std::string& endpoint = provider.authorization_endpoint;
  return endpoint + (endpoint.contains('?') ? "&" : "?") +
         FormOf({{"response_type", "code"},
                 {"client_id", attempt.client_id},
                 {"redirect_uri", attempt.redirect_uri},
                 {"scope", provider.scope},
                 {"state", attempt.state},
                 {"nonce", attempt.nonce},
                 {"code_challenge", challenge},
                 {"code_challenge_method", "S256"}});
}

IssuerRequest TokenRequest(const OidcProvider& provider, const OidcAttempt& attempt,
                           std::string_view code, std::string_view client_secret) {
  IssuerRequest request{.url = provider.token_endpoint};
  http::QueryParameters form = {{"grant_type", "authorization_code"},
                                {"code", std::string(code)},
                                {"redirect_uri", attempt.redirect_uri},
                                {"code_verifier", attempt.code_verifier}};
  if (client_secret.empty() || provider.takes_secret_in_form) {
    form.emplace_back("client_id", attempt.client_id);
    if (!client_secret.empty()) form.emplace_back("client_secret", client_secret);
  } else {
    // RFC 6749, section 2.3.1: both parts are form-encoded first.
    request.authorization = "Basic " + EncodeBase64(http::PercentEncoded(attempt.client_id) + ":" +
                                                    http::PercentEncoded(client_secret));
  }
  request.form = FormOf(form);
  return request;
}

Result<std::string> ParseTokenResponse(std::string_view document) {
  const auto json = security::ParseJsonObject(document);
  std::string token = json ? StringOf(*json, "id_token") : "";
  if (token.empty()) return Unusable("the response has no id_token");
  return token;
}

Result<void> CheckIdToken(std::string_view token, const OidcAttempt& attempt) {
  token = token.substr(0, token.rfind('.'));
  const auto claims =
      DecodeBase64Url(token.substr(token.find('.') + 1)).and_then(security::ParseJsonObject);
  if (!claims || StringOf(*claims, "nonce") != attempt.nonce) {
    return Unusable("the ID token's nonce is not that of this login");
  }
  if (claims->contains("azp") && StringOf(*claims, "azp") != attempt.client_id) {
    return Unusable("the ID token's azp is not --console_oidc_client_id");
  }
  return {};
}

}  // namespace weir::access
