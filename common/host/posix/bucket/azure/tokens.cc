// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/azure/tokens.h"

#include <charconv>
#include <nlohmann/json.hpp>

namespace weir::cloud::azure {
namespace {

// IMDS writes numbers as strings, and Entra does not.
std::string TextIn(const nlohmann::json& object, const char* name) {
  if (!object.contains(name)) return "";
  const nlohmann::json& value = object[name];
  if (value.is_number()) return value.dump();
  return value.is_string() ? value.get<std::string>() : "";
}

std::optional<int64_t> MillisecondsOf(std::string_view seconds) {
  uint32_t count = 0;
  const auto parsed = std::from_chars(seconds.begin(), seconds.end(), count);
  if (parsed.ec != std::errc() || parsed.ptr != seconds.end()) return std::nullopt;
  return int64_t{count} * 1000;
}

// IMDS caches a token, and may count expires_in from the time at which it was issued.
std::optional<WallTime> ExpirationIn(const nlohmann::json& body, WallTime now) {
  if (const auto at = MillisecondsOf(TextIn(body, "expires_on"))) return WallTime{*at};
  if (const auto in = MillisecondsOf(TextIn(body, "expires_in"))) return WallTime{now.ms + *in};
  return std::nullopt;
}

}  // namespace

HttpRequest TokenRequest(const ManagedIdentity& identity) {
  HttpRequest request{.method = "GET", .url = identity.url, .headers = {{"metadata", "true"}}};
  if (!identity.secret.empty()) request.headers = {{"x-identity-header", identity.secret}};
  return request;
}

HttpRequest TokenRequest(const WorkloadIdentity& identity, const std::string& assertion) {
  const std::string form = EncodeQuery(
      {{"grant_type", "client_credentials"},
       {"client_id", identity.client_id},
       {"scope", std::string(kStorageResource) + ".default"},
       {"client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"},
       {"client_assertion", assertion}});
  return {.method = "POST",
          .url = identity.token_url,
          .headers = {{"content-type", "application/x-www-form-urlencoded"}},
          .body = {Bytes::FromString(form)}};
}

Result<Credentials> ParseTokenResponse(const HttpResponse& response, const std::string& secret,
                                       WallTime now) {
  const auto body = nlohmann::json::parse(response.body, nullptr, false);
  const std::string token = TextIn(body, "access_token");
  if (response.status == 200 && !token.empty() && IsPrintableWord(token)) {
    return Credentials{.session_token = token, .expiration = ExpirationIn(body, now)};
  }
  const std::string cause = TextIn(body, "error_description") + TextIn(body, "message");
  return Fail(Error::Kind::kUnavailable,
              "the response has status " + std::to_string(response.status) + " and no token" +
                  (cause.empty() ? "" : ": " + Sanitized(cause, {secret})));
}

}  // namespace weir::cloud::azure
